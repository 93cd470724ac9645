"""Tables of cases for the steps "disks" and "ceph". A case is shell code that changes a healthy node, and its events.

An event is a state-changing command, the key of a failure or manual task, "planned" for a change in `check`,
"warning", "note", or "exit STATUS" for a run that has ended early.
"""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from helpers.shell_runner import ShellResult, ShellRunner

DISK, OTHER_DISK = "/dev/disk/a", "/dev/disk/b"
STOPPED = "exit 1"

# Programs are functions that print variables. One fails if its command line matches the pattern $failing.
# A state-changing one runs the code in $effect.
NODE = r"""
failing='' effect='' signature='' devices='' disk_type='disk 0' label='' volume_host=pve1 logical_volumes=''
unused_group='' guests='' claimed='' members='pve1 pve2 pve3' active=true enabled=true maker=pve1 makes=yes

responds() { case $* in $failing) return 1 ;; esac; }
take_effect() { responds "$@" && eval "$effect"; }
print_lines() { [ -z "$1" ] || printf '%s\n' "$1"; }

lsblk() {
    responds lsblk "$@" || return
    for last_argument in "$@"; do :; done
    case $* in
        *SIZE*) echo 107374182400 ;;
        *TYPE,RO*) echo "$disk_type" ;;
        *MOUNTPOINT*) echo a disk; print_lines "$devices" ;;
        *FSTYPE* | *PARTLABEL*) echo "$label" ;;
        *KNAME*) echo "$last_argument" ;;
    esac
}
wipefs() { responds wipefs "$@" && print_lines "${signature:+0x0,,,$signature}"; }
dd() { responds dd "$@" && command dd "$@"; }
pvs() { case $* in *lv_count*) print_lines "$unused_group" ;; *lv_name*) print_lines "$logical_volumes" ;; esac; }
zdb() { echo ashift: 12; }
systemctl() {
    case $1 in
        is-active) "$active" ;;
        is-enabled) "$enabled" ;;
        enable | start) take_effect systemctl "$@" ;;
    esac
}

list_guest_disks() { responds list_guest_disks && print_lines "$guests"; }
is_disk_claimed() { [ "$1" = "$claimed" ]; }
will_have_program() { responds "$1"; }
look_member() { member_nodes=$members member_cluster=${members:+small}; }
value_of() { eval "value=\${stored_$2:-}"; [ -n "$value" ]; }
in_utf8() { "$@"; }
begin_guard() { :; }

log_command() { shift; logged_command=$*; echo "event: ${logged_command#in_utf8 }"; }
record_change() { echo "event: planned"; }
note_warning() { echo "event: warning"; }
leave_to_people() { task_id=$2; shift 6; "$@" || note "id: $task_id"; }
"""


class StorageNode(ShellRunner):
    """A node with quorum and two empty disks. Regular files stand for block devices, and /proc/mounts has the mounts."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        for disk in (DISK, OTHER_DISK):
            with self.write(disk).open("wb") as file:
                file.truncate(1 << 20)
        for path in ("/proc/mounts", "/proc/cmdline", "/var/lib/pve-cluster/config.db"):
            self.write(path)
        self.get_path("/etc/pve/local").symlink_to("nodes/pve1")
        self.record("dd")
        for program in ("udevadm", "ceph-volume", "ceph-bluestore-tool"):
            self.mock(program, f'[ "${{failing:-}}" != {program} ] && echo \'"ready"\'')

    def run_case(self, *parts: str) -> ShellResult:
        return self.run("\n".join((NODE, "export failing", *parts, "exit 0")))

    def list_events(self, *parts: str) -> list[str]:
        """Runs these pieces of shell code, and returns their events."""
        result = self.run_case(*parts)
        found = re.findall(r"(?m)^event: (.*)|# id: ([\w.]+)|# also: ", result.stdout)
        events = [command or key or "note" for command, key in found]
        return [*events, f"exit {result.status}"] if result.status else events

    def _move_paths(self, text: str) -> str:
        return super()._move_paths(text.replace(' -b "', ' -f "').replace("/proc/self/mounts", "/proc/mounts"))


def for_each_case(cases: dict[str, tuple[str, list[str]]]) -> pytest.MarkDecorator:
    """Runs a test with the `change` and the `events` of each named case."""
    return pytest.mark.parametrize(("change", "events"), cases.values(), ids=list(cases))
