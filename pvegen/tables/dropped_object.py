"""An object that a new description no longer has, and what happens to it."""

from typing import NamedTuple

from pvegen.tables.fates import Fate

MANAGEMENT = "management"
"""The kind of an entry in the firewall's management IP set."""
OPEN_PORT = "firewall.allow"
"""The kind of a rule that the key `allow` gave."""
FIREWALL = "firewall"
"""The kind and the name of the firewall as a whole."""
MEMBER = "member"
"""The kind of a user's membership in a group. It belongs to the table `group`."""


class DroppedObject(NamedTuple):
    """An object that only the old description has.

    - `kind`: a name from pve/removal.toml such as "user", a constant above, "firewall.TABLE", "option", or the key of a
      table that configures the operating system, such as "file".
    - `id`, `name`: its ID, such as "anna@pve", and its name in plans, such as "user/anna@pve".
    - `fate`: what happens to it on the nodes, such as being removed or staying.
    - `command`: the command that removes it; empty if only the node knows the command.
    - `exclusive_tables`: the value of `tables` in [exclusive] with which a plan would remove it; empty if none would.
    - `nodes`: for a setting of the operating system, the nodes that lose it.
    - `undoing_line`: the line of a description that undoes an option, if `unset` cannot.
    - `owner`, `unset`: the name of an option's object, and the value of its key `unset` that deletes the option.
    """

    kind: str
    id: str
    name: str
    fate: Fate
    command: tuple[str, ...]
    exclusive_tables: tuple[str, ...] = ()
    nodes: tuple[str, ...] = ()
    undoing_line: str = ""
    owner: str = ""
    unset: tuple[str, ...] = ()
