"""Lists the risky effects of a plan, such as removals and reboots, for the summary below its changes.

The node script labels each planned change with marks (engine/plans/marks.awk). A mark is "NAME" or "NAME SUBJECT", such
as "irreversible" or "removes /etc/motd". The mark "conditional" means that the change may turn out to be unnecessary. A
change of the kind "removal" deletes an object that the description lacks, and gets a line of its own.
"""

import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from pvegen.compat.node_output.unmarked_plans import list_marked_changes
from pvegen.node_output.plans import plan_message
from pvegen.node_output.plans.change_lines import format_removal, list_commands, list_values
from pvegen.node_output.plans.parser import Change, SavedPlan

CATEGORIES = ("irreversible", "removes", "interrupts", "reboot", "access", "warning")
"""In the order of the summary. Each has a message effect_NAME."""
# A diff line that removes an SSH key, such as "-ssh-ed25519 AAAA... anna@laptop".
_REMOVED_KEY = re.compile(r"^-\w\S* \S+ (?P<comment>.+)", re.MULTILINE)


class Effect(NamedTuple):
    """One item of the summary below a plan."""

    category: str
    text: str
    is_conditional: bool = False


def list_effects(plan: SavedPlan) -> list[Effect]:
    """Return the effects of a plan that need a decision. `list_removal_lines` has the removals themselves."""
    return [
        Effect(category, text, "conditional" in change.marks)
        for change in list_marked_changes(plan)
        for category, text in _find_effects(change)
    ]


def count_irreversible_removals(plans: Iterable[SavedPlan]) -> int:
    """Return the number of objects that the plans remove for good."""
    return len({change.object for plan in plans for change in _list_removals(plan, "irreversible")})


def list_removal_lines(plan: SavedPlan, category: str) -> list[str]:
    """Return a line for each removal of the category "irreversible" or "removes".

    The order and the explanations come from `plan.removal_effects`, whose lines are "NAME: EFFECT" or only "NAME".
    """
    effects = {}
    for line in plan.removal_effects:
        name, _, description = line.partition(": ")
        effects[name] = description
    positions = {name: position for position, name in enumerate(effects)}
    removals = sorted(_list_removals(plan, category), key=lambda change: positions.get(change.object, -1))

    lines = []
    for change in removals:
        text = format_removal(_add_key_comment(change.object, change))
        if "conditional" in change.marks:
            text = plan_message("effect_conditional", text=text)
        effect = effects.get(change.object)
        lines.append(f"{text}: {effect}" if effect else text)
    return lines


def _list_removals(plan: SavedPlan, category: str) -> list[Change]:
    if category not in ("irreversible", "removes"):
        return []

    removals = [change for change in list_marked_changes(plan) if change.kind == "removal"]
    if category == "irreversible":
        return [change for change in removals if "irreversible" in change.marks]
    return [change for change in removals if "irreversible" not in change.marks]


def _find_effects(change: Change) -> Iterator[tuple[str, str]]:
    """Yield the category and the text of each effect."""
    if change.kind == "command":
        for text in list_values(change, "grants"):
            yield "warning", plan_message("detail_grants", text=text)
    elif "grants-access" in change.marks:
        yield "warning", plan_message("grants_access", name=change.object)

    for subject in change.list_mark_subjects("interrupts"):
        yield "interrupts", subject or _describe_interruption(change)
    for subject in change.list_mark_subjects("needs-reboot"):
        yield "reboot", subject or plan_message("network_reboot")

    if change.kind == "removal":
        return
    # As on the console, only the most serious of these three is shown.
    if "irreversible" in change.marks:
        commands = list_commands(change)
        yield "irreversible", commands[0].text if commands else change.object
    elif removed := change.list_mark_subjects("removes"):
        for name in removed:
            yield "removes", _add_key_comment(name, change)
    elif "changes-access" in change.marks:
        yield "access", _name_subject(change)


def _name_subject(change: Change) -> str:
    """Return what a change concerns, such as "account/anna". A command's object is only its program."""
    subject, separator, _action = change.title.partition(": ")
    return subject if separator else change.object


def _describe_interruption(change: Change) -> str:
    """Return the text for a mark without a subject, which a stopped guest and a network change have."""
    if "stops-guest" in change.marks:
        return plan_message("stops_guest", guest=change.object.rpartition("/")[2])
    if others := list_values(change, "down"):
        return plan_message("network_interrupted_others", names=", ".join(others))
    return plan_message("network_interrupted")


def _add_key_comment(name: str, change: Change) -> str:
    """If the name is that of an SSH key, add the comment from its removed line "TYPE KEY COMMENT"."""
    key_line = _REMOVED_KEY.search("\n".join(change.details))
    return f"{name} ({key_line['comment']})" if key_line and "SHA256:" in name else name
