"""The spellings of a key. A description may write `-` for any `_`; pvegen itself always writes `_`.

A key's declared name, which may have hyphens, is used only in code and in JSON output.
"""

import re


def spell_key(name: str) -> str:
    """Return the spelling of a key that the documentation, messages and generated descriptions use."""
    return name.replace("-", "_")


def spell_last_key(path: str) -> str:
    """Return a formatted key path, such as "notifications.smtp[1].from-address", with that spelling of its last key."""
    return re.sub(r"[\w-]+$", lambda key: spell_key(key[0]), path)
