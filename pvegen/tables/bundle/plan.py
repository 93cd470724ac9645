"""Template values for the step that installs the signers and the launcher."""

import shlex
from pathlib import Path

from pvegen.describe.derivation.views import NodeView, View
from pvegen.script import Step
from pvegen.tables.accounts.model import compute_fingerprint
from pvegen.targets import Target


def plan_signers(view: View, _target: Target, _node: NodeView) -> list[Step]:
    """Return the step `bundle`, if a signer is described."""
    signers = [{"fingerprint": compute_fingerprint(key), "line": key} for key in view.description.bundle.signers]
    if not signers:
        return []
    template = Path(__file__).with_name("launcher.sh").read_text("utf-8")
    launcher = template.replace("@cluster@", shlex.quote(view.description.cluster.name))
    return [Step(name="bundle", snippet="bundle", values={"signers": signers, "launcher": launcher})]
