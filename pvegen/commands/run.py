"""`pvegen run`: runs the built scripts on their nodes over ssh.

`call` is the action, such as check or apply. Unlike `pvegen apply`, this command does not build first.
"""

import sys
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

import click

from pvegen.commands import options
from pvegen.commands.bundle import find_only_built_folder
from pvegen.commands.member_password import prompt_member_password
from pvegen.commands.receipts import show_receipts
from pvegen.commands.secret_input import SecretFiles, set_secrets, validate_secret_arguments
from pvegen.comparison.stale_build import require_current_build, require_supported_build, warn_of_stale_build
from pvegen.messages import errors
from pvegen.node_output.built import load_build
from pvegen.node_output.plans.reports import format_plans_as_text
from pvegen.node_output.plans.summary import summarize_plans
from pvegen.node_output.receipts.summary import summarize_receipts
from pvegen.node_output.receipts.tasks import has_unconfirmed_return, would_revert_changes
from pvegen.node_output.receipts.text_report import RemoteRun
from pvegen.pull.returns import find_returns_of_build
from pvegen.remote import nodes, plans, removals, run_message
from pvegen.remote.absent_nodes import ApplyCommand, advise_applying_others
from pvegen.remote.advice import Advice, format_options, list_login_options
from pvegen.remote.clone_advice import advise_git_pull
from pvegen.remote.manual_commands import list_manual_commands
from pvegen.remote.outcome import Outcome, add_remaining_access, describe_success, list_failures
from pvegen.remote.planned_stop import is_stop_in_progress, power_message
from pvegen.remote.receipt_files import get_receipt_path, list_outdated_nodes, save_receipts
from pvegen.remote.session import Session
from pvegen.remote.ssh import DryRunSsh, Ssh
from pvegen.remote.update import run_rolling_update
from pvegen.support.wrapping import print_wrapped


def _list_nodes_for_completion(context: click.Context) -> list[tuple[str, str]]:
    """Returns the names and addresses of the built nodes, for shell completion. An invalid folder has none."""
    try:
        cluster = nodes.load_cluster(
            context.params.get("built") or find_only_built_folder(Path("dist")), hosts=(), create_ssh=Ssh
        )
    except OSError, errors.UserError:
        return []
    return [(node.name, node.address) for node in cluster.nodes]


@click.command("run")
@click.argument("call", type=click.Choice(("check", "plan", "apply", "verify", "status", "update", "secret")))
@click.argument("words", nargs=-1, metavar="[NAME] [-- OPTION...]")
@click.option(
    "--built", type=options.FOLDER_PATH, metavar="FOLDER", help="The built folder. Default: the only cluster in dist/."
)
@click.option(
    "--node",
    "only",
    type=options.CompletedName(_list_nodes_for_completion),
    multiple=True,
    metavar="NODE",
    help="Run only on this node; can be repeated.",
)
@options.hosts
@options.user
@click.option(
    "--jobs",
    type=click.IntRange(1, 64),
    help="The number of nodes to run in parallel, for check, plan and verify. Default: all.",
)
@click.option(
    "--verbose", "-v", is_flag=True, help="Also show steps without changes. With --dry-run, show the full commands."
)
@click.option(
    "--receipts",
    type=options.FOLDER_PATH,
    default="receipts",
    show_default=True,
    metavar="DIR",
    help="Save the receipts in DIR/<cluster>/.",
)
@click.option(
    "--plan",
    "plan_folder",
    type=options.FOLDER_PATH,
    metavar="DIR",
    help="For apply and check: refuse any change that is not in the plans in DIR. "
    "For plan: save the plans in DIR. Default: plans/<cluster>.",
)
@options.take_back
@options.old_build
@click.option("--dry-run", is_flag=True, help="Print the shell commands instead of running them.")
@click.option(
    "--data-file",
    "--file",
    metavar="FILE",
    help="For secret NAME: read the value from FILE. Default: standard input, or a prompt on a terminal.",
)
@click.option("--cert-file", metavar="FILE", help="For secret certificate: the certificate chain.")
@click.option("--key-file", metavar="FILE", help="For secret certificate: its private key, if it is in another file.")
def command(call: str, words: tuple[str, ...], take_back: bool, **given: Any) -> int:
    """Run the built scripts on their nodes over ssh.

    check, plan and verify run on all nodes in parallel. apply runs on them in order, and stops at the first node
    that fails. Options after -- are passed to the scripts, as in: pvegen run apply -- --only names

    plan saves each node's pending changes for review; apply --plan DIR then makes only those.
    Objects are removed only by a plan. On a terminal, apply shows that plan and asks.
    update performs a rolling update with update.sh, one node at a time.
    status runs nothing: it shows the result of each node's latest scheduled check.
    secret NAME sets a password, key or certificate, or creates a token. Without NAME it asks for each missing one.
    """
    files = SecretFiles(given.pop("data_file"), given.pop("cert_file"), given.pop("key_file"))
    validate_secret_arguments(words if call == "secret" else (), files)
    if call not in ("check", "plan", "apply") and (take_back or given["plan_folder"] is not None):
        raise click.UsageError(f"{'--take-back' if take_back else '--plan'} is only for check, plan and apply.")
    if "--plan" in words:
        raise click.UsageError("--plan must come before --, with the folder of plans: pvegen run apply --plan DIR")
    if call == "secret":
        return _set_secrets(words, files, **given)

    wants_parallel = (given["jobs"] or 1) > 1
    if call == "update":
        if given["only"] or given["dry_run"] or wants_parallel or not all(word.startswith("/") for word in words):
            raise click.UsageError(
                "update always runs on all nodes, one at a time. After --, it accepts only the absolute path of "
                "an update medium."
            )
        return run_on_nodes(call, words, **given)

    if wants_parallel and call == "apply":
        raise click.UsageError("apply runs on one node after another: --jobs is for check, plan and verify.")
    if words and not words[0].startswith("-"):
        raise click.UsageError(
            f"{words[0]} is not a script option. Select a node with --node, or a built folder with --built."
        )
    if words and call == "status":
        raise click.UsageError("status runs no scripts, so it accepts no script options.")
    if reserved := {"--receipt", "--password-fd"} & set(words):
        raise click.UsageError(
            f"{reserved.pop()} cannot be used with `pvegen run`, which handles receipts and passwords itself."
        )
    return run_on_nodes(call, [*words, "--take-back"] if take_back else words, **given)


