"""The mocks of Ceph's programs, for a sandbox or for a test on the machine itself."""

from __future__ import annotations

import functools
import json
import os
import py_compile
import subprocess
import sys
from pathlib import Path
from typing import Any

from sandbox.machine import Machine, Result
from sandbox.once import create_shared_folder
from sandbox.systems import MOCKS

from .disks_support import install_block_programs

CEPH_MOCK = MOCKS / "pve/usr/lib/standin/pve/cephmon.py"
INTERRUPT = "/var/lib/standin/interrupt-osd-create"
_PROGRAM = "#!/usr/bin/python3 -ISB\nimport sys\nsys.path.insert(0, '/usr/lib/standin')\nfrom pve import {imports}\nsys.exit({call})\n"
_DISK_PROGRAMS = ("sbin/ceph-volume", "bin/ceph-bluestore-tool")


def install_ceph(box: Machine, *disks: str) -> None:
    """Installs the mocks of Ceph's programs on a node, and gives it these empty disks."""
    box.put("/usr/bin/ceph", _PROGRAM.format(imports="cephmon", call="cephmon.main(sys.argv[1:])"), 0o755)
    for program in ("ceph-mon", "ceph-mds", "mount.ceph"):
        box.put(f"/usr/bin/{program}", "#!/bin/sh\n", 0o755)
    for path in _DISK_PROGRAMS:
        name = Path(path).name
        call = f"command.run({name!r}, cephdisks.{name.replace('-', '_')})"
        box.put(f"/usr/{path}", _PROGRAM.format(imports="cephdisks, command", call=call), 0o755)
    install_block_programs(box)
    for disk in disks:
        box.run(f"mkdir -p /dev/disk/by-id; mknod {disk} b 60 0").check()
        write_disk(box, disk, {})


def read_disk(box: Machine, disk: str) -> dict[str, Any]:
    """Returns what is on a mock disk; see the mock `blockdevices`."""
    return dict(json.loads(box.read(f"/var/lib/standin/disks/{Path(disk).name}")))


def write_disk(box: Machine, disk: str, content: dict[str, Any]) -> None:
    box.put(f"/var/lib/standin/disks/{Path(disk).name}", json.dumps(content))


@functools.cache
def compile_ceph_mock() -> Path:
    """Returns the mock's bytecode, which starts faster than its source."""
    compiled = create_shared_folder() / "cephmon.pyc"
    py_compile.compile(str(CEPH_MOCK), str(compiled), doraise=True)
    return compiled


class MockCeph:
    """The mock of `ceph` outside a sandbox: `program` runs it. It starts healthy.

    pve1, pve2 and pve3 each have a monitor and one OSD, pve1 has the manager, and the pool `guests` has three copies.
    """

    def __init__(self, program: Path) -> None:
        self.program, self.conf = program, program.with_name("ceph.conf")
        state = program.with_name("ceph.json")
        program.write_text(f'#!/bin/sh\nCEPH_MOCK={state} exec {sys.executable} -IS {compile_ceph_mock()} "$@"\n')
        program.chmod(0o755)
        self.conf.touch()
        hosts = ["pve1", "pve2", "pve3"]
        osds = [
            {"id": number, "uuid": f"uuid-{number}", "host": host, "up": True, "in": True}
            for number, host in enumerate(hosts)
        ]
        daemons = {"mons": dict.fromkeys(hosts, True), "mgrs": {"pve1": True}, "osds": osds, "hosts": hosts}
        state.write_text(json.dumps(daemons | {"pools": [], "flags": [], "nearfull": 0.85}))
        self.run("osd pool create guests 32").check()
        self.run("osd pool application enable guests rbd").check()

    def run(self, command: str, *, with_conf: bool = True) -> Result:
        words = [str(self.program), *(["-c", str(self.conf)] if with_conf else []), *command.split()]
        environment = {"PATH": os.defpath, "CEPH_CONF": str(self.conf.with_name("absent"))}
        done = subprocess.run(words, capture_output=True, text=True, check=False, env=environment)
        return Result(done.returncode, done.stdout, done.stderr)
