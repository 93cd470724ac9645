"""Renders runbooks and extracts their sections."""

from __future__ import annotations

import hashlib
import re
from typing import NamedTuple

from helpers import workstation
from pvegen import targets
from pvegen.compose import plan_node_scripts
from pvegen.describe.derivation.views import View
from pvegen.runbook import MARKDOWN, render_runbook
from pvegen.shell.rendered_script import RenderedScript


class BuiltRunbook(NamedTuple):
    view: View
    scripts: list[RenderedScript]
    pages: dict[str, str]


def build_runbook(view: View) -> BuiltRunbook:
    system = targets.load_builtin_target(view.description.cluster.target)
    scripts = plan_node_scripts(view, system)
    rendered = [workstation.get_renderer().render_script(script) for script in scripts]
    return BuiltRunbook(
        view,
        rendered,
        render_runbook(view, system, scripts, rendered, compute_checksums(rendered), workstation.get_renderer()),
    )


def compute_checksums(scripts: list[RenderedScript]) -> dict[str, str]:
    return {f"{script.node}.sh": hashlib.sha256(script.text.encode()).hexdigest() for script in scripts}


def get_markdown(one: BuiltRunbook) -> str:
    return one.pages[MARKDOWN]


def extract_section(text: str, name: str) -> str:
    return re.split(r"^## ", text.partition(f"\n## {name}\n")[2], maxsplit=1, flags=re.MULTILINE)[0]
