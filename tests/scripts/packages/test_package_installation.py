"""Tests [packages] with real APT and dpkg, on small packages in local repositories. The tests share one node."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import NamedTuple

import pytest
from helpers import medium_support, workstation
from helpers.apt_repository_support import build_script, sign_release
from helpers.messages import has_script_message
from lab import packages
from sandbox import Sandbox
from sandbox.base import get_base_root

from pvegen.main import run
from scripts import support

pytestmark = [pytest.mark.sandbox, pytest.mark.needs("gpg")]

NODE = support.ONE.format(target="pve-9").replace('[network]\ngateway = "10.0.0.1"\n', "").replace('nic = "eth0"\n', "")
VENDOR = (
    '[[packages.repository]]\nname = "vendor"\nurl = "file:///media/repo"\nsuites = ["vendor"]\nkey = "vendor.gpg"\n'
)
VENDOR_FILES = [
    "/etc/apt/sources.list.d/pvegen-repository-vendor.sources",
    "/etc/apt/keyrings/pvegen-repository-vendor.asc",
]
MIRROR = "deb [trusted=yes] file:/media/repo trixie main\n"


class Node(NamedTuple):
    box: Sandbox
    key: bytes

    def run(self, lines: str, *words: str, key: bytes = b"") -> support.Run:
        """Runs the script of a description with these lines in [packages]."""
        self.box.put(support.PLACE, build_script(f"{NODE}[packages]\n{lines}\n", key or self.key))
        return support.run(self.box, *words)

    def is_installed(self, name: str) -> bool:
        return self.box.run(["dpkg-query", "-W", "-f", "${db:Status-Status}", name]).stdout == "installed"


def build_repository(folder: Path) -> bytes:
    """Returns the suites "old" with the installed packages, "trixie" with the available ones, and "vendor"."""
    build = partial(packages.build, folder, files={})
    old = [build("pve-manager", "9.1.4", depends="libcore"), build("plugin", "1", depends="editor-common")]
    old += [build(name, "1") for name in ("pve-cluster", "libcore", "editor-common", "os-prober")]
    new = [build(name, "2") for name in ("libcore", "editor-common", "extra", "proxmox-kernel-9.9")]
    new += [
        build("editor", "1", depends="editor-common (>= 2)", fields=["Provides: text-editor"]),
        build("core-tool", "1", depends="libcore (>= 2)"),
        build("broken", "1", scripts={"postinst": "exit 1"}),
        build("ceph-mon", "1"),
    ]
    agent = build(
        "agent", "1", files={"/etc/agent.conf": "new\n"}, kept=["/etc/agent.conf"], depends="editor",
        fields=["Recommends: extra"],
    )  # fmt: skip
    return packages.mirror({"old": old, "trixie": new, "vendor": [agent, build("sensor", "1")]})


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    files = {
        "/usr/bin/dpkg-query": ((get_base_root() / "usr/bin/dpkg-query").read_bytes(), 0o755),
        "/etc/apt/sources.list": MIRROR,
        "/etc/apt/apt.conf.d/50stamp": 'APT::Update::Post-Invoke-Success { "touch /var/lib/apt/stamp"; };\n',
        "/etc/hosts": "127.0.0.1 localhost\n10.0.0.251 pve1.example.org pve1\n",
    }
    with Sandbox("pve-9:iso-lvm", "pve1", files=files) as box:
        unpack = "rm -f /etc/apt/sources.list.d/*; mkdir -p /media/repo && tar -xf - -C /media/repo"
        box.run(unpack, stdin=build_repository(tmp_path_factory.mktemp("packages"))).check()
        box.run("dpkg -i /media/repo/pool/old/*.deb").check()
        signed, key = sign_release(box.read("/media/repo/dists/vendor/Release"))
        box.put("/media/repo/dists/vendor/InRelease", signed)
        yield Node(box, key)


@pytest.mark.parametrize(
    "cases",
    [
        {
            'remove = ["libcore"]': "packages.vital|names=pve-manager",
            'remove = ["editor-common"]': "packages.unnamed|names=plugin",
            'install = ["core-tool"]': "packages.update|names=libcore",
            'install = ["text-editor", "extra+"]': "packages.inexact|names=extra+ text-editor",
        },
        {
            'install = ["proxmox-kernel-9.9"]': "packages.update|names=proxmox-kernel-9.9",
            'install = ["ex.ra"]': "packages.inexact|names=ex.ra",
            'install = ["unknown"]': "packages.impossible",
            'remove = ["grep"]': "packages.impossible",
        },
    ],
    ids=["common", "rare"],
)
def test_an_unsafe_change_is_refused(node: Node, cases: dict[str, str]) -> None:
    for lines, failure in cases.items():
        assert node.run(lines, "apply", "--only", "install").expect(78).failure_ids == [failure]


def test_packages_that_the_medium_lacks_are_named_before_any_change(node: Node) -> None:
    pool = "/media/repo/pool/trixie"
    node.box.run(
        f"cp -a {pool} /media/complete && rm {pool}/editor_1.deb && truncate -s 9 {pool}/editor-common_2.deb"
    ).check()
    try:
        refused = node.run('install = ["editor", "extra"]', "apply", "--only", "install")
    finally:
        node.box.run(f"rm -r {pool} && mv /media/complete {pool}").check()
    assert refused.expect(78).failure_ids == ["packages.not_on_medium|names=editor editor-common"]
    assert not node.is_installed("extra")


def test_the_simulation_sees_a_pin_of_the_same_run(node: Node) -> None:
    pin = 'path = "/etc/apt/preferences.d/pin"\ncontent = "Package: extra\\nPin: version 2\\nPin-Priority: -1\\n"'
    refused = node.run(f'install = ["extra"]\n[[file]]\n{pin}', "check", "--from", "apt-files").expect(78)
    assert refused.failure_ids == ["packages.impossible"]


@pytest.mark.weekly
def test_the_simulation_does_not_see_a_pin_that_the_same_run_removes(node: Node) -> None:
    pin = 'path = "/etc/apt/preferences.d/pin"\ncontent = "Package: extra\\nPin: version 2\\nPin-Priority: -1\\n"'
    node.run(f'install = ["extra"]\n[[file]]\n{pin}', "apply", "--only", "apt-files").expect(0)
    other = 'install = ["extra"]\n[[file]]\npath = "/etc/apt/preferences.d/other"\ncontent = ""'
    try:
        assert "+extra (2)" in node.run(other, "check", "--from", "apt-files").expect(2).stdout
    finally:
        support.run(node.box, "rollback").expect(0)


def test_a_repository_with_another_key_is_refused(node: Node) -> None:
    refused = node.run(VENDOR, "apply", "--only", "repositories", key=sign_release("")[1]).expect(78)
    assert refused.failure_ids == ["packages.usable"] and not any(map(node.box.exists, VENDOR_FILES))


def test_a_requirement_is_met_by_a_package_of_the_same_run(node: Node) -> None:
    node.box.run("rm -f /usr/bin/ceph-mon").check()
    ceph = '[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = ["pve1"]'
    assert node.run(ceph, "check", "--only", "ceph").expect(78).failure_ids == ["ceph.installed"]
    assert "pveceph mon create" in node.run(f'install = ["ceph-mon"]\n{ceph}', "check").expect(2).stdout


def test_one_plan_adds_a_repository_and_installs_from_it(node: Node) -> None:
    box, lines = node.box, f'install = ["agent"]\nremove = ["os-prober"]\n{VENDOR}'
    box.put("/etc/agent.conf", "edited\n")
    former = VENDOR_FILES[0].replace(".sources", ".list")
    box.put(former, "deb [signed-by=/old.gpg] file:///media/repo vendor main\n")
    state = box.tree("/etc/apt", "/var/lib/apt", "/var/lib/dpkg", "/var/cache/apt", "/var/log/apt")
    node.run(lines, "plan", "/root/plan", "--from", "repositories").expect(2)
    assert box.tree("/etc/apt", "/var/lib/apt", "/var/lib/dpkg", "/var/cache/apt", "/var/log/apt") == state
    listed = re.findall(r"(?m)^[-+]\S+ \(\S+\)$", box.read("/root/plan"))
    assert listed == ["+agent (1)", "+editor (1)", "-editor-common (1)", "+editor-common (2)", "-os-prober (1)"]

    # APT would now remove another version.
    box.run(r"sed -i '/^Package: os-prober/,/^$/s/^Version: 1/Version: 3/' /var/lib/dpkg/status").check()
    apply = ("apply", "--from", "repositories", "--plan", "/root/plan")
    assert "+-os-prober (3)" in support.run(box, *apply).expect(78).stdout and not node.is_installed("agent")
    box.run("dpkg -i /media/repo/pool/old/os-prober*.deb").check()

    support.run(box, *apply).expect(0)
    assert not box.exists(former)
    assert [node.is_installed(name) for name in ("agent", "extra", "os-prober")] == [True, False, False]
    assert box.read("/etc/agent.conf") == "edited\n" and box.run("ls -d /dev/shm/pvegen-lists.*").stdout == ""

    # Nothing differs, so no repository is needed.
    box.run("mv /media/repo /media/away").check()
    for step in ("repositories", "install"):
        support.run(box, "check", "--only", step).expect(0)
    box.run("dpkg -r agent && dpkg -i /media/away/pool/old/os-prober*.deb").check()
    drift = support.run(box, "verify", "--only", "install").expect(1)
    assert drift.failure_ids == ["packages.missing|name=agent", "packages.unwanted|name=os-prober"]
    assert support.run(box, "check", "--only", "install").expect(78).failure_ids == ["packages.no_lists"]
    box.run("mv /media/away /media/repo && dpkg -i /media/repo/pool/vendor/agent*.deb").check()

    # The table is deleted from the description.
    undone = node.run("", "apply", "--from", "manager").expect(0)
    assert not any(map(box.exists, VENDOR_FILES)) and node.is_installed("agent")
    assert "apt-get remove agent" in undone.stdout
    box.run(["rm", former]).check()  # restored, because the script had not written it


def test_unreachable_undescribed_sources_are_skipped_and_left_unchanged(node: Node) -> None:
    box, lines = node.box, f'install = ["sensor"]\n{VENDOR}'
    # Nothing listens on this port.
    online = {
        "/etc/apt/sources.list.d/a.list": "deb http://anna:swordfish@127.0.0.1:9/debian trixie main\n",
        "/etc/apt/sources.list.d/b.sources": "Types: deb\nURIs: http://127.0.0.2:9/pve\nSuites: a\nComponents: b\n",
        "/etc/apt/apt.conf.d/no-retries": 'Acquire::Retries "0";\n',
    }
    for path, text in online.items():
        box.put(path, text)
    try:
        node.run(lines, "plan", "/root/plan", "--from", "repositories").expect(2)
        [warning] = re.findall(r"(?m)^warning install: .*", box.read("/root/plan"))
        assert warning.endswith("Skipped: a.list (127.0.0.1), b.sources (127.0.0.2)")
        support.apply(box, "--from", "repositories", "--plan", "/root/plan").expect(0)
        assert node.is_installed("sensor") and {path: box.read(path) for path in online} == online

        lacking = node.run(f'install = ["unknown"]\n{VENDOR}', "check", "--only", "install").expect(78)
        assert lacking.failure_ids == ["packages.not_offered"] and "swordfish" not in lacking.stdout
        box.run("dpkg -r sensor").check()
        box.put("/media/repo/dists/vendor/InRelease.saved", box.read("/media/repo/dists/vendor/InRelease"))
        box.put("/media/repo/dists/vendor/InRelease", sign_release(box.read("/media/repo/dists/vendor/Release"))[0])
        assert node.run(lines, "apply", "--only", "install").expect(78).failure_ids == ["packages.no_lists"]
    finally:
        box.run("cd /media/repo/dists/vendor && mv InRelease.saved InRelease")
        box.run(["rm", *online]).check()
        support.run(box, "rollback", "--only", "repositories").expect(0)


def test_a_plan_with_a_medium_is_applied_from_another_path(node: Node, tmp_path: Path) -> None:
    box, lines = node.box, 'install = ["carried"]'
    medium_support.publish(tmp_path / "trixie/proxmox", "trixie", "pve-no-subscription", "vendor", ["carried 7"])
    for name, data in workstation.read_tree(tmp_path).items():
        box.put(f"/usb/{name}", data)
    box.put("/usb/trixie/pvegen-medium", "")
    box.put("/usb/trixie/update.list", "deb file:/usb/trixie/proxmox trixie pve-no-subscription\n")
    box.put(f"/{medium_support.PROXMOX_KEYRING}", medium_support.create_key("vendor")[0])
    state = box.tree("/etc/apt", "/var/lib/apt", "/var/lib/dpkg", "/var/cache/apt")
    node.run(lines, "plan", "/root/plan", "--only", "install", "--medium", "/usb").expect(2)
    assert has_script_message(box.read("/root/plan"), "packages.from_medium", date="2025-01-01")
    assert box.tree("/etc/apt", "/var/lib/apt", "/var/lib/dpkg", "/var/cache/apt") == state
    assert box.run(["sh", support.PLACE, "lacks-packages"]).check().stdout == ""

    options = ("--only", "install", "--plan", "/root/plan", "--medium", "/stick")
    box.run("mv /usb /stick").check()
    support.apply(box, *options).expect(0)
    assert node.is_installed("carried")


def test_a_node_installs_from_the_medium_for_a_first_visit(node: Node, tmp_path: Path) -> None:
    lines, mirror, stick = 'install = ["visitor"]', tmp_path / "mirror", tmp_path / "stick"
    medium_support.publish(mirror / "debian", "trixie", "main", "vendor", ["luggage 1"])
    medium_support.publish(mirror / "debian-security", "trixie-security", "main", "vendor", [])
    medium_support.publish(mirror / "pve", "trixie", "pve-no-subscription", "vendor", ["visitor 1; Depends: luggage"])
    key = medium_support.create_key("vendor")[0]
    (tmp_path / "key").write_bytes(key)
    (tmp_path / "cluster.toml").write_text(f"{NODE}[packages]\n{lines}\n")
    stick.mkdir()
    options = [f"--description={tmp_path}/cluster.toml", f"--keyring={tmp_path}/key"]
    options += [f"--system=file://{mirror}/debian", f"--proxmox=file://{mirror}/pve"]
    assert run(["medium", "--first-visit", str(stick), *options]) == 0

    for name, data in workstation.read_tree(stick).items():
        node.box.put(f"/first/{name}", data)
    for keyring in (medium_support.DEBIAN_KEYRING, medium_support.PROXMOX_KEYRING):
        node.box.put(f"/{keyring}", key)
    node.run(lines, "apply", "--only", "install", "--medium", "/first").expect(0)
    assert node.is_installed("visitor") and node.is_installed("luggage")


def test_a_failed_installation_names_the_repair_and_survives_a_rollback(node: Node) -> None:
    node.run('install = ["broken", "extra"]', "apply", "--only", "install").expect(1)
    again = support.apply(node.box, "--only", "install").expect(78)
    assert again.failure_ids == ["packages.interrupted"] and "dpkg --configure -a" in again.stdout
    node.box.run("dpkg -P broken").check()
    assert (
        "apt-get remove extra"
        in support.run(node.box, "rollback", "--only", "install", "--text", tap=False).expect(0).stdout
    )
    assert node.is_installed("extra")


@pytest.mark.weekly
def test_components_follow_the_mirror_and_dropped_ones_are_named(node: Node) -> None:
    box = node.box
    suites = [f"trixie{part}" for part in ("", "-updates", "-backports")]
    release = box.read("/media/repo/dists/trixie/Release")
    release = release.replace("Components: main", "Components: main contrib non-free-firmware")
    release += "".join(release.splitlines(True)[-1].replace("main", name) for name in ("contrib", "non-free-firmware"))
    signed, key = sign_release(release)
    box.put("/usr/share/keyrings/debian-archive-keyring.gpg", key)
    for suite in suites:
        box.put(f"/media/debian/dists/{suite}/InRelease", signed)
        for name in ("main", "contrib", "non-free-firmware"):
            box.run(["cp", "-R", "/media/repo/dists/trixie/main", f"/media/debian/dists/{suite}/{name}"]).check()
    box.put(
        "/etc/apt/sources.list",
        "".join(f"deb http://old.example.org/debian {suite} main contrib non-free\n" for suite in suites),
    )
    lines = 'system = "file:///media/debian"\nbackports = true\ncomponents = ["contrib"]'
    assert "also: non-free will" in node.run(lines, "apply", "--from", "packages").expect(0).stdout
    indexes = re.findall(
        r"'file:/media/debian/dists/(\S+)/binary-amd64/", box.run("apt-get --print-uris update").check().stdout
    )
    assert {f"{suite}/contrib" for suite in suites} | {"trixie-backports/main"} <= {*indexes}
    lacking = node.run(lines.replace("contrib", "non-free"), "check", "--only", "repositories").expect(78)
    assert lacking.failure_ids == ["packages.usable"]
    box.put("/etc/apt/sources.list", MIRROR)
    support.run(box, "rollback", "--only", "repositories").expect(0)
    assert not box.exists("/etc/apt/sources.list.d/pvegen-components.sources")


# Follows DoInstall and pkgSimulate in apt-rpm 0.5.15, for a repository in which sudo requires libsudo.
ALT_APT = """#!/bin/sh
case " $* " in
    *" update "* | *" --download-only "*) ;;
    *" -s "*)
        for name in libsudo sudo; do echo "Inst $name (1:1.9-alt1:p11+1.1.1.1@1 p11:p11/branch/x86_64)"; done
        case " $* " in *" tzdata- "*) printf 'Remv %s (1-alt1 p11:p11/branch/noarch)\\n' pve-manager tzdata ;; esac
        ;;
    *" -qq -y install sudo ") printf '%s 1.9-alt1\\n' libsudo sudo >>/var/lib/standin/packages ;;
    *) printf '%s\\n' "$*" >>/root/unknown-apt-calls && exit 100 ;;
esac
"""


def test_alt_installs_from_a_plan_and_keeps_proxmox_ve() -> None:
    text = NODE.replace("pve-9", "alt-p11") + '[packages]\ninstall = ["sudo"]\n'
    with Sandbox(
        "alt-p11", "pve1", files={"/usr/bin/apt-get": (ALT_APT, 0o755)}, held=["pve-cluster", "pveproxy"]
    ) as box:
        box.put(support.PLACE, build_script(f'{text}remove = ["tzdata"]\n'))
        assert support.apply(box, "--only", "install").expect(78).failure_ids == ["packages.vital|names=pve-manager"]
        box.put(support.PLACE, build_script(text))
        support.run(box, "plan", "/root/plan", "--only", "install").expect(2)
        assert "\n+libsudo (1:1.9-alt1:p11+1.1.1.1@1)\n" in box.read("/root/plan")
        assert support.apply(box, "--only", "install", "--plan", "/root/plan").expect(0).changes == 1
        support.run(box, "verify", "--only", "install").expect(0)
        assert not box.exists("/root/unknown-apt-calls"), box.read("/root/unknown-apt-calls")
