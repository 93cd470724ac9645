"""The options, the start and the end of the commands that build a description and then connect to its nodes."""

import sys
from collections.abc import Callable

import click

from pvegen.commands import options
from pvegen.commands.guesses import refuse_node_as_file
from pvegen.messages import errors
from pvegen.support.wrapping import print_wrapped
lazy from pvegen.commands.diagnostics import refuse_windows_device_names, report_diagnostics
lazy from pvegen.commands.workflow import workflow_message
lazy from pvegen.commands.workflow.deployment import Deployment, build_deployment
lazy from pvegen.commands.workflow.request import Request
lazy from pvegen.describe.derivation.views import View
lazy from pvegen.describe.load import DEFAULT, load_descriptions
lazy from pvegen.remote.outcome import Outcome
lazy from pvegen.targets import Targets

_Command = Callable[..., int]


def _combine(*decorators: Callable[[_Command], _Command]) -> Callable[[_Command], _Command]:
    def decorate(function: _Command) -> _Command:
        for decorator in reversed(decorators):
            function = decorator(function)
        return function

    return decorate


node_option = click.option("--node", "only", multiple=True, metavar="NODE", help="Use only this node; can be repeated.")
deployment_options = _combine(options.hosts, options.user, options.snippets, options.targets, options.no_lint)
shared_options = _combine(
    node_option,
    deployment_options,
    click.option("--verbose", "-v", is_flag=True, help="Show every step and note, the tables and the checksums."),
)
change_options = _combine(
    click.option("--only", "step", metavar="STEP", help="Use only this step, as a plan names it."),
    options.take_back,
    click.option(
        "--overwrite",
        is_flag=True,
        help="Replace files that were edited on a node, and restore references to recreated guests.",
    ),
    click.option("--new-cluster", is_flag=True, help="Create the cluster even if other nodes appear to be in one."),
)


def _require_terminal(_context: click.Context, _parameter: click.Parameter, is_given: bool) -> bool:
    if is_given and not sys.stdout.isatty():
        raise click.UsageError("--show-hidden prints only to a terminal, because the lines may be secret.")
    return is_given


show_hidden_option = click.option(
    "--show-hidden",
    is_flag=True,
    callback=_require_terminal,
    help="On a terminal, show the hidden lines of world-readable files, except for known secrets.",
)


def build_and_run(request: Request, work: Callable[[Deployment], Outcome]) -> int:
    """Builds the description, does a command's work, prints its last line and returns its exit status."""
    outcome = work(build_description(request))
    print_wrapped(outcome.text)
    return outcome.status


def build_description(request: Request) -> Deployment:
    """Builds the description. If it has errors, they are reported and the command ends."""
    return build_deployment(request, *load_requested_description(request))


def load_requested_description(request: Request) -> tuple[View, Targets]:
    """Loads the description and prints its warnings. If it has errors, they are reported and the command ends."""
    if "only" in click.get_current_context().params:  # the command has --node
        refuse_node_as_file(request.file)

    targets = Targets(request.targets)
    (loaded,) = load_descriptions([] if request.file == DEFAULT else [request.file], targets)
    report_diagnostics([loaded], "text", strict=False, stream=sys.stderr)
    if loaded.view is None:
        raise click.exceptions.Exit(errors.EXIT_FAILURE)
    refuse_windows_device_names([loaded])

    if loaded.diagnostics:
        print_wrapped(workflow_message("accept_warning", code=loaded.diagnostics[0].code), "", stream=sys.stderr)
    return loaded.view, targets
