"""Lists the values of an added entry, so that a reviewer sees, for example, that a new account gets sudo."""

from typing import Any

from pvegen.comparison.key_changes import KeyChange
from pvegen.comparison.text_changes import is_text
from pvegen.comparison.variants import list_leaf_keys
from pvegen.describe.model.spelling import spell_key
from pvegen.document.toml import to_plain_value
from pvegen.support.ssh_keys import abbreviate_public_key


def list_added_values(change: KeyChange) -> dict[str, Any]:
    """Returns the stated keys of an added entry with plain values, apart from its name and the texts of a diff."""
    if change.table is None:
        return {}
    values = {}
    for path, key, value in list_leaf_keys(change.table):
        if value == key.default or is_text(value, path[-1]) or path == (change.table.ID_KEY,):
            continue
        name = ".".join(spell_key(part) if isinstance(part, str) else str(part + 1) for part in path)
        values[name] = _abbreviate_keys(to_plain_value(value))
    return values


def _abbreviate_keys(value: Any) -> Any:
    if isinstance(value, list):
        return [_abbreviate_keys(item) for item in value]
    return abbreviate_public_key(value) if isinstance(value, str) else value
