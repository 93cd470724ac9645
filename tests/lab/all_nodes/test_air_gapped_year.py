"""A year of three real nodes without a connected workstation. The commands come from the printed instructions."""

from __future__ import annotations

import re
import shutil
import subprocess
import tarfile
from pathlib import Path

import pytest
from helpers.account_support import format_table
from helpers.setup_page import list_page_commands
from helpers.terminal import CTRL_C
from scripts.firewall_support import CLUSTER_FW
from scripts.medium import Workstation

from lab import packages
from lab.administrator import MOUNT, SHELL_PROMPT, Administrator, Console
from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.guest_support import add_to_ha, guest, install_boot_disk, running
from lab.node import Node
from lab.update.test_power import assert_restored
from lab.update_ha_support import MEMORY, build_kernel, install_old_version
from lab.updating import format_apt_repository

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target("pve-9")]

NAMES = ["pve1", "pve2", "pve3"]
PLACES = {"pve1": ["100"], "pve2": ["101"], "pve3": ["102"]}
SLOW_SHUTDOWN_SECONDS = 100
DESCRIPTION = (
    "format = 3\n"
    + format_table("[cluster]", name="mypve", target="pve-9", domain="example.org")
    + format_table("[network]", gateway="10.0.0.1")
    + format_table("[time]", servers=["pve1"], disable_other_servers=True)
    + "".join(format_table("[[node]]", name=name, address=f"10.0.0.1{name[-1]}/24", nic="eth0") for name in NAMES)
)
CHANGE = (
    format_table("[[network.bridge]]", name="vmbr1")
    + format_table("[firewall]", management=["10.0.0.1"], allow=["9100/tcp from 10.0.0.20"])
    + format_table("[[pool]]", name="web")
)


class Site:
    """The nodes, the workstation, and the stick with the last signed bundle.

    paper: the commands on the bundle's page. instructions: the commands in its runbook, one on each line.
    """

    def __init__(self, nodes: Lab, folder: Path) -> None:
        self.nodes, self.folder = nodes, folder
        self.workstation = Workstation(folder)
        self.stick = folder / "stick"
        self.stick.mkdir()
        self.sign(DESCRIPTION)

    def sign(self, description: str) -> None:
        signers = format_table("[bundle]", signers=[self.workstation.signer])
        (self.folder / "cluster.toml").write_text(description + signers)
        self.workstation.pvegen(0, "build", "--no-lint")
        self.workstation.pvegen(0, "bundle", "--key", "signer")
        self.paper = [command for _, command in list_page_commands((self.folder / "mypve.tar.html").read_text())]
        for name in ("mypve.tar", "mypve.tar.sig"):
            shutil.copy(self.folder / name, self.stick)
        with tarfile.open(self.stick / "mypve.tar") as archive:
            file = archive.extractfile("mypve/RUNBOOK.md")
            assert file is not None
            self.instructions = "".join(f"  {code}\n" for code in re.findall(r"`([^`\n]+)`", file.read().decode()))

    def assert_report_is_complete(self) -> None:
        self.workstation.pvegen(0, "receipts", "stick/mypve.report")


def find_command(text: str, ending: str) -> str:
    """Returns the last command with this ending. It has a line of its own, or follows a colon."""
    commands: list[str] = re.findall(rf"(?m)(?:^ +|: )((?:sh|pvegen-bundle|systemctl) .*{ending})$", text)
    assert commands, f"no printed command ends with: {ending}"
    return commands[-1]


def form_cluster(site: Site) -> Administrator:
    administrator = Administrator(site.stick)
    node = site.nodes["pve1"]
    node.remove(f"/root/{node.name}.sh")  # the lab has put it there
    # The lab mounts and unmounts the stick.
    _find, _mount, *commands, _unmount, _on_workstation = site.paper
    with administrator.visit(node) as console, administrator.mount_stick(node):
        for command in commands:
            console.run(command)
    site.assert_report_is_complete()
    return administrator


def add_guests(nodes: Lab) -> None:
    """VM 100 shuts down slowly, VM 101 is an HA resource, and VM 102 is stopped last."""
    guest(nodes, "pve1", 100, memory=MEMORY, start=False)
    nodes["pve1"].run(["qm", "set", "100", "--args", install_boot_disk(nodes, SLOW_SHUTDOWN_SECONDS)]).check()
    nodes["pve1"].run("qm start 100").check()
    guest(nodes, "pve2", 101, memory=MEMORY)
    guest(nodes, "pve3", 102, "startup: order=1\n", memory=MEMORY)
    add_to_ha(nodes, "vm:101")


def cancel_stop(site: Site, driving_node: str) -> None:
    nodes, pid_file = site.nodes, "/run/qemu-server/100.pid"
    slow_process = nodes["pve1"].read(pid_file)
    with Console(nodes[driving_node]) as console:
        console.begin(find_command(site.instructions, "stop --all"))
        output = console.wait_for("Shutting down")
        nodes.until(lambda: not running(nodes)["pve2"], "the fast guest of the same order is off", 120)
        console.answer("", CTRL_C)
        console.wait_for()
        console.run(find_command(output, "pvegen-stop"))
        assert running(nodes) == PLACES | {"pve2": []}
        console.run(find_command(output, "start"))
    assert nodes["pve1"].read(pid_file) != slow_process
    assert_restored(nodes, PLACES)


def stop_and_start(site: Site) -> None:
    nodes = site.nodes
    with Console(nodes["pve2"]) as console:
        console.begin(find_command(site.instructions, "stop --all"))
        console.wait_for("Powering off pve2")
        console.log_out()
        for node in nodes.node.values():
            node.until_down()
    for node in nodes.node.values():
        node.start(wait=False)
        node.until_usable()
    with Console(nodes["pve3"]) as console:
        console.run(find_command(site.instructions, "start"))
    assert_restored(nodes, PLACES)


