"""Nodes with pending package updates, on Proxmox VE's Debian and on ALT Linux, with guests and update.sh."""

from __future__ import annotations

import json
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from threading import Event, Thread

from sandbox.machine import Result
from sandbox.systems import load_system
from scripts import support

from pvegen.compose.update import UPDATE
from pvegen.compose.update import plan_update_script as plan_update
from pvegen.targets import get_builtin_targets

from . import packages, rootfs, states, system
from .cluster import Lab
from .guest_support import CALLED, guest, running, stand_in
from .node import Node
from .upgrade_checker import render_checker

__all__ = ["CALLED", "guest", "running", "stand_in"]

HERE = Path(__file__).parent
ALT = ("/usr/bin/apt-get", "/usr/bin/apt-cache", "/usr/bin/apt-repo", "/usr/sbin/update-kernel", "/usr/bin/rpm")
MIRROR = "/srv/mirror"
# Nodes share the host's kernel. This mock reports the newest kernel that the node had when it booted.
UNAME = """#!/bin/sh
[ -e /run/kernel ] || ls /boot | sed -n 's/^vmlinuz-//p' | sort -V | tail -n 1 >/run/kernel
if [ "$*" = -r ]; then cat /run/kernel; else exec /usr/bin/uname.real "$@"; fi
"""
AT_BOOT = "[Service]\nExecStart=\nExecStart=/usr/bin/uname -r\n"
# Follows debian/postinst of the real pve-manager. A test can pause the installation here.
MANAGER = """\
echo {version}/0123456789abcdef >/var/lib/standin/settings/pve-version
deb-systemd-invoke reload-or-try-restart pvedaemon.service pvestatd.service pveproxy.service || true
if [ -e /root/hold ]; then
    touch /run/held
    while [ -e /root/hold ]; do sleep 0.1; done
fi"""
# No server listens at this address.
NOWHERE = "http://127.0.0.1:9/debian"
ENTERPRISE = f"Types: deb\nURIs: {NOWHERE}/pve\nSuites: trixie\nComponents: pve-enterprise\n"
# By Proxmox VE major version: Debian's release and codename, the first and the last version, and their kernels.
RELEASES = {
    6: ("10.13", "buster", "6.4.4", "6.4.15", "5.4.106-1-pve", "5.4.203-1-pve"),
    7: ("11.11", "bullseye", "7.4.3", "7.4.20", "5.15.102-1-pve", "5.15.158-2-pve"),
    8: ("12.12", "bookworm", "8.4.1", "8.4.14", "6.8.12-9-pve", "6.8.12-13-pve"),
    9: ("13.2", "trixie", "9.0.3", "9.0.11", "6.14.8-1-pve", "6.14.8-2-pve"),
}


def _build_manager_package(folder: Path, version: str, files: dict[str, str]) -> Path:
    kept = [path for path in files if path.startswith("/etc/")]
    return packages.build(
        folder, "pve-manager", version, files, {"postinst": MANAGER.format(version=version)}, kept=kept
    )


def _build_kernel_package(folder: Path, release: str) -> Path:
    return packages.build(folder, f"proxmox-kernel-{release}", "1", {f"/boot/vmlinuz-{release}": "\n"})


@cache
def build_mirrors(major: int) -> tuple[bytes, bytes]:
    """Returns two mirrors: the initial packages of that major version, and its latest packages with the next
    release.
    """
    root = rootfs.root()
    unit = {
        "/lib/systemd/system/corosync.service": (
            system.make_layer("pve-8") / "usr/lib/systemd/system/corosync.service"
        ).read_text()
    }
    _, suite, old, last, old_kernel, last_kernel = RELEASES[major]
    debian, next_suite, _, new, _, new_kernel = RELEASES[major + 1] if major < 9 else RELEASES[9]
    system_files = {"/etc/debian_version": f"{debian}\n", "/etc/issue": f"Debian GNU/Linux {debian}\n"}
    enterprise = {"/etc/apt/sources.list.d/pve-enterprise.sources": ENTERPRISE} if major == 8 else {}
    checker = {f"/usr/bin/pve{major}to{major + 1}": render_checker(major)}
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        base = packages.rebuild(
            folder, root, "base-files", RELEASES[major][0], {"/etc/debian_version": f"{RELEASES[major][0]}\n"}
        )
        first = [
            base,
            packages.build(folder, "proxmox-ve", old, {}, depends="pve-manager"),
            packages.build(folder, "pve-cluster", old, {}),
            _build_manager_package(folder, old, {"/etc/edited": "1\n"}),
            _build_kernel_package(folder, old_kernel),
        ]
        present = [
            base,
            packages.build(folder, "proxmox-ve", last, {}, depends=f"pve-manager, proxmox-kernel-{last_kernel}"),
            _build_manager_package(folder, last, {"/etc/edited": "2\n", **checker}),
            _build_kernel_package(folder, last_kernel),
            packages.rebuild(folder, root, "corosync", "3.1.9-pve1", unit),
        ]
        following = [
            packages.build(
                folder, "proxmox-ve", new, {}, depends=f"pve-manager (>= {new}), proxmox-kernel-{new_kernel}"
            ),
            _build_manager_package(folder, new, {"/etc/edited": "3\n", **enterprise}),
            _build_kernel_package(folder, new_kernel),
            packages.rebuild(folder, root, "base-files", f"{debian}.1", system_files),
            packages.rebuild(folder, root, "corosync", "3.1.9-pve2", unit),
        ]
        return packages.mirror({"first": first}), packages.mirror({suite: present, next_suite: following})


