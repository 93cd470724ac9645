"""Checks the options that `pvegen/pve/options.toml` declares. Types and versions are checked with their tables."""

from typing import Any

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.cluster_objects import list_object_ids
from pvegen.document.source import Path
from pvegen.pve.options import Option, load_options
from pvegen.pve.storage import OWN


def check_declared_options(context: CheckContext) -> None:
    """Check the declared options of each storage, realm and backup job, and of the datacenter."""
    description = context.description
    tables: list[tuple[Path, Any]] = [(("datacenter",), description.datacenter)]
    for kind in ("storage", "realm", "backup"):
        tables += [((kind, number), table) for number, table in enumerate(getattr(description, kind))]
    for here, table in tables:
        for key, option in load_options()[str(here[0])].items():
            if getattr(table, key) is not None and context.is_valid((*here, key)):
                _check_option(context, here, table, key, option)


def _check_option(context: CheckContext, here: Path, table: Any, key: str, option: Option) -> None:
    path, value = (*here, key), getattr(table, key)
    missing = [other for other in option.needs if getattr(table, other) is None and context.is_valid((*here, other))]
    if missing and value is not False:
        context.report("key_requires_other_key", path, underline="key", key=key, keys=missing)
    if value in option.only and table.type in option.types and table.type not in option.only[value]:
        context.report("value_of_other_storage_type", path, value=value, type=table.type, types=option.only[value])
    if option.kind == "storage" and context.is_valid(("storage",)):
        described = {*OWN, *list_object_ids(context.view, "storage")}
        if value not in described:
            context.report_undescribed_object(path, "storage", value)
