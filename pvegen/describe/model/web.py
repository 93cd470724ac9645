"""The description's table of who reaches the web interface."""

from __future__ import annotations

from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import Table, declare_key
from pvegen.describe.model.kinds import ListOf

_FILE = "`/etc/default/pveproxy`: "


class Web(Table):
    """Who reaches the web interface and the API of the nodes; without this table that is left as it is."""

    allow: tuple[Any, ...] = declare_key(
        ListOf(kinds.NETWORK),
        "Networks that reach it. The nodes always do.",
        _FILE + "`ALLOW_FROM`",
        '["10.0.0.0/24"]',
        default=(),
        derived="none",
    )
    deny: tuple[Any, ...] = declare_key(
        ListOf(kinds.NETWORK),
        "Networks that do not.",
        _FILE + "`DENY_FROM`",
        '["10.0.5.0/24"]',
        default=(),
        derived="none",
    )
    policy: str | None = declare_key(
        kinds.make_choice_kind("allow", "deny"),
        "What holds for whoever is in neither of these lists, or in both.",
        _FILE + "`POLICY`",
        '"deny"',
        default=None,
        derived='`"deny"` if `allow` is stated, else `"allow"`',
    )

    @property
    def decides(self) -> str:
        """The policy: what holds for whoever is in neither list, or in both."""
        return self.policy or ("deny" if self.allow else "allow")
