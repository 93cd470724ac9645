"""The layer that makes Debian's root file system appear to scripts as ALT Linux with Proxmox VE.

It has the files of that system's sandbox (tests/sandbox/systems, tests/mocks), overlaid with the lab's own mocks
(tests/lab/mocks). The systemd mocks are omitted, because real systemd runs the units. ``systems/NAME/units.toml``
adds or overrides keys of a system's units for the lab.
"""

import os
import re
import shutil
import tomllib
from collections.abc import Mapping
from pathlib import Path

from sandbox import workdir
from sandbox.systems import MOCKS, Layer, System, build_mock_data, compile_modules, load_system, write_units

from . import rootfs

HERE = Path(__file__).parent
# Sandbox mocks of programs that are real in the lab.
REAL = (
    "/usr/bin/systemctl", "/usr/bin/systemd-run", "/usr/bin/journalctl", "/usr/lib/standin/boot",
    "/usr/lib/standin/shutdown", "/usr/bin/udevadm",
)  # fmt: skip
# Debian's units for services that a system has under other names or with other settings.
FOREIGN = (
    "ssh",
    "ssh@",
    "rescue-ssh",
    "cron",
    "rrdcached",
    "corosync",
    "corosync-notifyd",
    "networking",
    "ifupdown2-hotplug",
)
OPAQUE = ("/etc/corosync", "/etc/pve", "/etc/network/interfaces.d", "/etc/init.d", "/var/lib/standin", "/root")
HIDDEN = ("/etc/systemd/system/sshd.service",)  # Debian's alias, which would win over the system's own unit


def make_layer(name: str) -> Path:
    """Returns the folder of the layer for the system NAME, and creates it if its source files have changed."""
    system = load_system(name)
    tops = [HERE / "mocks", HERE / "systems" / name, HERE.parent / "mocks", system.folder]
    files = sorted(
        path for top in tops for path in top.rglob("*") if path.is_file() and "__pycache__" not in path.parts
    )
    recipe = workdir.compute_digest(
        [
            Path(__file__).read_bytes(),
            *(file.read_bytes() for file in system.own_files.values()),  # also inherited files, and real etcnet
            *(part for f in files for part in (str(f.relative_to(HERE.parent)), f.read_bytes())),
        ]
    )
    path = workdir.get_folder("systems") / f"{name.replace(':', '-')}-{recipe}"
    with workdir.hold_lock(f"system-{name}"):
        if not path.exists():
            new = path.with_suffix(".new")
            shutil.rmtree(new, ignore_errors=True)
            new.mkdir(mode=0o755)
            _write(new, system)
            new.rename(path)
    return path


def load_units(system: System) -> dict[str, dict[str, object]]:
    """Returns the lab's units of SYSTEM as {name: keys}, in the format of the sandbox's units.toml."""
    found = {name: dict(unit) for name, unit in system.units.items()}
    for name, keys in _read_unit_overrides(system.name.partition(":")[0]).items():
        found.setdefault(name, {}).update(keys)
    for unit in found.values():
        if "alias_of" not in unit:
            unit.setdefault("ExecStart", "/usr/bin/sleep infinity")  # a placeholder
    return {name: {key: value for key, value in unit.items() if value != ""} for name, unit in found.items()}


def _read_unit_overrides(name: str) -> dict[str, dict[str, object]]:
    """Returns a system's units.toml. `like` names a system whose units it reuses; `called` maps their names to its
    own.
    """
    path = HERE / "systems" / name / "units.toml"
    found = tomllib.loads(path.read_text()) if path.exists() else {}
    if "like" not in found:
        return found
    text = (HERE / "systems" / found["like"] / "units.toml").read_text()
    for there, here in found["called"].items():
        text = re.sub(
            rf"(?m)^\[{there}\]|\b{there}(?=\.service)",
            lambda one, here=here: f"[{here}]" if one[0][0] == "[" else here,
            text,
        )
    return tomllib.loads(text)


def get_mock_settings(system: System) -> dict[str, str]:
    """Returns the settings of the mocks: those of the sandbox, with realistic delays instead of its short ones."""
    return {**system.settings, "quorum-delay": "5"}


def render_sysv_script(name: str) -> str:
    """Returns a SysV script that systemd's generator turns into a unit. Its daemon is a placeholder."""
    return f"""#!/bin/sh
### BEGIN INIT INFO
# Provides: {name}
# Required-Start: $local_fs
# Required-Stop: $local_fs
# Default-Start: 2 3 4 5
# Default-Stop: 0 1 6
# Short-Description: {name}
### END INIT INFO
pid=/run/{name}.pid
case $1 in
    start) setsid sleep infinity </dev/null >/dev/null 2>&1 & echo $! >$pid ;;
    stop) [ ! -f $pid ] || kill "$(cat $pid)"; rm -f $pid ;;
    restart | force-reload | condrestart) "$0" stop; "$0" start ;;
    status) [ -f $pid ] && kill -0 "$(cat $pid)" ;;
esac
"""


def write_files(directory: Path, files: Mapping[str, tuple[bytes, int]]) -> None:
    """Creates DIRECTORY and writes {path: (content, mode)} below it."""
    directory.mkdir()
    directory.chmod(0o755)
    made = Layer(str(directory))
    for path, (data, mode) in files.items():
        made.write(path, data, mode)


def _write(directory: Path, system: System) -> None:
    files = _collect_files(system)
    made = Layer(str(directory))
    for path in (*OPAQUE, *(path for path in system.opaque if path not in OPAQUE)):
        made.opaque(path)
    made.copy(system.moved, rootfs.root())
    own = load_units(system)
    for path in (
        *HIDDEN,
        *system.absent,
        *(f"/usr/lib/systemd/system/{unit}.service" for unit in FOREIGN if unit not in own),
    ):
        if path not in files and path not in system.links:
            made.hide(path)
    for path, (data, mode) in files.items():
        made.write(path, data, mode)
    made.link("/usr/bin/sh", system.sh)
    for path, target in system.links.items():
        made.link(path, target)
    for path, text in build_mock_data(system, get_mock_settings(system)).items():
        made.write(f"/var/lib/standin/{path}", text)
    made.mkdir("/var/lib/standin/fail")
    write_units(made, own, files, script=render_sysv_script, levels="/etc")


def _collect_files(system: System) -> dict[str, tuple[bytes, int]]:
    """Returns {path: (content, mode)} of the system's sandbox files, overlaid with the lab's mocks."""
    fake = {"/" + str(path.relative_to(MOCKS / "corosync")) for path in (MOCKS / "corosync").rglob("*")}
    found = {
        path: file
        for path, file in system.files.items()
        if path not in REAL and path not in fake and not path.endswith(".pyc")
    }
    for name in system.mocks:
        top = HERE / "mocks" / name
        for path in sorted(p for p in top.rglob("*") if p.is_file() and "__pycache__" not in p.parts):
            mode = 0o755 if os.access(path, os.X_OK) else 0o644
            found["/" + str(path.relative_to(top))] = (path.read_bytes(), mode)
    found["/usr/lib/tmpfiles.d/standin.conf"] = (b"".join(b"d /run/standin%b 0755\n" % d for d in DIRECTORIES), 0o644)
    return found | compile_modules(found)


DIRECTORIES = (b"", b"/log", b"/pids")
