"""The real chrony in a sandbox of Proxmox VE. It runs with -x, and no sandbox has the capability to set the clock."""

import sys
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

from . import ntp_server
from .harness import Sandbox
from .holder import Holder
from .requirements import require
from .switch import Switch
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
    # -x does not keep chronyd from setting a hardware clock.
    assert not box.run("ls -d /dev/rtc*").stdout, "the sandbox has the machine's hardware clock"
    box.run("systemctl stop chrony && mkdir -p /etc/chrony/conf.d /var/lib/chrony").check()
    for path in _PROGRAMS:
        box.put(f"/{path}", (folder / path).read_bytes(), 0o755)
    box.put(_SERVICE_PATH, _SERVICE, 0o755)
    commands = {"ExecStart": f"{_SERVICE_PATH} start", "ExecStop": f"{_SERVICE_PATH} stop"}
    box.set_unit("chrony", Type="forking", WantedBy="multi-user.target", **commands)
    box.run("systemctl start chrony && systemctl is-active chrony && systemctl is-enabled chrony").check()


@contextmanager
def run_ntp_server(
    switch: Switch,
    address: str,
    folder: Path,
    *,
    offset: float = 0,
    dispersion: float = 0.02,
    is_synchronized: bool = True,
) -> Iterator[None]:
    """Answers NTP queries at one of the switch's addresses. The offset and the root dispersion are in seconds."""
    state = folder / f"ntp-{address}"
    state.write_text(f"{offset} {dispersion} {0 if is_synchronized else 3}")
    with closing(Holder([*switch.enter(), sys.executable, "-IS", ntp_server.__file__, address, str(state)])):
        yield
