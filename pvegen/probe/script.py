"""Builds the probe, the read-only script that prints a node's configuration as lines "KEYWORD VALUE" (facts).

The template probe.sh has the general part. A package in tables/ can add shell code that defines print_NAME, which the
script then calls. Its records.sh prints the settings that earlier node scripts have made.
"""

import re
import shlex
from collections.abc import Collection
from pathlib import Path

from pvegen.probe.facts import HOST_TABLE
from pvegen.probe.host import list_host_probes
from pvegen.probe.tables import list_table_probes
from pvegen.pve.harmless import format_harmless_options, load_declaration
from pvegen.shell.awk import quote_awk_program
from pvegen.shell.library import insert_library
from pvegen.support.passwords import format_patterns_for_perl
from pvegen.tables import list_undo_steps

# A placeholder {{ awk("NAME", ...) }}.
_AWK_FILES = re.compile(r"\{\{ awk\((?P<quoted_names>[^)]*)\) \}\}")
_SHELL_FILES = ("logins.sh", "applied_script.sh", "records.sh", "notes.sh")
_TABLES_FOLDER = Path(__file__).parents[1] / "tables"


def build_probe_script(host_tables: Collection[str] = ()) -> str:
    """Return the text of probe.sh, the read-only script that collects a node's configuration.

    Each `{{ awk("NAME", ...) }}` in its template is replaced by the named files of snippets/. The
    other placeholders come from the tables and from pve/harmless.toml. `host_tables` are the
    names of the optional probes that it also runs.
    """
    template = Path(__file__).with_name("probe.sh").read_text("utf-8")
    tables = [*list_table_probes(optional=False), *list_host_probes(host_tables)]
    calls = [f"print_{probe.name}" for probe in tables] + [f"fact {HOST_TABLE} {name}" for name in sorted(host_tables)]
    functions = [Path(__file__).with_name(name).read_text("utf-8") for name in _SHELL_FILES]
    functions += [path.read_text("utf-8") for path in sorted(_TABLES_FOLDER.glob("*/records.sh"))]
    functions += [probe.shell_code for probe in tables]

    template = template.replace("{{ table_functions }}\n", "\n".join(functions))
    template = template.replace("{{ table_calls }}", "\n        ".join(calls))
    template = template.replace("{{ undo_steps }}", " ".join(list_undo_steps()))
    declaration = load_declaration()
    harmless_options = "\n".join(format_harmless_options(declaration["files"]))
    template = template.replace("{{ harmless_options }}", shlex.quote(harmless_options))
    template = template.replace("{{ password_patterns }}", shlex.quote(format_patterns_for_perl()))
    template = template.replace("{{ section_files }}", " | ".join(declaration["section-files"]))
    template = insert_library(template, before="main() {")
    return _AWK_FILES.sub(_expand_awk_call, template)


def _expand_awk_call(call: re.Match[str]) -> str:
    names = re.findall(r'"([^"]+)"', call["quoted_names"])
    return quote_awk_program(*names)
