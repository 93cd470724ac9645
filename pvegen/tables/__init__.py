"""The tables of a description, each in one package. The network and the membership are not among them.

Each package has a class `Keys`, which declares its TOML keys. `Keys.OUTLINE` says what deleting them does (keys.py). A
host table, such as [[file]], configures a node's operating system. A step is one part of a node's script.
"""

from collections.abc import Collection
from typing import cast, get_args

from pvegen.describe.model.declarations import Table
from pvegen.tables import (
    access,
    accounts,
    acme,
    bundle,
    ceph,
    certificate,
    collections,
    copies,
    datasets,
    disks,
    exclusive,
    files,
    firewall,
    install,
    jobs,
    kernel,
    node_options,
    packages,
    qdevice,
    secret_versions,
    site_steps,
    storage,
    subscription,
    units,
    watch,
    web,
)
from pvegen.tables.keys import Stage, TableKeys, list_key_paths


class AllTableKeys(
    install.Keys,
    subscription.Keys,
    packages.Keys,
    certificate.Keys,
    node_options.Keys,
    # An account may own a file.
    accounts.Keys,
    bundle.Keys,
    # Files precede the modules and services that read them.
    files.Keys,
    kernel.Keys,
    units.Keys,
    site_steps.Keys,
    web.Keys,
    disks.Keys,
    datasets.Keys,
    ceph.Keys,
    storage.Keys,
    access.Keys,
    jobs.Keys,
    collections.Keys,
    firewall.Keys,
    qdevice.Keys,
    # The firewall must let the ACME server in.
    acme.Keys,
    copies.Keys,
    # It leaves out the secrets that earlier steps have reported as missing.
    secret_versions.Keys,
    watch.Keys,
    # Removals follow all additions, so that a renamed object is never missing.
    exclusive.Keys,
):
    """The only list of tables, in the order of their steps. It is a class, so that the type checker knows all keys."""


TABLES = cast("tuple[type[TableKeys], ...]", AllTableKeys.__bases__)


def list_used_tables(description: Table, written: Collection[str] = ()) -> list[type[TableKeys]]:
    """Returns the tables of which a description sets a key, or whose top-level key is among `written`."""
    return [
        table
        for table in TABLES
        if any(key in written for key in table.KEYS)
        or any(_is_set(description, key) for key in (*list_key_paths(table), *table.OUTLINE.also_used_by))
    ]


def _is_set(table: Table, path: str) -> bool:
    """Returns whether the key at a dotted path differs from its default. In an array of tables, any entry counts."""
    name, _, rest = path.partition(".")
    key, value = table.KEYS[name], getattr(table, name)
    if rest:
        entries = value if key.many else [value]
        return any(_is_set(entry, rest) for entry in entries)
    if isinstance(value, Table):
        return any(_is_set(value, inner) for inner in value.KEYS)
    return bool(value != key.default)


def list_undo_steps() -> list[str]:
    """Returns the steps that undo deleted entries, in the order of undoing: the reverse of their order in a script."""
    steps = [*table.OUTLINE.undo_steps for table in TABLES]
    stages = get_args(Stage)
    steps.sort(key=lambda step: stages.index(step.stage))
    return [step.name for step in reversed(steps)]
