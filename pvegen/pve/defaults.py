"""Loads defaults.toml, which says what an option means when it is missing from its file."""

import os
from collections.abc import Iterator
from functools import cache

from pvegen.support.cache import parse_toml_cached


@cache
def load_defaults() -> dict[str, dict[str, str | dict[str, str]]]:
    """Map each file, such as "jobs.cfg", to the defaults of its options. A property string has one for each part."""
    with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "defaults.toml"), "rb") as file:
        return parse_toml_cached("defaults", file.read())


def format_defaults() -> Iterator[str]:
    """Yield the defaults as lines for the scripts: "FILE OPTION VALUE" or "FILE OPTION+ PART=VALUE,PART=VALUE..."."""
    for file, options in load_defaults().items():
        for option, default in options.items():
            if isinstance(default, str):
                yield f"{file} {option} {default}"
            else:
                yield f"{file} {option}+ " + ",".join(f"{part}={value}" for part, value in default.items())
