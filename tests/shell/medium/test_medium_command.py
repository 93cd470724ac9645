"""`pvegen medium` and update.sh with the real APT: from the node's package data to its verdict on the medium."""

from __future__ import annotations

import base64
import os
import re
import shutil
from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace

import pytest
from helpers import workstation
from helpers.account_support import format_table
from helpers.library_support import run_library
from helpers.medium_support import (
    DATE,
    DEBIAN_KEYRING,
    PROXMOX_KEYRING,
    AptNode,
    Server,
    create_key,
    format_report,
    publish,
    publish_snapshot,
    serve,
    write_file,
)
from helpers.messages import has_command_message
from helpers.update_support import LOCK

from pvegen.main import run
from pvegen.medium.folder import _list_sibling_media
from pvegen.messages.errors import run_with_error_handling
from pvegen.openpgp import armor_public_keys

pytestmark = [pytest.mark.not_quick, pytest.mark.needs("apt-get", "gpg")]

INSTALLED = ["pve-manager 9.0.1", "base-files 13.1", "tool 1:1", "library 1"]
DEBIAN = [
    "base-files 13.1",
    "tool 1:2+deb13~1; Recommends: extra",
    "extra 1",
    "wanted 1; Depends: needed; Recommends: unused",
    "needed 1",
    "unused 1",
]
UPDATES = {"extra_1", "library_2", "pve-manager_9.0.2", "tool_2+deb13~1"}


class Site:
    """The mirrors, the node pve1, and the workstation with its medium."""

    def __init__(self, folder: Path, server: Server, capsys: pytest.CaptureFixture[str]) -> None:
        self.folder, self.server, self.capsys = folder, server, capsys
        self.medium, self.output = folder / "the medium", ""
        self.medium.mkdir()
        self.mirrors = ["--system", f"{server.url}/debian", "--proxmox", f"{server.url}/pve"]
        self.publish("trixie", DEBIAN, ["library 2"], ["pve-manager 9.0.2", "proxmox-kernel-6.14 1"])
        self.node = self.add_node("pve1", INSTALLED)

    def publish(self, suite: str, debian: list[str], security: list[str], proxmox: list[str]) -> None:
        root = self.server.root
        publish(root / "debian", suite, "main", "debian", debian)
        publish(root / "debian", f"{suite}-updates", "main", "debian", [])
        publish(root / "debian-security", f"{suite}-security", "main", "debian", security)
        publish(root / "pve", suite, "pve-no-subscription", suite, proxmox, {PROXMOX_KEYRING: create_key("trixie")[0]})

    def add_node(self, name: str, installed: list[str]) -> AptNode:
        node = AptNode(self.folder / name, installed)
        node.add_key(DEBIAN_KEYRING, "debian")
        node.add_key(PROXMOX_KEYRING, "trixie")
        return node

    def make(self, *options: str, tables: str = "", status: int = 0, **others: AptNode) -> set[str]:
        """Runs the command, and returns the packages on the medium."""
        nodes = {"pve1": self.node, **others}
        write_file(
            self.folder / "report", format_report(**{name: one.get_package_data() for name, one in nodes.items()})
        )
        description = workstation.describe_small_cluster(target="pve-9", nodes=list(nodes)) + tables
        (self.folder / "cluster.toml").write_text(description)
        self.server.requests.clear()
        result = run_with_error_handling(run, ["medium", "report", str(self.medium), *self.mirrors, *options])
        self.output = "".join(self.capsys.readouterr())
        assert result == status, self.output
        self.node.mount(self.medium)
        return {path.name.removesuffix("_amd64.deb") for path in self.medium.rglob("*.deb")}

    def has_printed(self, key: str, **values: object) -> bool:
        return has_command_message(" ".join(self.output.split()), "medium", key, **values)


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Iterator[Site]:
    """The machine's own APT settings, such as a proxy, are replaced too."""
    monkeypatch.chdir(tmp_path)
    write_file(tmp_path / "machine.conf", b'Dir::Etc "/nonexistent/";\n')
    monkeypatch.setenv("APT_CONFIG", str(tmp_path / "machine.conf"))
    for name in ("http_proxy", "https_proxy", "no_proxy"):
        monkeypatch.delenv(name, raising=False)
    with serve(tmp_path / "www") as server:
        yield Site(tmp_path, server, capsys)


