"""`pvegen apply`: builds, plans, asks, applies, asks for missing secrets, and verifies."""

from pathlib import Path
from typing import Any

import click

from pvegen.commands import options
from pvegen.commands.workflow.application import Application, Approval
from pvegen.commands.workflow.command_line import (
    change_options,
    load_requested_description,
    shared_options,
    show_hidden_option,
)
from pvegen.commands.workflow.deployment import build_deployment
from pvegen.commands.workflow.request import Request
from pvegen.describe.load import DEFAULT
from pvegen.node_output.built import get_build_folder
from pvegen.output.backup import BuildBackup
from pvegen.remote.outcome import Outcome
from pvegen.remote.removals import can_ask
from pvegen.support.wrapping import print_wrapped


@click.command("apply")
@click.argument("file", type=options.FILE, default=DEFAULT, metavar="[FILE]")
@click.option(
    "--plan",
    "plan_folder",
    type=options.FOLDER_PATH,
    metavar="DIR",
    help="Apply the plans that `pvegen plan` has saved in DIR, without asking.",
)
@click.option("--yes", "-y", is_flag=True, help="Do not ask. Removals stay pending.")
@click.option("--allow-removals", is_flag=True, help="With --yes: also make the removals.")
@show_hidden_option
@change_options
@shared_options
def command(plan_folder: Path | None, yes: bool, allow_removals: bool, **given: Any) -> int:
    """Make the nodes match the description, after one question.

    It builds the description, shows what would change, and asks. It then makes exactly those changes, one node at a
    time, asks for missing secrets, and verifies. After a failure or Ctrl+C, run the same command again.

    Exit status: 0 the cluster is complete; 4 something is left to do, or you have declined; 1 it has failed.
    """
    if allow_removals and (not yes or plan_folder):
        raise click.UsageError("--allow-removals is only for --yes. A plan that you confirm includes its removals.")
    if yes and plan_folder:
        raise click.UsageError("--plan does not ask, and applies the removals in its plans. Leave out --yes.")
    if plan_folder and given["show_hidden"]:
        raise click.UsageError("--show-hidden needs a new plan, whose line numbers fit. Use: pvegen plan --show-hidden")
    if not (yes or plan_folder or can_ask()):
        raise click.UsageError(
            "There is no terminal on which to confirm the changes. Apply reviewed plans with --plan DIR, or add --yes."
        )

    outcome = _build_and_apply(Request(**given), Approval(plan_folder, yes, allow_removals))
    print_wrapped(outcome.text)
    return outcome.status


def _build_and_apply(request: Request, approval: Approval) -> Outcome:
    """Restores the previous build if nothing is applied: a modified dist/ would block the next `git pull`."""
    view, targets = load_requested_description(request)
    backup = BuildBackup(get_build_folder(view.description.cluster.name))
    application = None
    try:
        with backup.record_build():
            application = Application(build_deployment(request, view, targets), approval)
        return application.run()
    finally:
        if application is None or not application.has_started:
            backup.restore()
