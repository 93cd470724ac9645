"""The runbook of a cluster: a checklist for an administrator who runs the scripts on the nodes' consoles.

`RUNBOOK.md` and `runbook.html` have the same content. Both are rendered from `templates/runbook.j2`, using the planned
steps and the messages of the scripts themselves.
"""

from functools import cache

from pvegen.compose import Script
from pvegen.describe.derivation.views import View
from pvegen.runbook.content import build_runbook_values
from pvegen.runbook.renderer import PageRenderer
from pvegen.shell.render import Renderer
from pvegen.shell.rendered_script import RenderedScript
from pvegen.targets import Target

MARKDOWN, HTML = "RUNBOOK.md", "runbook.html"


@cache
def _get_shared_renderer() -> PageRenderer:
    """Return the renderer that all clusters of a build share, so that the templates are compiled once."""
    return PageRenderer()


def render_runbook(
    view: View,
    target: Target,
    scripts: list[Script],
    rendered: list[RenderedScript],
    digests: dict[str, str],
    renderer: Renderer,
) -> dict[str, str]:
    """Render the runbook, the administrator's setup checklist, and return {file name: content}.

    - `scripts`, `rendered`: the planned and the rendered script of each node, in the order of the description.
    - `digests`: the SHA-256 checksum of each script, by file name.

    Raises SnippetError if a custom message cannot be formatted.
    """
    values = build_runbook_values(view, target, scripts, rendered, digests, renderer)
    page_renderer = _get_shared_renderer()
    return {MARKDOWN: page_renderer.render_markdown(values), HTML: page_renderer.render_html(values)}
