"""Finds the time sources that [[file]] adds to chrony, which `disable_other_servers` must keep."""

from __future__ import annotations

import re

from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.tables.files.template import collect_values, fill_template

CHRONY_FILE = re.compile(r"/etc/chrony[^/]*/.+\.(sources|conf)")
_SERVER_LINE = re.compile(r"^[ \t]*(server[ \t][\t -~]+)", re.MULTILINE)


def format_chrony_files(view: View, node: NodeView) -> str:
    """Return the lines "file PATH" and "source LINE" for the shell function want_chrony_servers."""
    values, lines = collect_values(view, node), []
    for file in select_node_entries(view.description.file, node.name, "path"):
        if CHRONY_FILE.fullmatch(file.path) and not file.absent:
            content = fill_template(file, file.data, values).decode(errors="replace")
            servers = _SERVER_LINE.findall(content)
            lines += [f"file {file.path}", *(f"source {' '.join(line.split())}" for line in servers)]
    return "".join(f"{line}\n" for line in lines)
