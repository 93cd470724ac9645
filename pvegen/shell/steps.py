"""What there is to say of each step beside what it does: a file beside its snippet, `snippets/steps/<snippet>.toml`.

title and why are said by scripts, as messages called step.<snippet>.<key>; the rest is for the desk.
"""

from __future__ import annotations

import os
import tomllib
from functools import cache
from typing import NamedTuple

from pvegen.shell.snippets import find_snippets_folder, list_folder, read_normalized_bytes


class StepMetadata(NamedTuple):
    """Of one step.

    name: as --only takes it; snippet: what its file is called; does: in a few words;
    risk: what a change of it does to a running node, one of `review.compare.RISKS`;
    looks_at: values that are only looked at, whose change does nothing; of_cluster: one
    node makes it for the whole cluster; member_undoes: what of it rollback undoes on a
    node that is in a cluster ("files", "units").
    """

    name: str
    snippet: str
    does: str
    risk: str
    looks_at: frozenset[str] = frozenset()
    of_cluster: bool = False
    member_undoes: tuple[str, ...] = ()


@cache
def load_step_metadata() -> dict[str, StepMetadata]:
    """All known steps, by their names."""
    folder = os.path.join(find_snippets_folder(), "steps")
    found = {}
    for file in sorted(name for name in list_folder(folder) if name.endswith(".toml")):
        facts = tomllib.loads(read_normalized_bytes(os.path.join(folder, file)).decode())
        snippet = file.removesuffix(".toml")
        name = facts.get("step", snippet.replace("_", "-"))
        found[name] = StepMetadata(
            name,
            snippet,
            facts["does"],
            facts["risk"],
            frozenset(facts.get("looks_at", [])),
            facts.get("of_cluster", False),
            tuple(facts.get("member_undoes", [])),
        )
    return found
