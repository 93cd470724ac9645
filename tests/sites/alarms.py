"""Finds the failures, manual tasks, warnings and notes in a run's output that nothing at the site explains."""

from __future__ import annotations

import re
from collections.abc import Sequence

from .obstacles import Obstacle, has_message
from .spec import SiteSpec

TRUE_REMARKS = {
    "time.none": ("health.time_undescribed",),
    "time.node": ("time.own_clock",),
    "packages.(?!none).*": ("packages.dropped", "packages.dropped_backports", "packages.skipped"),
    "mirror.snapshot": ("packages.omitted",),
    "packages.proxy": ("thing.others",),
    "nodes.[23]": ("join.storage_kept",),
    # The first node cannot log in to the others, and the workstation's key is undescribed.
    "access.console nodes.[23]": ("create.unknown", "join.keys_left_out"),
    # The sandbox has no journal that names the key of a login.
    "access.ssh nodes.[23]": ("join.keys_kept",),
    "join.api": ("join.links_untested",),
    "target.alt-p8.*": ("join.links_untested",),
}
"""{patterns of conditions: the keys of the messages that are true on such a site, and need no action}"""


def find_false_alarms(output: str, spec: SiteSpec, present: Sequence[Obstacle]) -> list[str]:
    """Returns the text of each such alarm. Every alarm is false, unless its message is known to be true on this site."""
    keys = [key for obstacle in present for key in (*obstacle.causes, *obstacle.effects)]
    keys += [key for conditions, remarks in TRUE_REMARKS.items() if spec.has(*conditions.split()) for key in remarks]
    return [alarm for alarm in _list_alarms(output, spec) if not any(has_message(alarm, key) for key in keys)]


def _list_alarms(output: str, spec: SiteSpec) -> list[str]:
    """A console prints an alarm as "WORD STEP TEXT" in columns, and the workstation as "NODES: STEP: TEXT"."""
    console = r"  (?:FAILED|TO DO|also)  +\S+ +"
    workstation = rf"\b(?:{'|'.join(spec.addresses)}): [a-z-]+: "
    findings = re.sub(r"(?m)^\w+ing \(\d+ s\): .*", "", output)  # without the workstation's progress lines
    return list(dict.fromkeys(re.findall(rf"(?:{console}|{workstation})(.+)", findings)))
