"""A new air-gapped site: a workstation fills one stick, and a technician follows the printed page at one console."""

from __future__ import annotations

import re
import shutil
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path

from helpers import medium_support as apt
from helpers.account_support import format_table
from helpers.setup_page import list_page_commands
from scripts.medium import Workstation

from . import addons, real
from .administrator import Console
from .cluster import Lab
from .debian.services import SUITE, write_repository
from .disks import make_disk
from .node import Node

APPLY = "sh all_nodes.sh apply"
STICK = "/dev/sdb1"
KEY_PROMPT = r"Key of the sealed secrets.*: $"
_KEY = r"[2-9A-Z]{5}(?:-[2-9A-Z]{5}){4}"


class Site(Workstation):
    """Freshly installed nodes, and their workstation. stick: the folder with the files that it has written."""

    def __init__(self, nodes: Lab, folder: Path) -> None:
        super().__init__(folder)
        self.nodes = nodes
        self.stick = folder / "stick"
        self.stick.mkdir()
        self.key = ""
        for name in nodes.node:
            nodes[name].remove(f"/root/{name}.sh")  # the lab has put it there

    def describe(self, text: str) -> None:
        (self.folder / "cluster.toml").write_text(text + format_table("[bundle]", signers=[self.signer]))

    def write_bundle(self, secrets: Mapping[str, str]) -> None:
        """Puts the signed bundle and these sealed secrets on the stick, and notes their key."""
        for name, value in secrets.items():
            apt.write_file(self.folder / "secrets" / name, f"{value}\n".encode())
        self.pvegen(0, "build", "--no-lint")
        with self.open_terminal("bundle", "--key", "signer", "--seal-from", "secrets") as terminal:
            assert terminal.finish() == 0
        (self.key,) = re.findall(_KEY, "\n".join(terminal.lines))
        for name in ("mypve.tar", "mypve.tar.sig", "mypve.sealed"):
            assert name in self.page
            shutil.copy(self.folder / name, self.stick)

    @property
    def page(self) -> str:
        return (self.folder / "mypve.tar.html").read_text()

    def write_medium(self, packages: Sequence[str]) -> None:
        """Puts the described packages on the stick, from a mirror that has Debian's files of these."""
        mirror = self.folder / "mirror"
        debian_keys = _publish_mirror(mirror, packages)
        proxmox_key = apt.create_key("proxmox")[0]
        for node in self.nodes.node.values():
            _install_vendor_keys(node, debian_keys, proxmox_key)
        (self.folder / "vendors.gpg").write_bytes(debian_keys + proxmox_key)
        with apt.serve(mirror) as server:
            urls = ["--system", f"{server.url}/debian", "--proxmox", f"{server.url}/pve"]
            print(self.pvegen(0, "medium", "--first-visit", "stick", "--keyring", "vendors.gpg", *urls))

    @contextmanager
    def follow_page(self) -> Iterator[Console]:
        """Types the page's commands, all at one real console. The caller's block takes the place of APPLY."""
        places, commands = zip(*list_page_commands(self.page), strict=True)
        *at_console, at_workstation = (command.replace("/dev/sdX1", STICK) for command in commands)
        node = next(iter(self.nodes.node.values()))
        assert places == (*[node.name] * len(at_console), "workstation")
        position = at_console.index(APPLY)
        with self.plug_in_stick(node), Console(node, is_real=True) as console:
            console.answers[KEY_PROMPT] = self.key.lower()
            for command in at_console[:position]:
                console.run(command)
            yield console
            for command in at_console[position + 1 :]:
                console.run(command)
        print(f"Commands: {len(at_console)} on the page. Answers:", *console.questions, sep="\n  ")
        assert "Cluster complete" in self.pvegen(0, *at_workstation.split()[1:])

    @contextmanager
    def plug_in_stick(self, node: Node) -> Iterator[None]:
        """Gives the node a disk with the stick's files, and then takes its report to the workstation."""
        image = self.folder / "stick.raw"
        with make_disk(image) as disk:
            options = ["-q", "-E", "nodiscard", "-d", str(self.stick)]
            subprocess.run(["mkfs.ext4", *options, disk.device, "512M"], check=True)
            numbers = Path("/sys/class/block", Path(disk.device).name, "dev").read_text().strip().split(":")
            node.run(["mknod", STICK, "b", *numbers]).check()
            yield
            report = subprocess.check_output(["debugfs", "-R", "cat mypve.report", disk.device])
        (self.folder / "mypve.report").write_bytes(report)
        image.unlink()


def _publish_mirror(mirror: Path, packages: Sequence[str]) -> bytes:
    """Writes the repositories of Debian and Proxmox, and returns the keys of Debian's."""
    root = real.find_root()
    assert root
    files = addons.download_packages(root.path, [*packages, "-oDir::State::status=/dev/null"])
    key = write_repository(mirror / "debian", files[0].parent, "main")
    apt.publish(mirror / "debian", f"{SUITE}-updates", "main", "debian", [])
    apt.publish(mirror / "debian-security", f"{SUITE}-security", "main", "debian", [])
    apt.publish(mirror / "pve", SUITE, "pve-no-subscription", "proxmox", [])
    return key + apt.create_key("debian")[0]


def _install_vendor_keys(node: Node, debian: bytes, proxmox: bytes) -> None:
    """The lab's mirror cannot be signed with the keys that the installer provides."""
    node.put(f"/{apt.DEBIAN_KEYRING}", debian)
    node.put(f"/{apt.PROXMOX_KEYRING}", proxmox)
