"""Builds the probe, the read-only script that prints a node's facts."""

from __future__ import annotations

import re
from pathlib import Path

from pvegen.shell.awk import quote_awk_program

_AWK_FILES = re.compile(r"\{\{ awk\(([^)]*)\) \}\}")


def build_probe_script() -> str:
    """Return the text of probe.sh, the read-only script that collects a node's configuration.

    Each `{{ awk("NAME", ...) }}` in its template is replaced by the named files of snippets/awk.
    """
    template = Path(__file__).with_name("probe.sh").read_text("utf-8")
    return _AWK_FILES.sub(lambda found: quote_awk_program(*re.findall(r'"([^"]+)"', found[1])), template)
