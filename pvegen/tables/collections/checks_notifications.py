"""Checks that notification matchers are valid and can match, and that backup jobs notify as described."""

import re
from typing import Any

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.model.spelling import spell_key
from pvegen.document.source import Path
from pvegen.document.toml import format_toml_value
from pvegen.pve.collections import list_described_objects
from pvegen.tables.collections.checks_notification_limits import check_notification_limits

# Severity and FieldMatcher in proxmox-notify.
_SEVERITIES = ("info", "notice", "warning", "error", "unknown")
# A condition of `match-field`, such as "exact:type=vzdump,replication".
_FIELD = re.compile(r"(?P<method>exact|regex):(?P<field>[A-Za-z0-9_][A-Za-z0-9._-]*)=(?P<values>.*)")


def check_notifications(context: CheckContext) -> None:
    """Check each target and matcher, and the `mailto` of each backup job."""
    check_notification_limits(context)

    backup_matchers = []
    for number, matcher in enumerate(list_described_objects(context.description, "notifications.matcher")):
        _check_severities(context, ("notifications", "matcher", number, "match-severity"), matcher)
        _check_fields(context, ("notifications", "matcher", number, "match-field"), matcher)
        if not matcher.disable and _may_match_backups(matcher):
            backup_matchers.append(matcher.name)

    # send_notification in PVE::VZDump uses either mailto or the matchers.
    for number, job in enumerate(context.description.backup):
        path: Path = ("backup", number, "mailto")
        if not job.mailto or not context.is_valid(path, ("backup", number, "notification_mode")):
            continue
        if job.notification_mode in ("notification-system", "none"):
            context.report("mailto_ignored", path, underline="key", id=job.id, mode=job.notification_mode)
        elif job.notification_mode != "legacy-sendmail" and backup_matchers:
            context.report("mailto_bypasses_matchers", path, underline="key", id=job.id, matchers=backup_matchers)


def _split_values(text: str) -> list[str]:
    return [value.strip() for value in text.split(",")]


def _list_exact_values(matcher: Any) -> dict[str, list[list[str]]]:
    """Return the values of each `exact:` condition, by field."""
    values: dict[str, list[list[str]]] = {}
    for condition in getattr(matcher, "match-field") or ():
        match = _FIELD.fullmatch(condition)
        if match and match["method"] == "exact":
            values.setdefault(match["field"], []).append(_split_values(match["values"]))
    return values


def _may_match_backups(matcher: Any) -> bool:
    if matcher.mode == "any" or getattr(matcher, "invert-match"):
        return True
    type_conditions = _list_exact_values(matcher).get("type", ())
    return all("vzdump" in types for types in type_conditions)


def _check_severities(context: CheckContext, path: Path, matcher: Any) -> None:
    if not context.is_valid(path):
        return
    conditions = [_split_values(condition) for condition in getattr(matcher, "match-severity") or ()]
    for number, severities in enumerate(conditions):
        if unknown := [severity for severity in severities if severity not in _SEVERITIES]:
            context.report("unknown_notification_severity", (*path, number), value=unknown[0], known=_SEVERITIES)
            return
    _check_conditions_can_hold(context, path, matcher, "", conditions)


def _check_fields(context: CheckContext, path: Path, matcher: Any) -> None:
    if not context.is_valid(path):
        return
    for number, condition in enumerate(getattr(matcher, "match-field") or ()):
        if not _FIELD.fullmatch(condition):
            context.report("invalid_notification_field_condition", (*path, number), value=condition)
    for field, conditions in _list_exact_values(matcher).items():
        _check_conditions_can_hold(context, path, matcher, f"exact:{field}=", conditions)


def _check_conditions_can_hold(
    context: CheckContext, path: Path, matcher: Any, prefix: str, conditions: list[list[str]]
) -> None:
    """Report conditions that must all hold, if no value satisfies them all (check_matches in proxmox-notify).

    Each condition lists the values that satisfy it. The error suggests one condition: `prefix` and all values.
    """
    if matcher.disable or getattr(matcher, "invert-match"):  # no alert is lost
        return
    must_all_hold = matcher.mode != "any" and context.is_valid((*path[:-1], "mode"))
    if must_all_hold and conditions and not set(conditions[0]).intersection(*conditions):
        joined = ",".join(dict.fromkeys(value for values in conditions for value in values))
        context.report(
            "contradictory_matcher_conditions",
            path,
            key=spell_key(str(path[-1])),
            right=format_toml_value(prefix + joined),
        )