def _set_secrets(
    words: Sequence[str],
    files: SecretFiles,
    *,
    built: Path | None,
    only: Sequence[str],
    hosts: Sequence[str],
    user: str,
    verbose: bool,
    **others: Any,
) -> int:
    """Sets the secret that `words` names, or else each missing one. Returns the exit status."""
    if others["dry_run"] or others["jobs"]:
        raise click.UsageError("--dry-run and --jobs are not for secret.")
    cluster = nodes.load_cluster(built or find_only_built_folder(Path("dist")), hosts, Ssh, user)
    require_supported_build(cluster.folder)
    chosen = cluster.select_nodes(only)
    warn_of_stale_build(cluster.folder)
    advice = _make_advice(cluster, _list_connection_options(built, hosts, user, old_build=others["old_build"]))
    return set_secrets(words, chosen, files, advice, are_chosen=bool(only), verbose=verbose)


def run_on_nodes(
    call: str,
    words: Sequence[str],
    *,
    built: Path | None,
    only: Sequence[str],
    hosts: Sequence[str],
    user: str,
    receipts: Path,
    jobs: int | None = None,
    dry_run: bool = False,
    verbose: bool = False,
    plan_folder: Path | None = None,
    old_build: bool = False,
    advice: Advice | None = None,
) -> int:
    """Runs an action such as check or apply on the cluster's nodes over ssh.

    - `words`: options for the node scripts.
    - `built`: the build folder, by default the only cluster in dist/.
    - `only`: limits the run to these nodes.
    - `hosts`: ssh destinations, as NODE=DESTINATION pairs. `user` is the account wherever they name none.
    - `jobs`: how many nodes run in parallel. By default all do, except for apply.
    - `receipts`: the folder for the nodes' result files, which get one subfolder per cluster.
    - `plan_folder`: the action `plan` saves its plans here. Other actions may make only the changes in these plans.
    - `old_build`: plan, apply and verify accept a build whose description has changed since.
    - `advice`: converts the suggested commands, by default to actions of `pvegen run`.

    Returns 0 for success, 4 if changes are pending or access remains, and 1 for a failure.
    """
    folder = built or find_only_built_folder(Path("dist"))
    cluster = nodes.load_cluster(folder, hosts, DryRunSsh if dry_run else Ssh, user)
    require_supported_build(folder)
    find_returns = partial(find_returns_of_build, folder)
    cluster = replace(cluster, find_returns=find_returns, is_plan_confirmed=plan_folder is not None)
    names = [node.name for node in cluster.select_nodes(only)]
    if call in ("plan", "apply", "verify") and not old_build:
        require_current_build(folder)
    else:
        warn_of_stale_build(folder)
    if call == "update":
        return run_rolling_update(cluster, words)

    if call == "plan":
        plan_folder = plan_folder or Path("plans", cluster.name)
    connection = _list_connection_options(built, hosts, user, old_build=old_build)
    apply = ApplyCommand(connection, plan_folder, words)
    if plan_folder and call != "plan":
        cluster = plans.attach_plans(cluster, names, plan_folder, apply)

    chosen = [node for node in cluster.nodes if node.name in names]
    script_options = [*_choose_output_options(), *([] if verbose else ["--quiet"]), *words]
    receipt_folder = receipts / cluster.name

    def get_result_file(node: str) -> Path:
        if call == "plan" and plan_folder:
            return plans.get_plan_file(plan_folder, node)
        return get_receipt_path(receipt_folder, node, call)

    if dry_run:
        if verbose:
            Session(cluster, chosen, call, script_options, ask_password=lambda: "").run(jobs=1)
        else:
            print(*list_manual_commands(cluster, chosen, call, script_options, get_result_file), sep="\n")
        return 0

    advice = advice or _make_advice(cluster, connection, plan_folder)
    ask_password = partial(prompt_member_password, cluster)
    session = Session(cluster, chosen, call, script_options, ask_password, receipt_folder, advice)
    run = _Run(call, cluster, only, session, apply, receipt_folder)
    succeeded = _run_scripts(run, jobs)
    if session.manual_steps and not succeeded:
        print_wrapped("", run_message("manual_steps_needed"))
        print(session.manual_steps)
        print_wrapped("", run_message("go_on", options=apply.format_options(only)))
        return errors.EXIT_CHANGES

    if call == "plan" and plan_folder:
        _save_and_summarize_plans(session, cluster, names, plan_folder, verbose=verbose)
        is_complete = False
    else:
        save_receipts(session.receipts, receipt_folder, call)
        if succeeded and call == "apply" and not plan_folder and removals.can_ask():
            succeeded = _offer_removals(session, cluster, script_options, receipt_folder)
        is_complete = _summarize_receipts(session, cluster, names, receipt_folder, call)

    outcome = _report_success(run, is_complete=is_complete) if succeeded else _describe_failure(run)
    outcome = _add_warnings(run, outcome)
    if outcome.text:
        print_wrapped(outcome.text)
    return outcome.status


