"""The [web] table."""

from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import Table, declare_toml_key
from pvegen.describe.model.kinds import ListOf
from pvegen.support.ip_types import IPNetwork

_FILE = "`/etc/default/pveproxy`: "


class Web(Table):
    """Access rules for the web interface and the API. Without this table, they are left unchanged."""

    allow: tuple[IPNetwork, ...] = declare_toml_key(
        ListOf(kinds.NETWORK),
        "The networks that are allowed access. The nodes are always included.",
        applied_to=_FILE + "`ALLOW_FROM`",
        example='["10.0.0.0/24"]',
        default=(),
        derived="none",
    )
    deny: tuple[IPNetwork, ...] = declare_toml_key(
        ListOf(kinds.NETWORK),
        "The networks that are denied access.",
        applied_to=_FILE + "`DENY_FROM`",
        example='["10.0.5.0/24"]',
        default=(),
        derived="none",
    )
    policy: str | None = declare_toml_key(
        kinds.make_enum_value_type("allow", "deny"),
        "The policy for addresses that are in neither list or in both.",
        applied_to=_FILE + "`POLICY`",
        example='"deny"',
        default=None,
        derived='`"deny"` if `allow` is set, otherwise `"allow"`',
    )

    @property
    def is_restricted(self) -> bool:
        """Whether any access rule is described."""
        return bool(self.allow or self.deny or self.policy)

    @property
    def effective_policy(self) -> str:
        """The web interface's policy for addresses that are on both the allow and deny lists, or on neither."""
        return self.policy or ("deny" if self.allow else "allow")
