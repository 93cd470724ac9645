"""Finds the time sources and other directives that [[file]] adds to chrony."""

import re

from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.tables.files.template import collect_values, fill_template

CHRONY_FILE = re.compile(r"/etc/chrony[^/]*/.+\.(sources|conf)")
_SERVER_LINE = re.compile(r"^[ \t]*(server[ \t][\t -~]+)", re.MULTILINE)


def format_chrony_files(view: View, node: NodeView) -> str:
    """Return the lines "file PATH" and "source LINE" for the shell function want_chrony_servers."""
    lines = []
    for path, content in _read_chrony_files(view, node).items():
        servers = _SERVER_LINE.findall(content)
        lines += [f"file {path}", *(f"source {' '.join(line.split())}" for line in servers)]
    return "".join(f"{line}\n" for line in lines)


def list_chrony_directives(view: View, node: NodeView) -> list[list[str]]:
    """Return the words of each line of the node's chrony files, in lower case. A comment keeps its mark."""
    text = "\n".join(_read_chrony_files(view, node).values())
    return [line.split() for line in text.lower().split("\n") if line.strip()]


def _read_chrony_files(view: View, node: NodeView) -> dict[str, str]:
    values, contents = collect_values(view, node), {}
    for file in select_node_entries(view.description.file, node.name, "path"):
        if CHRONY_FILE.fullmatch(file.path) and not file.absent:
            contents[file.path] = fill_template(file, file.data, values).decode(errors="replace")
    return contents
