"""Runs the steps whose objects can wait, as for a guest, on a folder that stands for /etc/pve. No command of Proxmox VE runs."""

from __future__ import annotations

import functools
import re
import shlex
import subprocess
from pathlib import Path
from typing import NamedTuple

from helpers import pve_values, workstation
from helpers.awk_support import AWKS, get_awk_command

STEPS = ("access", "backup", "ha", "notifications", "replication")
# The node is a quorate member. A guest runs if the folder has the file "running".
ENVIRONMENT = """
line_break='
'
subtest='' log='' stage='' tap='' text='' quiet='' top=0 bad=0 changes=0 changes_left=0 others_changes=0 points=0
points_todo=0 points_bad=0 planned_changes='' change_marks='' new_membership='' plan_from='' take_back='' from='' only=''
overwrite='' run_output='' is_planning='' again=pve1.sh last_objects='' described_objects='' pve_version=9.2
is_member() { true; }
look_member() { member_nodes='pve1 pve2 pve3'; }
package_older() { false; }
expect_ha_services() { true; }
differs() { shift 7; echo "RUN $*$change_marks"; }
timeout() { [ ! -e offline ] && if [ -e running ]; then echo '{"status":"running"}'; else echo '{"status":"stopped"}'; fi; }
"""


class Result(NamedTuple):
    """The commands of a run with their marks, the IDs of its tasks and failures, and its whole output."""

    commands: list[str]
    tasks: list[str]
    output: str


@functools.cache
def render_script(tables: str, target: str = "pve-9") -> str:
    view = pve_values.load_view(workstation.describe_small_cluster(target=target) + tables)
    return workstation.render_scripts(view)[0].text


class Cluster:
    """The files of a cluster, and the store of its first node."""

    def __init__(self, folder: Path, target: str = "pve-9", awk: str = AWKS[0]) -> None:
        self.folder, self.pve, self.target, self.awk = folder, folder / "pve", target, awk
        self.pve.mkdir()
        (self.pve / "local").symlink_to("nodes/pve1")

    def write(self, name: str, text: str) -> None:
        (self.pve / name).parent.mkdir(parents=True, exist_ok=True)
        (self.pve / name).write_text(text, "utf-8")

    def create_vm(self, number: int, uuid: str = "a", node: str = "pve1") -> None:
        self.delete_guest(number)
        identity = f"smbios1: base64=1,uuid={uuid * 8}-{number}\n" if uuid else ""
        self.write(f"nodes/{node}/qemu-server/{number}.conf", identity)

    def delete_guest(self, number: int) -> None:
        for path in self.pve.glob(f"nodes/*/*/{number}.conf"):
            path.unlink()

    def run(self, tables: str, call: str = "check", variables: str = "") -> Result:
        """Run the steps of a description with these tables. `variables` stands for the options of the script."""
        script = render_script(tables, self.target)
        shared = script.partition("\nset -u\n")[2].rpartition('main "$@"')[0].replace("/etc/pve", str(self.pve))
        steps = "".join(
            f"step={name}; if comes_to {name}; then step_{name}; fi\n" for name in STEPS if f"step_{name}()" in script
        )
        begin, end = ("true", "true")
        if call == "apply":
            begin, end = "${reference_keeper:-true}", "forget_deleted_references"
        commands = f"""
            export LC_ALL=C\n{shared}{ENVIRONMENT}
            awk() {{ command {shlex.join(get_awk_command(self.awk))} "$@"; }}
            state_dir={self.folder} digest=new call={call} {variables}
            set -u
            phase=need\n{steps}{begin}
            phase=want\n{steps}{end}"""
        done = subprocess.run(["sh"], input=commands, cwd=self.folder, capture_output=True, text=True, check=False)
        assert done.stderr == ""
        if call == "apply":
            (self.folder / "newest.sh").write_text(script, "utf-8")
        return Result(
            re.findall(r"(?m)^RUN (.*)", done.stdout), re.findall(r"# id: ([\w.]+)", done.stdout), done.stdout
        )

    def adopt(self, tables: str) -> None:
        """Apply a description that the files already match."""
        result = self.run(tables, "apply")
        assert (result.commands, result.tasks) == ([], []), result.output
