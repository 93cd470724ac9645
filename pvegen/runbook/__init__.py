"""The runbook of a cluster: what people read, tick and compare by eye while they run its scripts.

`RUNBOOK.md` and `runbook.html` say the same: both are made of one template of texts
(`templates/runbook.j2`), of the plan that the scripts come from, and of the messages
that the scripts themselves say.
"""

from __future__ import annotations

from functools import cache

from pvegen.describe.derive import View
from pvegen.plan import Script
from pvegen.runbook.content import content
from pvegen.runbook.forms import Forms
from pvegen.shell.render import Rendered, Renderer
from pvegen.targets import Target

MARKDOWN, HTML = "RUNBOOK.md", "runbook.html"


@cache
def _forms() -> Forms:
    """One for all clusters of a build: what they have in common is made once."""
    return Forms()


def pages(
    view: View,
    target: Target,
    scripts: list[Script],
    rendered: list[Rendered],
    digests: dict[str, str],
    renderer: Renderer,
) -> dict[str, str]:
    """The runbook's files, by name.

    scripts and rendered: of all nodes, in the description's order; digests: the SHA-256 of each script's file.

    Raises SnippetError where a message of a site's own cannot be filled in.
    """
    values = content(view, target, scripts, rendered, digests, renderer)
    forms = _forms()
    return {MARKDOWN: forms.markdown(values), HTML: forms.html(values)}