def assert_nodes_write_the_same_entries(medium: Path) -> None:
    """The shell code knows the folders and keyrings by itself, and copies all other files."""
    sources = run_library(f"list_medium_source_files '{medium}'")
    for name in sources:
        assert run_library(f"print_medium_entries '{medium}' {name} /usb") == (medium / name).read_text().splitlines()
    files = {str(path.relative_to(medium)) for path in medium.rglob("*") if path.is_file()}
    assert {*sources, *run_library(f"list_medium_files '{medium}'")} == files


def test_a_node_downloads_its_update_from_the_medium_and_refuses_an_incomplete_one(site: Site) -> None:
    own_umask = os.umask(0o077)
    try:
        assert site.make() == UPDATES
    finally:
        os.umask(own_umask)
    assert all(path.stat().st_mode & 0o004 for path in site.medium.rglob("*"))
    assert site.has_printed("size", count=4) and site.has_printed("progress") and site.has_printed("complete")
    assert not any(path.is_symlink() or ":" in path.name for path in site.medium.rglob("*"))
    node = site.node
    assert node.describe_update() == "small 4 updates are available, no reboot needed"
    assert node.run(f"source_dir={node.root}/usb; call_apt get -y --download-only dist-upgrade").returncode == 0

    damaged = next(node.root.glob("usb/**/extra_*"))
    damaged.write_bytes(bytes(damaged.stat().st_size))
    failed = node.run(f"source_dir={node.root}/usb; download_packages")
    assert failed.returncode == 1 and damaged.name in failed.stderr and "medium is damaged" in failed.stderr

    next(node.root.glob("usb/**/tool_*")).unlink()
    os.truncate(next(node.root.glob("usb/**/library_*")), 100)
    for action in ("guests", "packages"):
        done = node.call("main", action, f"{node.root}/usb")
        assert done.returncode == 78 and ": library tool. " in done.stderr and "pvegen medium" in done.stderr
        assert not (node.root / LOCK).exists()


def test_a_node_is_not_up_to_date_for_a_repository_that_the_medium_omits(site: Site) -> None:
    node = site.node
    node.install(["pve-manager 9.0.2", "base-files 13.1"])
    node.write(
        "etc/apt/sources.list", "deb http://mirror/debian trixie main\ndeb http://mirror/debian trixie-updates main\n"
    )
    assert site.make() == set() and node.describe_update() == "- is up to date"
    node.write("etc/apt/sources.list.d/vendor.list", "deb http://vendor/TOKEN trixie main\n")
    state = node.describe_update()
    assert state.startswith("- has no installable updates; ") and state.endswith("/vendor.list (trixie main)")


@pytest.mark.parametrize(
    ("path", "text", "left_out"),
    [
        pytest.param("", "", {"library_2"}, id="hold"),
        ("preferences.d/tool", "Package: tool\nPin: version 1:2*\nPin-Priority: -1\n", {"tool_2+deb13~1", "extra_1"}),
        ("preferences", 'Package: *\nPin: origin "127.0.0.1"\nPin-Priority: -1\n', set()),
        ("preferences.d/tool.disabled", "Package: *\nPin: version *\nPin-Priority: -1\n", set()),
        ("apt.conf.d/site", 'APT::Install-Recommends "0";\n', {"extra_1"}),
        ("apt.conf.d/site", 'APT::Default-Release "/^trixie(|-security)$/";\n', set()),
    ],
)
def test_apt_decides_as_on_the_node(site: Site, path: str, text: str, left_out: set[str]) -> None:
    if path:
        site.node.write(f"etc/apt/{path}", text)
    else:
        site.node.install([*INSTALLED[:-1], "library 1; Status: hold ok installed"])
    assert site.make() == UPDATES - left_out
    assert site.node.describe_update().startswith(f"small {len(UPDATES - left_out)} updates")


