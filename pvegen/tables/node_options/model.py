"""The node options: their value types, and their names in Proxmox VE."""

from typing import Any, NamedTuple

from pvegen.describe.model import characters
from pvegen.describe.model.declarations import declare_toml_key
from pvegen.describe.model.kinds import Kind
from pvegen.describe.model.kinds_cluster import TEXT


class NodeOption(NamedTuple):
    """An option of PVE::NodeConfig, and the first Proxmox VE release that has it."""

    name: str
    since: str


OPTIONS = {
    "description": NodeOption("description", since="5.2"),
    "wakeonlan": NodeOption("wakeonlan", since="5.4"),
    "startall_onboot_delay": NodeOption("startall-onboot-delay", since="6.1"),
    "ballooning_target": NodeOption("ballooning-target", since="8.4"),
}
"""The options by their keys in [[node]]."""


def _find_invalid_notes_characters(text: str) -> list[characters.Fault]:
    """Notes are Markdown, so unlike a comment they may have several lines, indentation and a leading hyphen."""
    faults = characters.find_invalid_comment_characters(text.replace("\n", " ").replace("\t", " "))
    return [fault for fault in faults if fault.error_name not in ("leading_hyphen", "leading_or_trailing_space")]


def _parse_notes(text: str) -> str:
    """Drops the trailing spaces and empty lines, which Proxmox VE does not keep (parse_config in PVE::JSONSchema)."""
    return "\n".join(line.rstrip(" ") for line in text.split("\n")).rstrip("\n")


NOTES = TEXT._replace(name="text with one or more lines", parse=_parse_notes, faults=_find_invalid_notes_characters)


def declare_node_option(key: str, kind: Kind, doc: str, *, example: str) -> Any:
    """Declares one of `OPTIONS` as a key of [[node]]."""
    name, since = OPTIONS[key]
    applied_to = f"`pvenode config set --{name}`, since Proxmox VE {since}"
    return declare_toml_key(
        kind, doc, applied_to=applied_to, example=example, default=None, derived="as it was before pvegen set it"
    )
