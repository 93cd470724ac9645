"""`pvegen show`: a description with all that is derived filled in, a description again."""

from __future__ import annotations

import json

from pvegen.commands.diagnostics import load_description_or_exit
from pvegen.describe.writing.expanded import expand_description
from pvegen.targets import Targets


def print_expanded_description(file: str, *, targets: str | None, form: str) -> int:
    """Print it as TOML (with comments) or JSON on standard output; mistakes go to standard error."""
    known = Targets(targets)
    made = expand_description(load_description_or_exit(file, known), known)
    if form == "json":
        print(json.dumps(made.data, indent=2))
        return 0
    from pvegen.describe.writing import commented_toml

    print(commented_toml.dump_commented_toml(made.data, made.notes), end="")
    return 0
