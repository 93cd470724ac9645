"""Repeats a build in memory, from the files that `commit_scripts = false` commits. They lack its checksums."""

from collections.abc import Iterable

from pvegen.comparison.built_folder import load_recorded_description
from pvegen.compose import plan_node_script_by_index
from pvegen.output import reviewed
from pvegen.output.manifest import Manifest
from pvegen.shell.digest import read_script_digest
from pvegen.shell.render import Renderer
from pvegen.targets import get_builtin_targets


class Rebuilder:
    """Computes the digests of node scripts, which are the checksums in their second lines."""

    def __init__(self) -> None:
        self._renderer = Renderer()

    def compute_digests(self, manifest: Manifest, version_file: bytes, nodes: Iterable[str]) -> dict[str, str]:
        """Returns the digest for each of these nodes that the build has. `version_file` is its parts/VERSION.

        There are none if the build needs another pvegen, or the site's own snippets or targets.
        """
        if version_file != reviewed.render_version_file() or manifest.snippets or manifest.targets:
            return {}
        targets = get_builtin_targets()
        view = load_recorded_description(manifest, targets)
        if view is None:
            return {}
        target = targets.load(view.description.cluster.target)
        plans = [plan_node_script_by_index(view, target, node.index) for node in map(view.node, nodes) if node]
        return {plan.node: read_script_digest(self._renderer.render_script(plan).text) for plan in plans}