def test_the_medium_has_what_any_node_lacks(site: Site) -> None:
    publish(site.server.root / "flat", "./", "", "vendor", ["agent 1"], pool=".")
    publish(site.server.root / "ceph-squid", "trixie", "no-subscription", "trixie", ["ceph-base 19.2.3"])
    write_file(site.folder / "vendor.gpg", create_key("vendor")[0])
    tables = format_table("[packages]", install=["wanted", "agent", "library"]) + format_table("[kernel]", pin="6.14")
    tables += format_table("[[packages.repository]]", name="vendor", url=f"{site.server.url}/flat", suites=["./"])
    other = site.add_node("pve2", [*INSTALLED, "ceph-base 19.2.1"])
    found = site.make(tables=f'{tables}key = "vendor.gpg"\n', pve2=other)
    assert found == UPDATES | {"wanted_1", "needed_1", "agent_1", "proxmox-kernel-6.14_1", "ceph-base_19.2.3"}
    sources = {name: (site.medium / name / "update.list").read_text() for name in ("trixie", "trixie/install/pve1")}
    assert ["repository-vendor" in text for text in sources.values()] == [False, True]
    assert_nodes_write_the_same_entries(site.medium)


def test_only_a_node_with_the_vendors_key_updates_from_its_repository(site: Site) -> None:
    publish(site.server.root / "vendor", "trixie", "main", "vendor", ["agent 2"])
    write_file(site.folder / "vendor.gpg", create_key("vendor")[0])
    tables = format_table("[[packages.repository]]", name="vendor", url="file:///usb/vendor", key="vendor.gpg")
    site.node.install([*INSTALLED, "agent 1"])
    site.make(tables=tables, status=1)
    assert site.has_printed("no_url", option="--repository vendor=URL")
    key = site.node.write("etc/apt/keyrings/pvegen-repository-vendor.asc", armor_public_keys(create_key("vendor")[0]))
    option = f"--repository=vendor=file://{site.server.root}/vendor"
    assert site.make(option, tables=tables, pve2=site.add_node("pve2", INSTALLED)) == UPDATES | {"agent_2"}
    assert site.node.describe_update().startswith("small 5 updates")
    key.unlink()
    assert site.make(option, tables=tables) == UPDATES
    assert site.node.describe_update().startswith("small 4 updates")


def test_an_upgrade_is_resolved_with_the_packages_and_keys_of_its_first_stage(site: Site) -> None:
    first = ["pve-manager 8.4.9; Depends: checker", "checker 1", "proxmox-archive-keyring 3.3"]
    site.publish("bookworm", ["base-files 12.9", "intel-microcode 1", "grub-efi-amd64 1"], [], first)
    site.publish("trixie", ["base-files 13.1", "systemd-boot-efi 1"], [], ["pve-manager 9.0.2", "checker 2"])
    node = site.node
    node.install(["pve-manager 8.0.3", "base-files 12.1", "proxmox-archive-keyring 3.0", "grub-efi-amd64 1"])
    (node.root / PROXMOX_KEYRING).unlink()
    node.add_key("etc/apt/trusted.gpg.d/proxmox-release-bookworm.gpg", "bookworm")
    node.add_key("etc/apt/trusted.gpg.d/debian.gpg", "debian")
    assert site.make() == {
        *("pve-manager_8.4.9", "checker_1", "proxmox-archive-keyring_3.3", "base-files_12.9", "intel-microcode_1"),
        *("pve-manager_9.0.2", "checker_2", "base-files_13.1", "systemd-boot-efi_1", "grub-efi-amd64_1"),
    }
    assert_nodes_write_the_same_entries(site.medium)
    assert node.describe_update().startswith("small-first 4 updates")
    node.install(["pve-manager 8.4.9; Depends: checker", "checker 1", "base-files 12.9"])
    node.add_key(PROXMOX_KEYRING, "trixie")
    node.write("etc/apt/trixie/sources.list")
    assert node.describe_update() == "upgrade needs the upgrade from Proxmox VE 8 to 9 (3 packages)"


