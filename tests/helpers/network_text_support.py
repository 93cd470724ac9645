"""A node on text for the network's shell functions. Its address is to move from eth0 to the bridge vmbr0."""

from __future__ import annotations

import re
from pathlib import Path

from helpers.shell_runner import ShellResult, ShellRunner

INTERFACES = "/etc/network/interfaces"
RESOLV_CONF = "/etc/resolv.conf"
STORE = "/var/lib/pvegen/small"
SWITCH = "/etc/pvegen-switch"
OLD_FILE = "auto eth0\niface eth0 inet static\n\taddress 10.0.0.1/24\n\tgateway 10.0.0.254\n"
NEW_FILE = OLD_FILE.replace("eth0", "vmbr0") + "\tbridge-ports eth0\n"
OLD_RESOLVER = "nameserver 10.0.0.9\n"

_SETUP = f"""
step=bridge step_names='bridge names' on_change=network blocked='' own_now=10.0.0.1
network_interfaces='eth0 vmbr0' network_bridges=vmbr0 network_nics=eth0 network_peers=''
network_differs='' network_lacks='' described_lines='{NEW_FILE}'
network_state='ip link set eth0 master vmbr0
ip address add 10.0.0.1/24 dev vmbr0
ip -4 route add default via 10.0.0.254 dev vmbr0'
"""
# Shell functions for the rows of a table.
_TOOLS = r"""
# put PATH [LINE...]: writes a file.
put() {
    put_path=$1
    shift
    mkdir -p "${put_path%/*}"
    printf '%s\n' "$@" >"$put_path"
}
# prints NAME [TEXT]: replaces a function or program by one that prints the text.
prints() {
    eval "output_of_$1=\${2:-}; $1() { [ -z \"\$output_of_$1\" ] || printf '%b\\n' \"\$output_of_$1\"; }"
}
# failing NAME: replaces it by one that fails.
failing() { eval "$1() { false; }"; }
# traces NAME...: replaces each by one that prints its command line.
traces() { for traced; do eval "$traced() { echo $traced \"\$@\"; }"; done; }
# add_port NAME BRIDGE: makes the interface a bridge port in sysfs.
add_port() {
    mkdir -p "/sys/class/net/$1/brport" "/sys/class/net/$2/brif/$1" "/sys/class/net/$2/lower_$1"
    ln -s "../$2" "/sys/class/net/$1/master"
    ln -s "../$2" "/sys/class/net/$1/upper_$2"
    ln -s "../../$2" "/sys/class/net/$1/brport/bridge"
}
"""


class NetworkShell(ShellRunner):
    """Network programs succeed and print nothing, unless a test replaces them."""

    def __init__(self, folder: Path, manager: str = "ifupdown2") -> None:
        super().__init__(folder, manager=manager)
        for program in ("ip", "ss", "ping", "getent", "sysctl", "systemctl", "systemd-run", "udevadm"):
            self.mock(program)
        self.write(INTERFACES, OLD_FILE)
        self.write(RESOLV_CONF, OLD_RESOLVER)
        self.write(f"{STORE}/paths", "# paths\n")
        self.write("/root/pve1.sh", "script\n")
        self.write("/sys/class/net/eth0/mtu", "1500\n")
        self.write("/proc/sys/net/ipv4/conf/all/forwarding", "0\n")

    def run(self, commands: str, stdin: str = "") -> ShellResult:
        return super().run(_SETUP + _TOOLS + commands, stdin)


def list_failure_ids(result: ShellResult) -> list[str]:
    return re.findall(r"(?m)^ *# id: ([\w.]+)", result.stdout)


def flatten_tables(tables: dict[str, list[tuple[str, str]]]) -> dict[str, tuple[str, str]]:
    """Returns the commands and the expected result of each row, by its test ID.

    A table's key has the common set-up, and the tested command in its last line. A row's set-up runs between them.
    """
    cases = {}
    for commands, rows in tables.items():
        common_setup, _, command = commands.strip().rpartition("\n")
        for setup, expected in rows:
            name = f"{command.strip()} after {setup}"
            assert name not in cases
            cases[name] = (f"{common_setup}\n{setup}\n{command}", expected)
    return cases
