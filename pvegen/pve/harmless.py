"""Loads harmless.toml, which declares the options whose values may leave a node.

A value is "harmless" if it cannot hold a credential, so that a node may print it. Some options are harmless only if the
value matches a regular expression, its "form". For example, the form "url" excludes a user name and password.
"""

import os
import re
from collections.abc import Iterable
from functools import cache
from typing import Any

from pvegen.pve.options import FILES, load_options
from pvegen.support.cache import parse_toml_cached

HIDDEN = "<hidden>"
"""The text that replaces a value that is not harmless. No form matches it."""


@cache
def load_declaration() -> dict[str, Any]:
    """Return the content of harmless.toml, completed by the options that options.toml declares."""
    with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "harmless.toml"), "rb") as file:
        declaration = parse_toml_cached("harmless", file.read())
    for kind, options in load_options().items():
        for option in options.values():
            names = declaration["files"][FILES[kind]].setdefault(option.harmless, [])
            if option.name not in names:
                names.append(option.name)
    return declaration


@cache
def get_harmless_options(file: str) -> dict[str, str]:
    """Map the harmless options of a file such as "storage.cfg" to the form that a value must have, or "" for any."""
    declaration = load_declaration()
    forms = {"any": "", **declaration["forms"]}
    forms |= {name: f"({item})(,({item}))*" for name, item in declaration["list-forms"].items()}
    groups = declaration["files"].get(file, {})
    return {option: forms[form] for form, options in groups.items() if form != "never" for option in options}


def is_harmless(file: str, option: str, value: str) -> bool:
    """Return whether this value of an option in a file such as "storage.cfg" may leave a node."""
    form = get_harmless_options(file).get(option)
    if form is None:
        return False
    return form == "" or re.fullmatch(form, value) is not None


def hide_unless_harmless(file: str, option: str, value: str) -> str:
    """Return the value of an option in a file such as "storage.cfg" if it is harmless, and otherwise HIDDEN."""
    return value if is_harmless(file, option, value) else HIDDEN


def format_harmless_options(files: Iterable[str]) -> list[str]:
    """Return the declaration for these files as lines for awk: "FILE OPTION,OPTION... [FORM]".

    FORM is an anchored regular expression, and may contain spaces. Without it, any value is harmless.
    """
    lines = []
    for file in files:
        options_by_form: dict[str, list[str]] = {}
        for option, form in get_harmless_options(file).items():
            anchored = f"^({form})$" if form else ""
            options_by_form.setdefault(anchored, []).append(option)
        lines += [f"{file} {','.join(options)} {form}".strip() for form, options in options_by_form.items()]
    return lines