def test_a_key_that_one_node_lacks_shows_before_the_visit(site: Site) -> None:
    other = site.add_node("pve2", INSTALLED)
    other.add_key(PROXMOX_KEYRING, "bookworm")
    site.make(status=1, pve2=other)
    assert site.has_printed("rejected", node="pve2") and not list(site.medium.iterdir())


def test_an_interrupted_medium_is_refused_and_the_next_run_continues(site: Site) -> None:
    site.make()
    site.publish("trixie", DEBIAN, ["library 3"], ["pve-manager 9.0.2"])
    write_file(site.folder / "machine.conf", b'Dir::Etc "/nonexistent/";\nAcquire::Retries "0";\n')
    site.server.broken = "library"
    site.make(status=1)
    assert site.has_printed("download_failed") and not list(site.medium.rglob("InRelease"))
    assert site.node.call("main", f"{site.node.root}/usb").returncode == 78
    site.server.broken = ""
    damaged = next(site.medium.rglob("extra_*"))
    damaged.write_bytes(bytes(damaged.stat().st_size))
    assert site.make() == UPDATES - {"library_2"} | {"library_3"}
    extra, library = sorted(site.server.list_package_requests())
    assert extra == "extra_1_amd64.deb" and re.fullmatch(r"library_3_amd64.deb bytes=[1-9]\d+-", library)


