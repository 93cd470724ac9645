"""Decides the risk of an edit for each step that it changes.

An edit is one changed key or table of a description; `now` is its new value. The risk comes from the first of these
sources that gives an answer:

1. The function `assess_risk` of the table that owns the key. It returns None to leave the decision to the next source.
2. The rules in this package, for `format`, [cluster], [[node]] and [time].
3. The key itself: Proxmox VE cannot change it, it was deleted, or its declaration has a `risk`.
4. The step's metadata file. The steps in `edit.steps` already have this risk.
"""

from pvegen.comparison.deleted_keys import is_replaced, judge_deleted_key
from pvegen.comparison.rules import cluster, nodes, old_format, time_servers
from pvegen.describe.derivation.views import derive_cluster_settings
from pvegen.pve.immutable import is_immutable_setting
from pvegen.script.risks import Risk
from pvegen.tables import TABLES
from pvegen.tables.declaration import load_declaration
from pvegen.tables.edit import ChangedStep, Edit
from pvegen.tables.fates import Fate
from pvegen.tables.keys import owns_path

_CORE_RULES = {
    "cluster": cluster.assess,
    "format": old_format.assess,
    "node": nodes.assess,
    "time": time_servers.assess,
}
_HOST_NAME_KEYS = (("cluster", "domain"), ("network", "extra_hosts"))


def assess_edit(edit: Edit) -> list[ChangedStep]:
    """Returns the steps that an edit changes, with their risks."""
    rules = [load_declaration(table).assess_risk for table in TABLES if owns_path(table, edit.path)]
    rules.append(_CORE_RULES.get(str(edit.path[0])))
    for rule in filter(None, rules):
        if (steps := rule(edit)) is not None:
            return steps
    return _assess_by_declaration(edit)


def _assess_by_declaration(edit: Edit) -> list[ChangedStep]:
    if edit.kind != "changed":
        return edit.steps
    if edit.path in _HOST_NAME_KEYS:
        return edit.set_risk(Risk.NAME_LOOKUPS, lambda step: step.step == "names")
    if is_immutable_setting(edit.old.description, edit.path):
        return edit.set_risk(Risk.IMMUTABLE, lambda step: step.risk in (Risk.CLUSTER_WIDE, Risk.AFFECTS_GUESTS))

    key = edit.list_keys()[0]
    if edit.now == key.default and not edit.is_unset:
        steps = _assess_deleted_key(edit)
        if steps is not None:
            return steps
    if key.risk:
        return edit.set_risk(key.risk, lambda step: step.risk != Risk.HARMLESS)
    return edit.steps


def _assess_deleted_key(edit: Edit) -> list[ChangedStep] | None:
    """Returns the steps with the risk of deleting the key, or None if the key's default simply applies.

    The fate says what happens to the setting: it keeps its value, it is reset, or a backup job is widened to all
    guests.
    """
    old, new = edit.old.description, edit.new.description
    deleted = judge_deleted_key(old, edit.path, derive_cluster_settings(new))
    if deleted is None:
        return None
    if deleted.fate == Fate.KEEPS_VALUE:
        return edit.set_risk(Risk.LEFT_UNCHANGED)
    if deleted.fate == Fate.RESET:
        return edit.set_risk(Risk.CLUSTER_WIDE, lambda step: step.risk == Risk.LEFT_UNCHANGED)
    risk = (
        Risk.WIDENS_BACKUP
        if deleted.fate == Fate.WIDENED and not is_replaced(old, edit.path, new)
        else Risk.CLUSTER_WIDE
    )
    return edit.set_risk(risk, lambda step: step.risk != Risk.HARMLESS)
