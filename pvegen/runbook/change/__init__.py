"""The runbook of a change: what people type, in order, to bring a running cluster from one description to another.

`CHANGE.md` and `change.html` say the same, of one template of texts (`templates/change.j2`). `change.sh` goes with
them: it sees on the running cluster which step is due.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from pvegen import __version__
from pvegen.describe.derivation.views import View
from pvegen.plan import plan_scripts
from pvegen.runbook.change.parts import find_change_parts
from pvegen.runbook.change.steps import SCRIPT, build_change_steps, render_change_script
from pvegen.runbook.renderer import PageRenderer
from pvegen.targets import Target

MARKDOWN, HTML = "CHANGE.md", "change.html"
_TEXTS = "change.j2"
# Which of a node's steps gives it its addresses.
_NETWORK = ("bridge", "address")


def render_change_runbook(
    old: View, new: View, target: Target, run: list[str], replaced: Sequence[str], digests: Mapping[str, str]
) -> dict[str, str]:
    """The files, by name.

    target: that of the new description; run: the nodes whose scripts are run in the end; replaced: nodes whose place a
    new machine takes; digests: node -> the digest of its new script.
    """
    found = find_change_parts(old, new, replaced)
    # corosync before version 3 reads other links only at its start: people change those.
    by_script = [part for part in found if part.kind != "links" or target.pve["corosync"] == 3]
    network_of = {
        one.node: step.name for one in plan_scripts(new, target) for step in one.steps if step.name in _NETWORK
    }
    made = {id(part): one for part, one in zip(by_script, build_change_steps(by_script, network_of), strict=True)}
    cluster = new.description.cluster.name
    values = {
        "what": "Change",
        "cluster": cluster,
        "version": __version__,
        "parts": [(part, made.get(id(part), [])) for part in found],
        "run": run,
        "first": new.nodes[0].name,
        "network_of": network_of,
    }
    forms = PageRenderer(_TEXTS)
    files = {MARKDOWN: forms.render_markdown(values), HTML: forms.render_html(values)}
    if all_steps := [step for one in made.values() for step in one]:
        files[SCRIPT] = render_change_script(cluster, by_script, all_steps, digests)
    return files