def _install_common_mocks(node: Node) -> None:
    """Installs the mocks that both systems share: for reporting the kernel version and for starting guests."""
    node.run("mv /usr/bin/uname /usr/bin/uname.real").check()
    node.put("/usr/bin/uname", UNAME, 0o755)
    node.put("/etc/systemd/system/pve-guests.service.d/at-boot.conf", AT_BOOT)
    node.put("/etc/edited", "by hand\n")


def offer_packages(node: Node, *files: Path) -> None:
    """Make these packages the only ones in the node's APT repositories."""
    unpack = f"rm -rf {MIRROR} /etc/apt/sources.list.d/*; mkdir -p {MIRROR} && tar -xf - -C {MIRROR}"
    node.run(unpack, stdin=packages.mirror({"lab": files})).check()
    node.put("/etc/apt/sources.list", format_apt_repository("lab"))


def install_initial_packages(node: Node, major: int) -> None:
    """Sets up real dpkg with the node's initial packages, and a mirror of newer ones."""
    first, then = build_mirrors(major)
    _install_common_mocks(node)
    node.put("/usr/bin/dpkg-query", (rootfs.root() / "usr/bin/dpkg-query").read_bytes(), 0o755)
    node.put("/etc/debian_version", f"{RELEASES[major][0]}\n")
    # Make dpkg regard the file as unmodified.
    known = "s,^\\( /etc/debian_version \\).*,\\1$(md5sum </etc/debian_version | cut -c -32),"
    node.run(f'sed -i "{known}" /var/lib/dpkg/status').check()
    node.put("/usr/bin/pvesubscription", "#!/bin/sh\necho 'status: notfound'\n", 0o755)
    unpack = f"rm -rf {MIRROR}; mkdir -p {MIRROR} && tar -xf - -C {MIRROR}"
    node.run(unpack, stdin=first).check()
    node.run(f"rm -f /etc/apt/sources.list.d/* /etc/edited; dpkg -i {MIRROR}/pool/first/*.deb").check()
    node.run(unpack, stdin=then).check()
    node.put("/etc/apt/sources.list", format_apt_repository(RELEASES[major][1]))
    # Proxmox VE writes the first file at each boot (pvebanner); an administrator has edited the second.
    node.put("/etc/issue", "Welcome to Proxmox VE\n")
    node.put("/etc/edited", "by hand\n")


def six(lab: Lab) -> None:
    """Forms the cluster, and gives each node Proxmox VE 6 packages to install."""
    _form_with_packages(lab, 6)


def seven(lab: Lab) -> None:
    _form_with_packages(lab, 7)


def eight(lab: Lab) -> None:
    _form_with_packages(lab, 8)


def _form_with_packages(lab: Lab, major: int) -> None:
    states.formed(lab)
    for node in lab.node.values():
        install_initial_packages(node, major)


def alt(lab: Lab) -> None:
    """Forms the cluster, and puts its ALT branch and the next one on a mirror."""
    states.formed(lab)
    number = int(lab.system.removeprefix("alt-p"))
    for node in lab.node.values():
        install_alt_packages(node, f"p{number}")
        _publish_branch(node, f"p{number + 1}")


def install_alt_packages(node: Node, branch: str) -> None:
    """Sets up the mocks of APT and rpm with the packages of this branch, and a mirror of it."""
    _install_common_mocks(node)
    node.run("mv /usr/bin/rpm /usr/bin/rpm.plain; rm -f /etc/apt/sources.list.d/*").check()
    _publish_branch(node, branch)
    node.run(f"cp /srv/branches/{branch}/packages /var/lib/standin/packages").check()
    kernel = load_system(f"alt-{branch}").settings["kernel"]
    node.run(f"touch /boot/vmlinuz-{kernel} && ln -s vmlinuz-{kernel} /boot/vmlinuz").check()
    node.put("/etc/apt/sources.list", format_alt_repository(branch))
    for path in ALT:
        node.put(path, (HERE / "altpackages.py").read_bytes(), 0o755)


