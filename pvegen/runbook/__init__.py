"""The runbook of a cluster: what people read, tick and compare by eye while they run its scripts.

`RUNBOOK.md` and `runbook.html` say the same: both are made of one template of texts
(`templates/runbook.j2`), of the plan that the scripts come from, and of the messages
that the scripts themselves say.
"""

from __future__ import annotations

from functools import cache

from pvegen.describe.derivation.views import View
from pvegen.plan import Script
from pvegen.runbook.content import build_runbook_values
from pvegen.runbook.renderer import PageRenderer
from pvegen.shell.render import RenderedScript, Renderer
from pvegen.targets import Target

MARKDOWN, HTML = "RUNBOOK.md", "runbook.html"


@cache
def _get_shared_renderer() -> PageRenderer:
    """One for all clusters of a build: what they have in common is made once."""
    return PageRenderer()


def render_runbook(
    view: View,
    target: Target,
    scripts: list[Script],
    rendered: list[RenderedScript],
    digests: dict[str, str],
    renderer: Renderer,
) -> dict[str, str]:
    """The runbook's files, by name.

    scripts and rendered: of all nodes, in the description's order; digests: the SHA-256 of each script's file.

    Raises SnippetError where a message of a site's own cannot be filled in.
    """
    values = build_runbook_values(view, target, scripts, rendered, digests, renderer)
    forms = _get_shared_renderer()
    return {MARKDOWN: forms.render_markdown(values), HTML: forms.render_html(values)}
