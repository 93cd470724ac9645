"""Finds the value of a key that means the same as a missing option in Proxmox VE's files.

For example, a job without the option `mode` in jobs.cfg behaves like a [[backup]] with `mode = "snapshot"`. A key
belongs to the description, and an option to Proxmox VE. pve/defaults.toml lists the defaults of the options.
"""

from typing import Any

from pvegen.describe.model.declarations import REQUIRED, Table
from pvegen.describe.model.kinds import Kind, ListOf
from pvegen.describe.model.spelling import spell_key
from pvegen.probe.sections import convert_to_toml_value
from pvegen.pve.defaults import load_defaults
from pvegen.pve.options import FILES, load_options
from pvegen.pve.removal import load_removal_kinds


def find_key_default(table: str, table_class: type[Table], key: str) -> Any:
    """Return the key's value that equals Proxmox VE's default, or None if no such value is known."""
    # The name may come from data that a later version of pvegen has stored, so it can be unknown here.
    declared = table_class.KEYS.get(key)
    if declared is None or declared.default not in (None, REQUIRED):
        return None
    if text := _list_file_defaults(table).get(spell_key(key)):
        return convert_to_toml_value(declared.kind, text)

    # An option of options.toml is known to be off or empty by default only if that file says so.
    option = load_options().get(table, {}).get(key)
    if key in table_class.OPTIONS and not (option and option.off_if_unset):
        return None
    if isinstance(declared.kind, ListOf):
        return None if declared.kind.at_least else []
    if isinstance(declared.kind, Kind) and "boolean" in declared.kind.base:
        return False
    return None


def _list_file_defaults(table: str) -> dict[str, str]:
    """Return the defaults of the file that stores a table, by key name.

    An option can have parts, as in `prune-backups: keep-last=0`. Such a part is listed under both key names that it may
    have: "keep_last" and "prune_backups_keep_last".
    """
    kind = load_removal_kinds().get(table)
    file = kind.file if kind else FILES.get(table, "")

    defaults = {}
    for option, default in load_defaults().get(file, {}).items():
        if isinstance(default, str):
            defaults[option] = default
        else:
            defaults |= default
            defaults |= {f"{option}-{part}": text for part, text in default.items()}
    return {spell_key(name): text for name, text in defaults.items()}