def test_the_enterprise_repository_is_reached_through_a_proxy_with_a_password_file(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    publish(site.server.root / "pve", "trixie", "pve-enterprise", "trixie", ["pve-manager 9.0.2"])
    monkeypatch.setenv("http_proxy", site.server.url)
    site.server.authorization = f"Basic {base64.b64encode(b'KEY:SECRET').decode()}"
    site.mirrors = ["--system", "http://127.0.0.2/debian", "--proxmox", "http://127.0.0.2/pve"]
    tables = format_table("[packages]", proxmox="enterprise")
    site.make(tables=tables, status=1)
    assert site.has_printed("no_indexes")
    # As an editor on Windows saves it.
    write_file(site.folder / "auth", "machine http://127.0.0.2 login KEY password SECRET\r\n".encode("utf-8-sig"))
    assert site.make("--auth", "auth", tables=tables) == UPDATES
    assert all(request.startswith("http://127.0.0.2/") for request in site.server.requests)
    assert not any(b"SECRET" in data for data in workstation.read_tree(site.medium).values())


def test_each_password_file_is_used(site: Site) -> None:
    site.server.authorization = f"Basic {base64.b64encode(b'KEY:SECRET').decode()}"
    for name, folder in (("debian.conf", "debian"), ("pve.conf", "pve")):
        # The first one also covers debian-security. Neither ends in a newline.
        write_file(site.folder / name, f"machine {site.server.url}/{folder} login KEY password SECRET".encode())
    site.make("--auth", "pve.conf", status=1)
    assert site.make("--auth", "debian.conf", "--auth", "pve.conf") == UPDATES


@pytest.mark.parametrize("is_local", [False, True], ids=["http", "file"])
def test_a_snapshot_of_one_suite_and_some_components_is_enough(site: Site, is_local: bool) -> None:
    path = "debian_trixie_main/2026-12-01T08:00:00Z"
    publish_snapshot(site.server.root / path, "trixie", ["main", "contrib"], DEBIAN)
    top = f"file://{site.server.root}" if is_local else site.server.url
    assert site.make("--system", f"{top}/{path}", "--security", f"{site.server.url}/debian-security") == UPDATES
    assert site.has_printed("without_suite", name="trixie-updates")
    assert site.has_printed("without_component", url=f"{top}/{path}", name="non-free-firmware")
    assert site.node.describe_update() == "small 4 updates are available, no reboot needed"


@pytest.mark.parametrize("errors", [{"trixie-updates": 403}, {"/debian/dists/trixie/": 404}], ids=["updates", "base"])
def test_only_a_suite_of_updates_that_is_not_found_is_omitted(site: Site, errors: dict[str, int]) -> None:
    site.server.errors = errors
    site.make(status=1)
    assert site.has_printed("no_indexes") and not site.has_printed("without_suite")


def test_an_index_cannot_place_a_file_outside_its_repository(site: Site) -> None:
    publish(site.server.root / "pve", "trixie", "pve-no-subscription", "trixie", ["tool 9:9"], pool="../../escape")
    site.make(status=1)
    assert site.has_printed("unsafe_path") and not list(site.medium.iterdir())


def test_a_default_release_cannot_add_an_option(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    release = f'trixie"; APT::Update::Pre-Invoke {{ "touch {site.folder}/run"; }}; Unused "'
    data = site.node.get_package_data().replace(b"\nend\n", f"\noption APT::Default-Release {release}\nend\n".encode())
    monkeypatch.setattr(site.node, "get_package_data", lambda: data)
    site.make(status=1)
    assert site.has_printed("unresolvable", node="pve1") and not (site.folder / "run").exists()


def test_other_files_and_a_full_medium_are_left_alone(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    mirror = site.medium / "trixie/update.list"
    write_file(mirror, b"# a full mirror\n")
    site.make(status=1)
    assert site.has_printed("foreign_folder") and mirror.exists()
    mirror.unlink()
    monkeypatch.setattr("shutil.disk_usage", lambda _: SimpleNamespace(free=1000))
    site.make(status=1)
    assert site.has_printed("no_space") and not site.server.list_package_requests()


def test_the_package_data_has_no_credentials(tmp_path: Path) -> None:
    node = AptNode(tmp_path / "pve1", ["pve-manager 9.0.1; Maintainer: SECRET; Conffiles:\n /etc/SECRET 0"])
    node.write("etc/apt/sources.list", "deb https://user:SECRET@SECRET/SECRET/ceph-squid trixie enterprise\n")
    node.write("etc/apt/auth.conf", "machine host login SECRET password SECRET\n")
    node.write("etc/apt/apt.conf.d/proxy", 'Acquire::http::Proxy "http://user:SECRET@proxy";\n')
    node.write(
        "etc/apt/preferences", "# SECRET\nExplanation: SECRET\nPackage: a\n b\nPin: version 1\nPin-Priority: 1\n"
    )
    node.write("etc/apt/trusted.gpg.d/both.asc", "BEGIN PGP PUBLIC KEY BLOCK\nBEGIN PGP PRIVATE KEY BLOCK\n")
    write_file(node.root / "etc/apt/trusted.gpg.d/secret.gpg", create_key("debian")[1])
    node.add_key(DEBIAN_KEYRING, "debian")
    data = node.get_package_data().decode()
    assert "SECRET" not in data and re.findall(r"(?m)^key (\S+)", data) == [f"/{DEBIAN_KEYRING}"]
    assert "\npin Package: a b\n" in data and "\nceph squid\n" in data


def test_a_missing_component_is_refused_and_an_unused_ceph_mirror_is_omitted(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    site.node.write("etc/apt/sources.list", "deb https://mirror/debian/ceph-squid trixie enterprise\n")
    site.make(tables=format_table("[packages]", install=["ceph"]), status=1)
    assert site.has_printed("no_indexes")
    site.make("--proxmox", f"{site.server.url}/pve pve-enterprise", status=1)
    assert site.has_printed("no_component", name="pve-enterprise", offered="pve-no-subscription")
    monkeypatch.setattr("tempfile.tempdir", str(site.medium))  # a path with a space
    assert site.make() == UPDATES
    assert site.has_printed("without_ceph") and site.has_printed("without_component", name="non-free-firmware")
    assert not re.search("ceph|firmware", (site.medium / "trixie/update.list").read_text())


def test_a_node_with_dkms_gets_the_headers_of_the_kernels_that_may_boot(site: Site) -> None:
    old, pinned, new = "6.8.9-1-pve", "6.8.12-1-pve", "6.14.8-2-pve"
    offered = [f"proxmox-headers-{name} 1" for name in (old, pinned, new, "6.14")]
    offered += [f"proxmox-kernel-6.14 2; Depends: proxmox-kernel-{new}-signed", f"proxmox-kernel-{new}-signed 1"]
    site.publish("trixie", [], [], offered)
    site.node.install([*INSTALLED, "dkms 3", *(f"proxmox-kernel-{name} 1" for name in (old, pinned, "6.8", "6.14"))])
    headers = {name for name in site.make(tables=format_table("[kernel]", pin="6.8")) if "headers" in name}
    assert headers == {f"proxmox-headers-{name}_1" for name in (pinned, new, "6.14")}


def test_a_node_accepts_another_label_and_names_an_older_date_or_an_unsafe_option(site: Site) -> None:
    node, repository = site.node, site.node.root / "usb/my_pve"

    def describe(heading: str, version: str, option: str = f"signed-by={node.root}/{PROXMOX_KEYRING}") -> str:
        shutil.rmtree(repository, ignore_errors=True)
        publish(repository, "trixie", "pve-enterprise", "trixie", [f"pve-manager {version}"], heading=heading)
        node.write("usb/update.list", f"deb [{option}] file:{repository} trixie pve-enterprise\n")
        return node.describe_update()

    later = "Date: Thu, 02 Jan 2025 00:00:00 UTC\nLabel: Enterprise"
    assert "any package: trusted=yes in " in describe(f"{DATE}\nLabel: Public", "9.0.2", "trusted=yes")
    state = describe(later, "9.0.4")
    assert state.startswith("small 1 update") and not re.search("older|any package", state)
    assert "(2025-01-01 00:00, not 2025-01-02 00:00)" in describe(f"{DATE}\nLabel: Enterprise", "9.0.3")
    assert later in next(node.root.glob("var/lib/apt/lists/*InRelease")).read_text()


def test_a_mirror_with_its_own_key_needs_that_key_in_the_description_and_on_the_node(site: Site) -> None:
    publish(site.server.root / "debian", "trixie", "main", "company", DEBIAN)
    site.make(status=1)
    assert "system_key" in site.output

    key = armor_public_keys(create_key("company")[0]) or ""
    (site.folder / "company.asc").write_text(key)
    site.make(tables=format_table("[packages]", security_key="company.asc"), status=1)
    assert site.make(tables=format_table("[packages]", system_key="company.asc")) == UPDATES
    assert_nodes_write_the_same_entries(site.medium)
    assert "system_key" in site.node.describe_update()

    write_file(site.node.root / "etc/apt/keyrings/pvegen-system.asc", key.encode())
    assert site.node.describe_update() == "small 4 updates are available, no reboot needed"


def test_a_newer_snapshot_is_not_mixed_with_the_described_security_mirror(site: Site) -> None:
    old = f"{site.server.url}/old"
    described = format_table("[packages]", system=f"{old}/debian", security=f"{old}/debian-security")
    assert site.make(tables=described, status=1) == set()
    assert site.has_printed("mixed_snapshots", replaced="system", kept="security", url=f"{old}/debian-security")

    security = f"{site.server.url}/debian-security"
    assert site.make("--security", security, tables=described) == UPDATES
    assert re.search(rf"{security} trixie-security: \w+, \d+ \w+ \d{{4}}", " ".join(site.output.split()))


def test_only_the_packages_that_no_sibling_folder_has_intact_are_downloaded(site: Site) -> None:
    assert site.make() == UPDATES
    next(site.medium.rglob("extra_1_*.deb")).write_bytes(b"damaged")
    site.medium = site.folder / "second site"
    site.medium.mkdir()
    assert site.make() == UPDATES
    assert site.server.list_package_requests() == ["extra_1_amd64.deb"]
    assert site.node.describe_update() == "small 4 updates are available, no reboot needed"


def test_the_neighbours_of_a_mount_point_are_no_sibling_folders(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    assert site.make() == UPDATES
    stick = site.folder / "usb"
    assert _list_sibling_media(stick) == [site.medium]
    monkeypatch.setattr("os.path.ismount", lambda path: path == stick)
    assert _list_sibling_media(stick) == []
