"""Names the firewall changes of `pvegen pull` that may let in more connections, each with its value.

`old` and `new` have the description's firewall tables before and after the pull, by names such as
"firewall/alias/office". `Entry.values` has the TOML keys of one table.
"""

import json
import re
from collections.abc import Iterator, Mapping
from functools import partial
from typing import Any

from pvegen.messages.catalogue import format_message
from pvegen.tables.pull_rules import Entry, Values

RULES = ("firewall.rule", "firewall.group.rule", "node.firewall.rule")

_format = partial(format_message, "pull")
_BLOCKING = ("DROP", "REJECT")
_NEUTRAL_KEYS = re.compile("name|comment|unset|log_.*|.*_log_level|nf_conntrack_(max|tcp_.*)")
# The values with which an option lets in the least. Any change of another option is named.
_STRICT_VALUES: dict[str, tuple[Any, ...]] = {
    **dict.fromkeys(("policy_in", "policy_out", "policy_forward"), _BLOCKING),
    **dict.fromkeys(("enable", "ebtables", "nosmurfs", "tcpflags", "protection_synflood"), (True,)),
    **dict.fromkeys(("ndp", "nf_conntrack_allow_invalid"), (False,)),
}


def list_new_access(old: Mapping[str, Entry], new: Mapping[str, Entry]) -> Iterator[str]:
    """Yield a line for each difference between two firewalls, unless it is known to allow no further connection."""
    for name, entry in {**old, **new}.items():
        before = old[name].values if name in old else {}
        after = new[name].values if name in new else {}
        if entry.table in RULES:
            yield from _list_rule_change(entry, before, after)
            continue
        for key in after.get("unset", ()):
            if key not in (*before, *before.get("unset", ())) and not _NEUTRAL_KEYS.fullmatch(key):
                yield from _list_option_changes(entry, key, None, None)
        for key in before | after:
            if before.get(key) != after.get(key) and not _NEUTRAL_KEYS.fullmatch(key):
                yield from _list_option_changes(entry, key, before.get(key), after.get(key))

    old_order = [name for name, entry in old.items() if entry.table in RULES and name in new]
    new_order = [name for name, entry in new.items() if entry.table in RULES and name in old]
    if old_order != new_order:
        yield _format("firewall_reordered")


def _list_rule_change(entry: Entry, before: Values, after: Values) -> Iterator[str]:
    """Yield a line if an accepting rule takes effect, or a blocking one ends. A security group counts as both.

    The name of a rule is its whole line, so a changed rule appears as a deleted and an added one.
    """
    was_active = bool(before) and before.get("enable", True)
    is_active = bool(after) and after.get("enable", True)
    if is_active and not was_active and entry.values["action"] not in _BLOCKING:
        yield _format("firewall_added", name=entry.name)
    elif was_active and not is_active and entry.values["action"] != "ACCEPT":
        yield _format("firewall_deleted", name=entry.name)


def _list_option_changes(entry: Entry, key: str, old: Any, new: Any) -> Iterator[str]:
    if isinstance(old, list) or isinstance(new, list):
        old_items, new_items = set(old or ()), set(new or ())
        if added := sorted(new_items - old_items):
            yield _format("access_items", name=entry.name, key=key, items=", ".join(added))
        # An IP set can be in a rule that blocks.
        if entry.table == "firewall.ipset" and (removed := sorted(old_items - new_items)):
            yield _format("firewall_items_removed", name=entry.name, key=key, items=", ".join(removed))
        return

    if key in _STRICT_VALUES:
        is_strict = new in _STRICT_VALUES[key]
        was_loose = old is not None and old not in _STRICT_VALUES[key]
        if is_strict or was_loose:
            return

    if new is None:
        yield _format("firewall_unset", name=entry.name, key=key, value=json.dumps(old))
    else:
        yield _format("firewall_set", name=entry.name, key=key, value=json.dumps(new))
