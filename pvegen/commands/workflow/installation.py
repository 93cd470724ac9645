"""The stage of `pvegen plan` and `apply` that installs Proxmox VE on plain Debian, before the node scripts can run.

The `markers` of a plan are values from install_pve.sh: "next" is the action that is due, "rename" the host's present
name if it would change, and "plan" the plan's checksum. An installation that has already begun has no checksum.
"""

from collections.abc import Sequence
from pathlib import Path

from pvegen.bundle.file import write_atomically
from pvegen.commands.workflow import workflow_message
from pvegen.commands.workflow.deployment import Deployment
from pvegen.compose.installation import INSTALL
from pvegen.messages import errors
from pvegen.remote.installer import PENDING, Installer, ScriptResult, installation_message
from pvegen.remote.node_printer import print_node_line
from pvegen.remote.outcome import Outcome
from pvegen.support.wrapping import print_wrapped


def get_installation_plan_file(folder: Path, node: str) -> Path:
    """Return where `pvegen plan` saves the plan of a node's installation."""
    return folder / f"{node}.install"


class Installation:
    """The installation on these nodes. A method that returns an Outcome thereby ends the command."""

    def __init__(self, deployment: Deployment, names: Sequence[str]) -> None:
        self._deployment, self._names = deployment, names
        self._script = (deployment.cluster.folder / INSTALL).read_bytes()
        self._plans: dict[str, ScriptResult] = {}
        self._installed: list[str] = []

    def plan(self) -> Outcome | None:
        """Print the nodes' plans, or else their refusals."""
        self._plans = {name: self._create_installer(name).plan() for name in self._names}
        failed = [name for name, plan in self._plans.items() if plan.status != PENDING or "next" not in plan.markers]
        for name in failed:
            for line in self._plans[name].lines:
                print_node_line(name, line)
        if failed:
            text = workflow_message("failed_plan", nodes=", ".join(failed))
            return Outcome(f"{text} {workflow_message('next_repeat')}", errors.EXIT_FAILURE)

        for name in self._names:
            print(self._format_plan(name))
        print_wrapped(installation_message("rest_follows"))
        for name, plan in self._plans.items():
            if "rename" in plan.markers:
                print_wrapped(installation_message("renames", node=name, name=plan.markers["rename"]))
        return None

    def save_plans(self, folder: Path) -> Outcome:
        """Write the plans to the folder, for a review."""
        for name in self._names:
            write_atomically(get_installation_plan_file(folder, name), self._format_saved_plan(name))
        command = self._deployment.request.format_command("apply", "--plan", str(folder))
        return Outcome(workflow_message("plan_saved", command=command), errors.EXIT_CHANGES)

    def compare_saved_plans(self, folder: Path) -> Outcome | None:
        """Refuse unless the folder has the same plans. The plan that has begun an installation also finishes it."""
        outdated = []
        for name, plan in self._plans.items():
            path = get_installation_plan_file(folder, name)
            if not path.is_file() or ("plan" in plan.markers and path.read_bytes() != self._format_saved_plan(name)):
                outdated.append(name)
        if not outdated:
            return None
        text = workflow_message("plans_refused", nodes=", ".join(outdated), command=self._format_plan_command(folder))
        return Outcome(text, errors.EXIT_FAILURE)

    def refuse_renames(self) -> Outcome | None:
        """Refuse if a host has another name, which may mean that the description has a wrong address."""
        for name, plan in self._plans.items():
            if "rename" in plan.markers:
                command = self._deployment.request.format_command("apply")
                text = installation_message("no_rename", node=name, name=plan.markers["rename"], command=command)
                return Outcome(text, errors.EXIT_FAILURE)
        return None

    def install(self, plan_folder: Path | None) -> Outcome | None:
        """Install one node at a time, and stop at the first that is not confirmed. Saved plans approve nothing more."""
        for name, plan in self._plans.items():
            try:
                status = self._create_installer(name).install(plan)
            except KeyboardInterrupt:
                print_wrapped(installation_message("continues", node=name))
                raise
            if status == PENDING:
                return Outcome(installation_message("reboot_manually", node=name), errors.EXIT_CHANGES)
            if status:
                text = installation_message("failed", node=name)
                return Outcome(f"{text} {workflow_message('next_repeat')}", errors.EXIT_FAILURE)
            self._installed.append(name)

        print()
        if plan_folder:
            command = self._format_plan_command(plan_folder)
            return Outcome(installation_message("plan_the_rest", command=command), errors.EXIT_CHANGES)
        return None

    def print_web_login_advice(self) -> None:
        """Name the newly installed nodes to whose web interface nobody can log in."""
        for name in self._installed:
            for line in self._create_installer(name).get_web_login_advice():
                print_wrapped(f"{name}: {line}")

    def _create_installer(self, name: str) -> Installer:
        [node] = self._deployment.cluster.prepare_next_run({}).select_nodes([name])
        return Installer(node, self._script)

    def _format_plan(self, name: str) -> str:
        lines = [f"  {line}".rstrip() for line in self._plans[name].lines]
        return "\n".join([installation_message("title", node=name), *lines, ""])

    def _format_saved_plan(self, name: str) -> bytes:
        return f"{self._format_plan(name)}# {self._plans[name].markers.get('plan', 'begun')}\n".encode()

    def _format_plan_command(self, folder: Path) -> str:
        return self._deployment.request.format_command("plan", "--plan", str(folder))