def put_packages_on_stick(site: Site) -> None:
    """Lays the stick out as the update guide does. Its only package asks for a reboot."""
    for node in site.nodes.node.values():
        install_old_version(node, site.folder, "proxmox-kernel-lab")
    mirror = packages.mirror({"trixie": [build_kernel(site.folder)]})
    folder = site.stick / "trixie/pve"
    folder.mkdir(parents=True)
    subprocess.run(["tar", "-xf", "-"], input=mirror, cwd=folder, check=True)
    (site.stick / "trixie/update.list").write_text(format_apt_repository("trixie", f"file:{MOUNT}/trixie/pve"))


def update_node(administrator: Administrator, node: Node, command: str) -> str:
    """Follows the printed commands through one node's turn, and returns the last output."""
    with administrator.visit(node) as console:
        with administrator.mount_stick(node):
            console.begin(command)
            output = console.wait_for_status(2, 4)
            for action in ("guests", "packages"):
                output = console.run(find_command(output, f"{action} {MOUNT}"))
        console.begin(find_command(output, "reboot"))
        output = console.wait_for(r"update\.sh back")
        console.log_out()
        node.until_down()
    node.start()
    with administrator.visit(node) as console:
        return console.run(find_command(output, "back"))


def update_cluster(site: Site) -> Administrator:
    administrator = Administrator(site.stick)
    output = update_node(administrator, site.nodes["pve1"], f"{find_command(site.instructions, 'update')} {MOUNT}")
    while next_names := re.findall(r"Next, on (pve\d)", output):
        output = update_node(administrator, site.nodes[next_names[0]], find_command(output, MOUNT))
    assert "Nothing is left to do." in output
    for node in site.nodes.node.values():
        assert node.run("dpkg-query -W proxmox-kernel-lab").stdout.split()[1] == "2"
    assert_restored(site.nodes, PLACES)
    return administrator


def run_with_trials(console: Console, node: Node, command: str, status: int) -> str:
    """Runs a command, confirms each of its firewall trials from a new login, and returns its output."""
    console.begin(command)
    while True:
        output = console.wait_for(rf"active for[\s\S]*confirm|{SHELL_PROMPT}")
        if console.status is not None:
            assert console.status == status
            return output
        with Console(node) as second_console:
            second_console.run(find_command(output, "confirm"))


def review_plans(site: Site) -> None:
    administrator, node = Administrator(site.stick), site.nodes["pve1"]
    with administrator.visit(node) as console, administrator.mount_stick(node):
        console.run(f"{find_command(site.instructions, 'tar')} plan", 4)
    plans = site.workstation.pvegen(0, "plan", "stick/mypve.report")
    assert "vmbr1" in plans and "9100" in plans


def apply_reviewed_change(site: Site) -> Administrator:
    administrator = Administrator(site.stick)
    command = f"{find_command(site.instructions, 'tar')} apply --plan {MOUNT}/mypve.report"
    node = site.nodes["pve1"]
    with administrator.visit(node) as console, administrator.mount_stick(node):
        run_with_trials(console, node, command, 0)
    site.assert_report_is_complete()
    assert all(member.exists("/sys/class/net/vmbr1") for member in site.nodes.node.values())
    assert "9100" in node.read(CLUSTER_FW) and "pool:web:" in node.read("/etc/pve/user.cfg")
    return administrator


def revert_change(site: Site) -> None:
    """The pool is removed. A deleted bridge and a deleted [firewall] stay, so one console is enough."""
    site.sign(DESCRIPTION)
    node = site.nodes["pve1"]
    with Console(node) as console, Administrator(site.stick).mount_stick(node):
        refusal = console.run(find_command(site.instructions, "tar"), 1)
        [command] = re.findall(r"run: (.*? --take-back)", " ".join(refusal.split()))
        console.run(command)
    site.assert_report_is_complete()
    assert "pool:web:" not in node.read("/etc/pve/user.cfg")


def use_old_stick(site: Site, old_stick: Path) -> None:
    """Its description is the present one, so only its date can give it away."""
    node, record = site.nodes["pve2"], "/etc/pve/pvegen-bundle"
    newest_signing = node.read(record)
    with Console(node) as console, Administrator(old_stick).mount_stick(node):
        console.run(find_command(site.instructions, "update"), 1)
        refusal = console.run(find_command(site.instructions, "tar"), 1)
        assert len(set(re.findall(r"\S+ \S+ UTC by", refusal))) == 2
        assert node.read(record) == newest_signing
        console.run(find_command(refusal, "--take-back"))
    assert node.read(record) < newest_signing


def test_the_printed_instructions_cover_forming_power_cuts_updates_and_changes(lab: MakeLab, tmp_path: Path) -> None:
    site = Site(lab(DESCRIPTION, key=False, password_login=True), tmp_path)
    forming = form_cluster(site)
    assert forming.visits == NAMES[:1]

    add_guests(site.nodes)
    cancel_stop(site, "pve1")
    cancel_stop(site, "pve3")
    stop_and_start(site)

    put_packages_on_stick(site)
    assert update_cluster(site).visits == NAMES

    old_stick = shutil.copytree(site.stick, tmp_path / "old-stick")
    site.sign(DESCRIPTION + CHANGE)
    review_plans(site)
    assert apply_reviewed_change(site).visits == NAMES[:1]
    revert_change(site)
    use_old_stick(site, old_stick)
