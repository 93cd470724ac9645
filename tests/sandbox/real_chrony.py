"""The real chrony in a sandbox of Proxmox VE. It runs with -x, and no sandbox has the capability to set the clock."""

from .harness import Sandbox
from .requirements import require
from .systems import UNPACKED

_PROGRAMS = ("usr/sbin/chronyd", "usr/bin/chronyc")
_SERVICE_PATH = "/usr/lib/standin/chronyd"
_SERVICE = """#!/bin/sh
case $1 in
    start) /usr/sbin/chronyd -x -u root && cp /run/chrony/chronyd.pid /run/standin/pids/chrony.service ;;
    stop) kill "$(cat /run/chrony/chronyd.pid)" ;;
esac
"""


def start_real_chrony(box: Sandbox) -> None:
    """Replaces the node's mock of chrony by the programs that .ci/install has unpacked, and starts the unit."""
    folder = UNPACKED / "chrony"
    require("tests of chrony", None if folder.exists() else f"there is no {folder}, which .ci/install unpacks")
    box.run("systemctl stop chrony && mkdir -p /etc/chrony/conf.d /var/lib/chrony").check()
    for path in _PROGRAMS:
        box.put(f"/{path}", (folder / path).read_bytes(), 0o755)
    box.put(_SERVICE_PATH, _SERVICE, 0o755)
    commands = {"ExecStart": f"{_SERVICE_PATH} start", "ExecStop": f"{_SERVICE_PATH} stop"}
    box.set_unit("chrony", Type="forking", WantedBy="multi-user.target", **commands)
    box.run("systemctl start chrony && systemctl is-active chrony && systemctl is-enabled chrony").check()
