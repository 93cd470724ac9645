"""Guesses the marks that the plans of pvegen 0.10 and earlier lack. New rules belong in engine/plans/marks.awk.

A plan lists the changes that a node script would make. A mark is a label that warns of a change's effect, as "NAME"
or "NAME SUBJECT": for example "interrupts", or "removes /etc/motd".
"""

import re

from pvegen.node_output.plans import plan_message
from pvegen.node_output.plans.change_lines import is_file_removal, list_commands
from pvegen.node_output.plans.diffs import parse_diff
from pvegen.node_output.plans.parser import Change, SavedPlan

_UNMARKED_VERSION = re.compile(r"0\.(\d|10)\.|$")  # also a plan without a version
# The commands that get each mark. "systemctl restart cron" interrupts, but a reload of sshd or pveproxy does not.
_COMMAND_PATTERNS = {
    "removes": re.compile(r"(rm|rmdir|gpasswd -d|usermod -e 1) .*"),
    "interrupts": re.compile(
        r"systemctl (stop|restart|try-restart|reload-or-(try-)?restart(?! (sshd?|pveproxy)$)) .*"
        r"|pvesh set (/cluster/sdn|/nodes/[^/ ]+/network)|ifreload .*"
    ),
    "needs-reboot": re.compile(
        r"update-grub|(proxmox-boot|pve-efiboot)-tool refresh|update-initramfs .*|make_all_initrds"
    ),
}


def list_marked_changes(plan: SavedPlan) -> list[Change]:
    """Return the plan's changes. Those of an earlier release get guessed marks."""
    if not _UNMARKED_VERSION.match(plan.pvegen):
        return list(plan.changes)
    return [change._replace(marks=(*change.marks, *_guess_marks(change))) for change in plan.changes]


def _guess_marks(change: Change) -> list[str]:
    marks = ["interrupts"] if "stops-guest" in change.marks else []
    if change.kind == "removal":
        return [*marks, "removes", "irreversible"]
    if change.kind == "network":
        return ["needs-reboot" if "activate reboot" in change.details else "interrupts"]

    marks += [f"removes {name}" for name in _list_removed(change)]
    for command in list_commands(change):
        for mark, pattern in _COMMAND_PATTERNS.items():
            if pattern.fullmatch(command.text):
                marks.append(f"{mark} {command.text}")
    return marks


def _list_removed(change: Change) -> list[str]:
    """Return the files, packages, SSH keys and accounts that a change removes."""
    diff, _ = parse_diff(change)
    if is_file_removal(change):
        return [change.object]
    if (change.kind, change.object) == ("command", "apt-get"):
        # An upgraded package has a "-" line and then a "+" line, so only the last sign counts.
        signs = {line.text.partition(" ")[0]: line.sign for line in diff}
        return [plan_message("package", name=name) for name, sign in signs.items() if sign == "-"]

    is_key_removal = "authorized_keys" in change.object and {line.sign for line in diff} == {"-"}
    if is_key_removal or (change.kind == "command" and change.object in ("close_account", "retire_bundle_signer")):
        return [change.title.partition(": ")[0] or change.object]
    return []
