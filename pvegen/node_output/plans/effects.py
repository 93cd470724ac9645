"""Finds the planned changes that need a decision: they are irreversible, remove, interrupt or need a reboot."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

from pvegen.node_output.plans import plan_message
from pvegen.node_output.plans.change_lines import is_file_removal, list_commands, list_values
from pvegen.node_output.plans.diffs import parse_diff
from pvegen.node_output.plans.parser import Change, SavedPlan

CATEGORIES = ("irreversible", "removes", "interrupts", "reboot", "warning")
"""In the order of the summary. Each has a message effect_NAME."""
_COMMAND_PATTERNS = {
    "removes": re.compile(r"(rm|rmdir|gpasswd -d|usermod -e 1) .*"),
    # The reload of sshd or pveproxy keeps their connections. Another unit may have no reload, and is then restarted.
    "interrupts": re.compile(
        r"systemctl (stop|restart|try-restart|reload-or-(try-)?restart(?! (sshd?|pveproxy)$)) .*"
        r"|pvesh set (/cluster/sdn|/nodes/[^/ ]+/network)|ifreload .*"
    ),
    "reboot": re.compile(r"update-grub|(proxmox-boot|pve-efiboot)-tool refresh|update-initramfs .*|make_all_initrds"),
}
_REMOVED_KEY = re.compile(r"^-\w\S* \S+ (?P<comment>.+)", re.MULTILINE)


class Effect(NamedTuple):
    """One item of the summary below a plan."""

    category: str
    text: str
    is_conditional: bool = False


def list_effects(change: Change) -> list[Effect]:
    """Return the effects of a change that need a decision. `list_removal_lines` has the removals themselves."""
    return [Effect(category, text, "conditional" in change.marks) for category, text in _find_effects(change)]


def list_removal_lines(plan: SavedPlan) -> list[str]:
    """Return a line for each removal, with the order and the effects that the plan's heading has, if any."""
    effects = dict(line.partition(": ")[::2] for line in plan.removal_effects)
    positions = {name: position for position, name in enumerate(effects)}
    lines = []
    for change in sorted(plan.removals, key=lambda change: positions.get(change.object, -1)):
        text = plan_message("remove", name=_add_key_comment(change.object, change))
        if "conditional" in change.marks:
            text = plan_message("effect_conditional", text=text)
        effect = effects.get(change.object)
        lines.append(f"{text}: {effect}" if effect else text)
    return lines


def _find_effects(change: Change) -> Iterator[tuple[str, str]]:
    commands = [line.text for line in list_commands(change)]
    if change.kind == "command":
        yield from (("warning", plan_message("detail_grants", text=text)) for text in list_values(change, "grants"))
    elif "grants-access" in change.marks:
        yield "warning", plan_message("grants_access", name=change.object)
    if "stops-guest" in change.marks:
        yield "interrupts", plan_message("stops_guest", guest=change.object.rpartition("/")[2])
    if change.kind == "removal":
        return
    if change.kind == "network":
        yield _describe_network_change(change)
        return
    if "irreversible" in change.marks:
        yield "irreversible", commands.pop(0) if commands else change.object
    yield from (("removes", name) for name in _list_removed(change))
    for command in commands:
        yield from ((category, command) for category, known in _COMMAND_PATTERNS.items() if known.fullmatch(command))


def _describe_network_change(change: Change) -> tuple[str, str]:
    if "activate reboot" in change.details:
        return "reboot", plan_message("network_reboot")
    if others := list_values(change, "down"):
        return "interrupts", plan_message("network_interrupted_others", names=", ".join(others))
    return "interrupts", plan_message("network_interrupted")


def _list_removed(change: Change) -> list[str]:
    """Return the files, packages, SSH keys and accounts that a change removes."""
    diff, _ = parse_diff(change)
    if is_file_removal(change):
        return [change.object]
    if (change.kind, change.object) == ("command", "apt-get"):
        # An upgrade has a line with each sign.
        signs = {line.text.partition(" ")[0]: line.sign for line in diff}
        return [plan_message("package", name=name) for name, sign in signs.items() if sign == "-"]
    is_key_removal = "authorized_keys" in change.object and {line.sign for line in diff} == {"-"}
    if is_key_removal or (change.kind == "command" and change.object in ("close_account", "retire_bundle_signer")):
        return [_add_key_comment(change.title.partition(": ")[0] or change.object, change)]
    return []


def _add_key_comment(name: str, change: Change) -> str:
    """If the name is that of an SSH key, add the comment from its removed line "TYPE KEY COMMENT"."""
    found = _REMOVED_KEY.search("\n".join(change.details))
    return f"{name} ({found['comment']})" if found and "SHA256:" in name else name
