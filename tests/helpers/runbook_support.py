"""Helpers that test_runbook.py shares with other tests."""

from __future__ import annotations

import hashlib
import re
from typing import NamedTuple

from helpers import workstation
from pvegen import targets
from pvegen.describe.derivation.views import View
from pvegen.plan import plan_node_scripts
from pvegen.runbook import MARKDOWN, render_runbook
from pvegen.shell.render import RenderedScript


class Made(NamedTuple):
    view: View
    scripts: list[RenderedScript]
    pages: dict[str, str]


def made(view: View) -> Made:
    system = targets.load_builtin_target(view.description.cluster.target)
    scripts = plan_node_scripts(view, system)
    rendered = [workstation.renderer().render_script(script) for script in scripts]
    return Made(
        view, rendered, render_runbook(view, system, scripts, rendered, digests(rendered), workstation.renderer())
    )


def digests(scripts: list[RenderedScript]) -> dict[str, str]:
    return {f"{script.node}.sh": hashlib.sha256(script.text.encode()).hexdigest() for script in scripts}


def markdown(one: Made) -> str:
    return one.pages[MARKDOWN]


def section(text: str, name: str) -> str:
    return re.split(r"^## ", text.partition(f"\n## {name}\n")[2], maxsplit=1, flags=re.MULTILINE)[0]
