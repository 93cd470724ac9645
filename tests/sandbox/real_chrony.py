"""The real chrony in a sandbox. It runs with -x, and no sandbox has the capability to set the clock."""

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
    start) /usr/sbin/chronyd -x -u root -f {path} && cp /run/chrony/chronyd.pid /run/standin/pids/{unit}.service ;;
    stop) kill "$(cat /run/chrony/chronyd.pid)" ;;
esac
"""


def find_chrony(box: Sandbox) -> tuple[str, str]:
    """Returns chrony's unit and configuration file, which are ALT's or Debian's."""
    return ("chronyd", "/etc/chrony.conf") if box.exists("/etc/chrony.conf") else ("chrony", "/etc/chrony/chrony.conf")


def start_real_chrony(box: Sandbox) -> None:
    """Replaces the node's mock of chrony by the programs that .ci/install has unpacked, and starts the unit."""
    folder = UNPACKED / "chrony"
    require("tests of chrony", None if folder.exists() else f"there is no {folder}, which .ci/install unpacks")
    # -x does not keep chronyd from setting a hardware clock.
    assert not box.run("ls -d /dev/rtc*").stdout, "the sandbox has the machine's hardware clock"
    unit, configuration = find_chrony(box)
    box.run(f"systemctl stop {unit} && mkdir -p /etc/chrony/conf.d /var/lib/chrony").check()
    for path in _PROGRAMS:
        box.put(f"/{path}", (folder / path).read_bytes(), 0o755)
    box.put(_SERVICE_PATH, _SERVICE.format(unit=unit, path=configuration), 0o755)
    commands = {"ExecStart": f"{_SERVICE_PATH} start", "ExecStop": f"{_SERVICE_PATH} stop"}
    box.set_unit(unit, Type="forking", WantedBy="multi-user.target", **commands)
    box.run(f"systemctl start {unit} && systemctl is-active {unit} && systemctl is-enabled {unit}").check()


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
