"""The [[service]] table: the state of a systemd unit."""

from pvegen.describe.model import kinds
from pvegen.describe.model.characters import find_invalid_characters
from pvegen.describe.model.declarations import Table, declare_toml_key
from pvegen.describe.model.node_scope import declare_nodes_key

# One character of a unit's name, or an escape such as \x2d.
_PART = r"(?:[A-Za-z0-9:_.-]|\\x[0-9a-f]{2})"
_TEMPLATE_SUFFIX = r"@\.[a-z]+"
_STATELESS_SUFFIX = r"\.(?:device|scope|slice)"
# See systemd.unit(5). "wg-quick@wg0" is accepted, but "wg-quick@.service" and "user.slice" are not.
UNIT_NAME = kinds.make_regex_value_type(
    "unit name",
    rf"(?!.*(?:{_TEMPLATE_SUFFIX}|{_STATELESS_SUFFIX})$)[A-Za-z0-9_]{_PART}*(?:@{_PART}+)?",
    error_name="invalid_service_name",
    max_length=240,
    make=lambda found: found[0].removesuffix(".service"),
)._replace(faults=lambda name: find_invalid_characters(name.replace("\\x", "_x")))
_OTHER_SUFFIXES = (".socket", ".timer", ".path", ".mount", ".automount", ".swap", ".target")


class Service(Table):
    """A systemd unit: a service, a timer, a socket or another type."""

    name: str = declare_toml_key(
        UNIT_NAME,
        "The unit, such as `fail2ban`, `fstrim.timer` or `wg-quick@wg0`. It must not be an alias.",
        applied_to="`systemctl <verb> <name>`",
        example='"fail2ban"',
    )
    state: str = declare_toml_key(
        kinds.make_enum_value_type("running", "stopped", "masked"),
        '"running" unmasks, enables and starts the unit; a `oneshot` service that does not remain active is run once '
        'and enabled. "stopped" disables and stops it. "masked" stops it, and prevents every start.',
        applied_to="`systemctl enable`, `start`, `disable`, `stop`, `mask` and `unmask`",
        example='"stopped"',
        default="running",
    )
    nodes: tuple[str, ...] = declare_nodes_key()

    @property
    def file_name(self) -> str:
        """The full name of the unit, with its type."""
        return self.name if self.name.endswith(_OTHER_SUFFIXES) else f"{self.name}.service"
