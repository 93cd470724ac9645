"""The [exclusive] table, which names the tables whose undescribed objects are removed."""

from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import Table, declare_toml_key
from pvegen.describe.model.kinds import ListOf
from pvegen.pve.removal import HOST_KINDS, list_exclusive_tables

_TABLE = kinds.make_enum_value_type(*list_exclusive_tables(), *HOST_KINDS, "firewall")
_PATTERN = kinds.make_regex_value_type(
    "object name, with `*` for any text", r"\S+", error_name="invalid_exception_name", max_length=400
)
_IMPORTED = kinds.make_regex_value_type(
    "name of imported access",
    r"(user|token|acl|firewall|key)/\S+|root-key/SHA256:[\w+/]+"
    r"|account/[\w.-]+(/key/SHA256:[\w+/]+|/group/[\w.-]+)?(@[\w.-]+)?",
    error_name="invalid_imported_name",
    max_length=1000,
)


class Exclusive(Table):
    """The tables that list all objects of their kind. Any other object is drift, and `apply --plan` removes it."""

    tables: tuple[str, ...] = declare_toml_key(
        ListOf(_TABLE),
        "The tables that list all objects of their kind. With `group`, a user without `groups` is in no group. "
        "`realm` includes the sync jobs, and `firewall` its rules, aliases, IP sets and groups. "
        "Built-in objects, system accounts and the nodes' own SSH keys are never "
        "removed.",
        applied_to="`check`, `verify` and the plan of the first node",
        example='["user", "group", "token", "role", "acl"]',
        default=(),
        derived="objects that were never described are left alone",
    )
    # "except" is a Python keyword.
    vars()["except"] = declare_toml_key(
        ListOf(_PATTERN),
        "The deleted or undescribed objects that stay, by their names in plans. `*` matches any text. "
        "An excepted user keeps its tokens, groups and permissions, and the roles that they use.",
        applied_to="`check`, `verify` and the plan of the first node",
        example='["user/terraform@pve", "acl//vms/*"]',
        default=(),
    )
    imported: tuple[str, ...] = declare_toml_key(
        ListOf(_IMPORTED),
        "The access that `pvegen import` has found. If you delete one of these from the rest of the description before "
        "the first `apply`, the plan removes it. You can delete this key once all nodes are complete.",
        applied_to="`check`, `verify` and the plans",
        example='["user/anna@pve"]',
        default=(),
    )

    @property
    def exceptions(self) -> tuple[str, ...]:
        """The patterns of the key `except`."""
        return tuple(getattr(self, "except"))

    @property
    def object_tables(self) -> tuple[str, ...]:
        """The exclusive tables of Proxmox VE's own objects."""
        return tuple(table for table in self.tables if table not in HOST_KINDS)