class _Run(NamedTuple):
    """One action on the nodes. `only` has the values of --node, and `apply` the options of a suggested apply."""

    call: str
    cluster: nodes.Cluster
    only: Sequence[str]
    session: Session
    apply: ApplyCommand
    receipt_folder: Path

    @property
    def names(self) -> list[str]:
        """The selected nodes, in run order."""
        return [node.name for node in self.cluster.select_nodes(self.only)]


def _run_scripts(run: _Run, jobs: int | None) -> bool:
    """Returns whether the action has succeeded. If apply cannot reach a node, its error says how to skip that one."""
    session = run.session
    if run.call == "apply":
        jobs = 1
    elif run.call == "status" or not jobs:
        jobs = len(run.names)

    try:
        return session.run(jobs)
    except errors.UserError as error:
        if run.call != "apply" or not session.unreachable:
            raise
        members = session.list_reachable_members()
        if not members:
            raise
        lines = session.advise_replacement() + session.explain_omitted_newcomers(members)
        lines += advise_applying_others(run.cluster.names, session.unreachable, members, run.apply)
        raise errors.UserError("\n".join([str(error), *lines])) from error


def _report_success(run: _Run, *, is_complete: bool) -> Outcome:
    """Prints any manual steps that are left, and returns the outcome of scripts that have all succeeded."""
    is_partial = len(run.names) < len(run.cluster.nodes)
    if run.call in ("verify", "status"):
        has_passed = _have_selected_nodes_passed(run) if is_partial else is_complete
        return Outcome(text="", status=0 if has_passed else errors.EXIT_FAILURE)

    if run.session.manual_steps:
        print_wrapped(run_message("left_behind"))
        print(run.session.manual_steps, "", sep="\n")
    apply_options = run.apply.format_options(run.only)
    connection = format_options(run.apply.connection)
    return describe_success(run.session, run.call, apply_options, connection, is_partial=is_partial)


def _have_selected_nodes_passed(run: _Run) -> bool:
    receipts = list(run.session.parse_receipts().values())
    return bool(receipts) and summarize_receipts(receipts, load_build(run.cluster.folder)).have_passed(run.names)


