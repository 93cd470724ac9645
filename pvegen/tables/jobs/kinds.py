"""The kinds of the notes on the cluster and on backups, which can have several lines."""

import re

from pvegen.describe.model import characters
from pvegen.describe.model.kinds_cluster import LINE, TEXT


def _find_faults_in_notes(text: str) -> list[characters.Fault]:
    """Notes are Markdown, which has indented lines and may start with a hyphen."""
    return characters.find_invalid_comment_characters(re.sub("[\n\t]|^-", "x", text.rstrip("\n")))


def _find_faults_in_template(text: str) -> list[characters.Fault]:
    """The only escapes are those for a line break and a backslash (verify_notes_template in PVE::VZDump)."""
    return characters.find_invalid_characters(re.sub(r"\\[n\\]", "xx", text.rstrip("\n")).replace("\n", "x"))


# Proxmox VE drops the empty lines at the end (write_datacenter_config in PVE::DataCenterConfig).
NOTES = TEXT._replace(
    name="text in any alphabet, also on several lines",
    parse=lambda value: value.rstrip("\n"),
    faults=_find_faults_in_notes,
)
NOTES_TEMPLATE = LINE._replace(
    name="ASCII text, also on several lines",
    parse=lambda value: LINE.parse(value.rstrip("\n").replace("\n", r"\n")),
    schema={"type": "string", "minLength": 1},
    faults=_find_faults_in_template,
)
