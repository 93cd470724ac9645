"""The [[step]] table."""

from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import Table, declare_toml_key
from pvegen.describe.model.kinds import FrozenMap, Kind, ListOf, MapOf
from pvegen.describe.model.node_scope import declare_nodes_key
from pvegen.describe.model.source_file import SOURCE_FILE, SourceFile

SHELL_PREFIX = "site_"
"""Precedes the shell variables and functions of a [[step]]. The shared code has no such names."""

_NAME = kinds.make_regex_value_type(
    "step name", "[a-z][a-z0-9]*(?:-[a-z0-9]+)*", error_name="invalid_site_step_name", max_length=30
)
_VALUE_NAME = kinds.make_regex_value_type(
    "variable name", "[a-z][a-z0-9_]*", error_name="invalid_site_step_value_name", max_length=40
)
_VALUE = Kind("text or integer", "integer or string", lambda value: value, {"type": ["string", "integer"]}, free=True)
_TABLE = kinds.make_enum_value_type("file", "service", "ceph", "storage")


class SiteStep(Table):
    """A step of your own, which is added to the built-in ones."""

    name: str = declare_toml_key(
        _NAME,
        "The name of the step. Scripts and plans call it `site-<name>`.",
        applied_to="`--only site-<name>`",
        example='"fan-curve"',
    )
    script: SourceFile = declare_toml_key(
        SOURCE_FILE,
        "A POSIX shell script in the description's folder, which calls the documented functions. Its tests run as "
        "root, also during `check` and `plan`.",
        applied_to="the node's own part of the script",
        example='"steps/fan-curve.sh"',
    )
    values: FrozenMap | None = declare_toml_key(
        MapOf(_VALUE_NAME, _VALUE),
        "Values for the script, which reads `limit` as `$site_limit`. They are never executed.",
        applied_to="shell variables of the step",
        example="{ limit = 60 }",
        default=None,
    )
    read_only: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.ANY_TEXT),
        "Commands that pvegen does not know, and that change nothing. Give the first words of each, as the script has "
        "them. The script may then run them outside `apply`.",
        applied_to="no script; only the check of the step's commands",
        example='["upsc", "ipmitool sensor list"]',
        default=(),
    )
    before: str | None = declare_toml_key(
        _TABLE,
        "The table whose steps this one precedes in each node's script. The description need not have that table.",
        applied_to="the order of the steps",
        example='"service"',
        default=None,
        derived="see `after`",
    )
    after: str | None = declare_toml_key(
        _TABLE,
        "The table whose steps this one follows. Steps with the same position keep the order of the description.",
        applied_to="the order of the steps",
        example='"ceph"',
        default=None,
        derived='`"service"`, unless `before` is set',
    )
    nodes: tuple[str, ...] = declare_nodes_key()

    @property
    def position(self) -> str:
        """The step's place in a script, such as "after service"."""
        return f"before {self.before}" if self.before else f"after {self.after or 'service'}"