def _describe_failure(run: _Run) -> Outcome:
    session = run.session
    lines = []
    if any(map(would_revert_changes, session.parse_receipts().values())):
        lines += advise_git_pull(run.cluster.folder)
    elif any(map(has_unconfirmed_return, session.parse_receipts().values())):
        lines.append(run_message("confirm_return", options=format_options(run.apply.connection)))
    lines += list_failures(session, run.names, run.call, format_options(run.apply.connection))

    unplanned = set(run.names) - session.plans.keys()
    if run.call == "plan" and session.plans and unplanned == session.unreachable:
        lines += session.advise_replacement()
        lines += advise_applying_others(run.cluster.names, session.unreachable, list(session.plans), run.apply)
    return Outcome("\n".join(lines), errors.EXIT_FAILURE)


def _add_warnings(run: _Run, outcome: Outcome) -> Outcome:
    """Makes the outcome report a planned stop, and any undescribed access that remains."""
    if run.call in ("check", "plan"):
        return outcome

    reachable = [node for node in run.cluster.select_nodes(run.only) if node.name not in run.session.unreachable]
    # The latest receipts may be older than the stop.
    if run.call == "status" and is_stop_in_progress(reachable):
        warning = run.session.advice.convert(power_message("in_progress"))
        outcome = Outcome(f"{outcome.text}\n{warning}".strip(), errors.EXIT_FAILURE)

    outdated = list_outdated_nodes(run.cluster, run.names, run.receipt_folder) if run.call == "apply" else []
    return add_remaining_access(outcome, run.session, run.cluster.names, outdated)


def _offer_removals(
    session: Session, cluster: nodes.Cluster, script_options: Sequence[str], receipt_folder: Path
) -> bool:
    """Offers to make the removals that an apply has left, and adds the results to it. Returns False if they failed."""
    pending = removals.list_nodes_with_removals(session.parse_receipts(), cluster.names[0])
    if pending:
        removal = removals.remove_after_confirmation(cluster, pending, script_options, receipt_folder, session.advice)
        if removal:
            save_receipts(removal.receipts, receipt_folder, "apply")
            session.receipts |= removal.receipts
            session.statuses |= removal.statuses
    return not any(session.statuses.values())


def _save_and_summarize_plans(
    session: Session, cluster: nodes.Cluster, chosen: Sequence[str], folder: Path, *, verbose: bool
) -> None:
    """Saves the new plans and prints their summary. Earlier plans of nodes that failed are kept, with a warning."""
    if session.plans:
        plans.save_plans(session.plans, folder)
        summary = summarize_plans(list(session.plans.values()), load_build(cluster.folder))
        # Nodes that were not selected may have a plan in the folder from another run.
        summary = summary._replace(missing_nodes=[name for name in summary.missing_nodes if name in chosen])
        print("", format_plans_as_text(summary, session.advice.convert, verbose=verbose), sep="\n")
        print_wrapped("", run_message("plans_saved", folder=folder))
    not_updated = [plans.get_plan_file(folder, name) for name in chosen if name not in session.plans]
    if files := [str(path) for path in not_updated if path.exists()]:
        print_wrapped(run_message("plans_not_updated", files=", ".join(files)))


def _choose_output_options() -> list[str]:
    """Returns ["--text"] if the output is a terminal. Otherwise the scripts print TAP."""
    return ["--text"] if sys.stdout.isatty() else []


def _list_connection_options(built: Path | None, hosts: Sequence[str], user: str, *, old_build: bool) -> list[str]:
    """Returns the options with which a follow-up command uses the same build and reaches the same nodes."""
    words = ["--built", str(built)] if built else []
    if old_build:
        words.append("--old-build")
    return words + list_login_options(hosts, user)


def _make_advice(cluster: nodes.Cluster, connection: Sequence[str], plan_folder: Path | None = None) -> Advice:
    destinations = {node.name: node.ssh.destination for node in cluster.nodes}
    return Advice(destinations, connection, str(plan_folder or Path("plans", cluster.name)), bool(plan_folder))


def _summarize_receipts(
    session: Session, cluster: nodes.Cluster, chosen: Sequence[str], folder: Path, call: str
) -> bool:
    """Prints the cluster's status table, and returns whether the cluster is complete.

    Earlier receipts are used for nodes that were not part of this run, except after `check`.
    """
    names = [name for name, data in session.receipts.items() if data]
    if call != "check":
        names += [name for name in cluster.names if name not in chosen]
    paths = [get_receipt_path(folder, name, call) for name in names]
    files = [path for path in paths if path.is_file()]
    if not files:
        print(run_message("no_receipts"))
        return False

    print()
    run = RemoteRun(call, session.advice.convert, session.unreachable)
    return show_receipts(files, built=cluster.folder, html=None, seen=(), form="text", run=run) == 0
