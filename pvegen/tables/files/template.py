"""Fills in the placeholders of a [[file]] with `template = true`. There are only names, and no logic.

A name such as "secret.relay" stays in the text, and the node fills it in with its secret "value/relay".
"""

import re

from pvegen.describe.derivation.views import NodeView, View
from pvegen.tables.files.model import File

# Matches "{{ node.name }}". Any other "{{", and Jinja's "{% ", match without a name, so that they can be reported.
PLACEHOLDER = re.compile(rb"\{\{[ \t]*(?P<name>[A-Za-z0-9_.-]{1,60})[ \t]*\}\}|(?:\{\{|\{%-?[ \t])[ -~]{0,30}")
_SECRET_NAME = re.compile(r"secret\.[a-z][a-z0-9_]{0,39}")


def collect_values(view: View, node: NodeView) -> dict[str, str]:
    """Return what each name stands for on a node. "node.address" is missing if the description does not have it."""
    cluster = view.description.cluster
    values = {**(view.description.values or {}), **(node.node.values or {})}
    values |= {"node.name": node.name, "node.fqdn": node.fqdn}
    values |= {"cluster.name": cluster.name, "cluster.domain": cluster.domain}
    if node.host:
        values["node.address"] = node.host
    return {name: str(value) for name, value in values.items()}


def get_placeholder_name(found: re.Match[bytes]) -> str:
    """Return the name in a match of PLACEHOLDER, or "" if it is malformed."""
    return (found["name"] or b"").decode()


def is_secret_name(name: str) -> bool:
    """Return whether the name in a placeholder is that of a secret value."""
    return _SECRET_NAME.fullmatch(name) is not None


def list_value_names(file: File) -> list[str]:
    """Return the secret value of each placeholder in a template, such as "relay" for {{ secret.relay }}."""
    if not file.template or file.lines:
        return []
    names = map(get_placeholder_name, PLACEHOLDER.finditer(file.data))
    return [name.removeprefix("secret.") for name in names if is_secret_name(name)]


def has_secret(file: File) -> bool:
    """Return whether the file on a node is secret, as a whole or because of a value in it."""
    return file.secret or bool(list_value_names(file))


def fill_template(file: File, text: bytes, values: dict[str, str]) -> bytes:
    """Return a text of the entry as a node gets it. A value is never searched for further placeholders."""
    if not file.template:
        return text

    def replace(placeholder: re.Match[bytes]) -> bytes:
        name = get_placeholder_name(placeholder)
        if is_secret_name(name):
            return b"{{ %s }}" % name.encode()  # the only spelling that the node knows
        return values[name].encode() if name in values else placeholder[0]

    return PLACEHOLDER.sub(replace, text)


def fill_lines(file: File, values: dict[str, str]) -> dict[str, str]:
    """Return the entry's `lines` as a node gets them."""
    return {start: fill_template(file, line.encode(), values).decode() for start, line in (file.lines or {}).items()}