def _publish_branch(node: Node, name: str) -> None:
    there = load_system(f"alt-{name}")
    version, _, rest = there.settings["kernel"].partition("-")
    flavour, _, release = rest.rpartition("-")
    kernel = f"kernel-image-{flavour} {version}-{release}\n"
    folder = f"/srv/branches/{name}"
    node.put(
        f"{folder}/packages", f"{there.packages}{kernel}apt 0.5.15lorg2-alt9{name[1:]}\nrpm 4.13.0.1-alt3{name[1:]}\n"
    )
    node.put(f"{folder}/settings.json", json.dumps(dict(there.settings)))
    for path in ("/etc/altlinux-release", "/etc/os-release", "/etc/net/scripts/create-bri"):
        if path in there.files:
            node.put(f"{folder}/files{path}", there.files[path][0])
    if "networking" in there.units:
        node.put(f"{folder}/ifupdown2.tar", _pack_ifupdown2(str(system.make_layer(f"alt-{name}"))))


@cache
def _pack_ifupdown2(layer: str) -> bytes:
    """Returns a tar archive of real ifupdown2 in ALT's layout, with the networking unit from LAYER."""
    debian = ["etc/network/ifupdown2", "usr/sbin/ifquery", "usr/sbin/ifreload"]
    alt = ["usr/share/ifupdown2", *(path[1:] for path in load_system("alt-p11").moved)]
    unit = "usr/lib/systemd/system/networking.service"
    words = ["tar", "-cf", "-", "-C", str(rootfs.root()), *debian, "-C", layer, *alt, unit]
    return subprocess.run(words, check=True, capture_output=True).stdout


def format_alt_repository(name: str) -> str:
    """Returns the repository lines of a local ALT mirror."""
    line = f"rpm [{name}] http://mirror.office/ALTLinux {name}/branch"
    return f"{line}/x86_64 classic\n{line}/noarch classic\n"


def format_apt_repository(suite: str, where: str = f"copy:{MIRROR}") -> str:
    return f"deb [trusted=yes] {where} {suite} main\n"


def carry(lab: Lab) -> None:
    """Copy the update.sh of the lab's description to each node."""
    script = support.get_renderer().render_auxiliary_script(
        UPDATE, plan_update(support.load_view(lab.text), get_builtin_targets())[UPDATE]
    )
    for node in lab.node.values():
        node.put("/root/update.sh", script)


def describe(lab: Lab, target: str) -> None:
    """Change the target of the description, and copy the new scripts to the nodes."""
    lab.rebuild(lab.text.replace(lab.system, target))
    for name in lab.node:
        lab.carry(name)
    carry(lab)


def update(lab: Lab, node: str, *words: str, **options: object) -> Result:
    """Runs `sh update.sh WORD...` on NODE, and answers its questions with yes."""
    return lab[node].run(["sh", "/root/update.sh", *words], **{"timeout": 900, "stdin": "yes\n", **options})


def begin_packages(lab: Lab, node: str, then: str = "") -> None:
    """Starts `sh update.sh packages` on NODE in its own session, and runs THEN there during the installation."""
    here = lab[node]
    here.put("/root/hold", "")
    here.run("setsid -f sh -c 'echo $$ >/run/login; exec sh /root/update.sh packages' >/dev/null 2>&1 </dev/null")
    lab.until(lambda: here.exists("/run/held"), "packages are being installed", 300)
    here.run(then or "true").check()


def reboot(lab: Lab, node: str) -> None:
    """Runs `sh update.sh reboot` on NODE, and waits until the node is up again."""
    done = update(lab, node, "reboot").check()
    assert "run here: sh update.sh back" in done.stdout
    lab[node].until_down()
    lab[node].start()


@contextmanager
def auto_restart_nodes(lab: Lab) -> Iterator[None]:
    """Powers on each node that goes down during the with block, as a rebooting machine would."""
    done = Event()

    def watch() -> None:
        while not done.wait(0.2):
            for node in lab.node.values():
                if node.ended:
                    node.until_down()
                    node.start()

    thread = Thread(target=watch)
    thread.start()
    try:
        yield
    finally:
        done.set()
        thread.join()


def run_all_update_steps(lab: Lab, node: str) -> None:
    """Runs all update.sh commands on NODE, in order."""
    update(lab, node, "guests").check()
    update(lab, node, "packages").check()
    reboot(lab, node)
    update(lab, node, "back").check()
