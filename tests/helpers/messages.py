"""Finds pvegen's messages in output by their keys, so that a test survives a rewording.

An unknown key or placeholder raises KeyError, also where the test asserts an absence. A placeholder without a value
matches any text within a line. The workstation rewrites the commands in a message, which is then not found.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import cache
from string import Formatter

from pvegen.messages.catalogue import load_catalogue
from pvegen.shell.snippets import Messages

_load_script_messages = cache(Messages)


def has_script_message(output: str, key: str, /, **values: object) -> bool:
    """Returns whether the output has a message of the catalogues in snippets/, such as "join.no_login"."""
    return _matches_template(output, _get_script_template(key), values)


def has_command_message(output: str, topic: str, key: str, /, **values: object) -> bool:
    """Returns whether the output has a message of the `pvegen` command, such as "run", "other_run"."""
    return _matches_template(output, load_catalogue("en").get_message_section(topic)[key], values)


def has_failure(tap: str, key: str, /) -> bool:
    """Returns whether a script's TAP output has a failure whose ID has this key, such as "net.carrier"."""
    _get_script_template(key)
    return key in re.findall(r"^ *# id: ([^|\s]+)", tap, re.MULTILINE)


def _get_script_template(key: str) -> str:
    return _load_script_messages()._texts[key]


def _matches_template(output: str, template: str, values: Mapping[str, object]) -> bool:
    pattern = ""
    unknown_names = set(values)
    for literal, name, _, _ in Formatter().parse(template.strip()):
        pattern += _make_text_pattern(literal)
        if name in values:
            pattern += _make_text_pattern(str(values[name]))
            unknown_names.discard(name)
        elif name and pattern:
            pattern += ".*?"
    if unknown_names:
        raise KeyError(min(unknown_names))
    # A value at the end must not match a longer one. The first letter may be capitalized for display.
    return re.search(rf"{pattern}(?!(?<=\w)\w)", output, re.IGNORECASE) is not None


def _make_text_pattern(text: str) -> str:
    """Returns a pattern that also matches the text when it is wrapped, or escaped for TAP or YAML."""
    pattern = ""
    for character in re.sub(r"\s+", " ", text):
        if character == " ":
            pattern += r"\s+"
        elif character in '"#\\':
            pattern += r"\\?" + re.escape(character)
        else:
            pattern += re.escape(character)
    return pattern
