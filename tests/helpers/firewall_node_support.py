"""A member of a cluster of two, on which the firewall step runs on text. The described pve3 has yet to join."""

from __future__ import annotations

from pathlib import Path

from helpers.shell_runner import ShellResult, ShellRunner

CLUSTER_FW = "/etc/pve/firewall/cluster.fw"
HOST_FW = "/etc/pve/nodes/pve1/host.fw"
TRIAL = "/etc/pve/pvegen-firewall"
ENABLED = "[OPTIONS]\nenable: 1\n"
DISABLED = "[OPTIONS]\nenable: 0\n"

_MEMBER = """
step=firewall maker=pve1 makes=yes first_output=/run/pvegen/desk/run.lines
look_member() { member_cluster=small member_nodes='pve1 pve2' corosync_links=''; }
get_member_address() { echo "10.0.0.${1#pve}"; }
get_detected_network() { echo 10.0.0.0/24; }
print_login_connection() { :; }
"""


def make_member(folder: Path) -> ShellRunner:
    shell = ShellRunner(folder)
    for directory in ("/etc/pve/nodes/pve1", "/etc/pve/nodes/pve2", "/etc/systemd/system/multi-user.target.wants"):
        shell.get_path(directory).mkdir(parents=True)
    shell.get_path("/etc/pve/local").symlink_to("nodes/pve1")
    for program in ("bridge", "ip", "journalctl", "ss", "ssh", "systemctl"):
        shell.mock(program)
    shell.mock("pve-firewall", "echo no changes")
    shell.mock("uname", "echo pve1")
    return shell


def run_on_member(shell: ShellRunner, commands: str) -> ShellResult:
    """Runs the commands. Unless they exit, the status is the number of failures that they report."""
    return shell.run(f'{_MEMBER}{commands}\nshow\nexit "$bad"')
