"""Loads the metadata of each step from its file `<snippet>.step.toml`.

Scripts print `title` and `why`, as the messages step.<snippet>.<key>. The other keys are used on the workstation.

A snippet is a step's shell template, and the step's values are the variables of that template. In a batch, a step runs
its Proxmox VE commands through helper processes.
"""

import tomllib
from functools import cache
from typing import NamedTuple

from pvegen.script import Step
from pvegen.script.risks import Risk
from pvegen.script.site_steps import STEP_PREFIX
from pvegen.shell import layout
from pvegen.shell.snippets import make_cache_key, read_builtin_file
from pvegen.support.cache import Cache
from pvegen.tables import list_undo_steps

BATCH_TARGETS = ("pve-9",)
"""The targets with a version that the shell function is_batch_supported accepts."""
MIN_BATCH_OBJECTS = 5


class StepMetadata(NamedTuple):
    """The metadata of one step of a node script.

    - `name`: the name to use with --only.
    - `snippet`: the name of its template file.
    - `does`: a short summary.
    - `risk`: the risk level of changing the step on a running node.
    - `stays_if_omitted`: whether its settings stay on the node when the description no longer has the step.
    - `undone_if_omitted`: whether the next apply undoes what the description no longer has, as its table declares.
    - `looks_at`: values that the step only checks, so that changing them is harmless.
    - `of_cluster`: whether one node applies the step for the whole cluster.
    - `member_undoes`: what rollback reverts on a cluster member: "files" or "units".
    - `object_lists`: the values that list its objects, such as "jobs". A step with many objects runs in a batch.
    - `always_batched`: whether it runs in a batch regardless, because only the node knows its objects.
    - `applies`: the description's tables and keys that the step applies, such as "time" and "cluster.timezone". If
      several steps match a key, it belongs to the step with the longest match.
    """

    name: str
    snippet: str
    does: str
    risk: Risk
    looks_at: frozenset[str] = frozenset()
    of_cluster: bool = False
    member_undoes: tuple[str, ...] = ()
    stays_if_omitted: bool = False
    undone_if_omitted: bool = False
    object_lists: tuple[str, ...] = ()
    always_batched: bool = False
    applies: tuple[str, ...] = ()


def get_step_metadata(name: str) -> StepMetadata:
    """Returns the metadata of a step. The user's own steps, from [[step]] tables, all have the same metadata."""
    return load_step_metadata()[STEP_PREFIX.removesuffix("-") if name.startswith(STEP_PREFIX) else name]


def is_batched(step: Step, target: str) -> bool:
    """Returns whether a step may start the helper processes of the chapter "batch" for its Proxmox VE commands."""
    metadata = get_step_metadata(step.name)
    count = sum(len(step.values[name]) for name in metadata.object_lists)
    return target in BATCH_TARGETS and (metadata.always_batched or count >= MIN_BATCH_OBJECTS)


@cache
def load_step_metadata() -> dict[str, StepMetadata]:
    """Returns the metadata of all built-in steps, by step name."""
    tables = Cache().get_or_compute(
        make_cache_key(layout.find_snippets_folder(), "steps"),
        layout.compute_fingerprint(),
        lambda: {file: tomllib.loads(read_builtin_file(file).decode()) for file in layout.list_files(".step.toml")},
    )
    undo_steps = list_undo_steps()

    metadata = {}
    for file, table in tables.items():
        snippet = layout.get_stem(file)
        name = table.get("step", snippet.replace("_", "-"))
        stays_if_omitted = table.get("stays_if_omitted", False)
        metadata[name] = StepMetadata(
            name=name,
            snippet=snippet,
            does=table["does"],
            risk=Risk(table["risk"]),
            looks_at=frozenset(table.get("looks_at", [])),
            of_cluster=table.get("of_cluster", False),
            member_undoes=tuple(table.get("member_undoes", [])),
            stays_if_omitted=stays_if_omitted,
            undone_if_omitted=name in undo_steps and not stays_if_omitted,
            object_lists=tuple(table.get("object_lists", [])),
            always_batched=table.get("always_batched", False),
            applies=tuple(table.get("applies", [name])),
        )
    return metadata
