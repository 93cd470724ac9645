"""The options, the start and the end that `pvegen plan`, `apply` and `verify` share."""

from __future__ import annotations

import sys
from collections.abc import Callable
from typing import TYPE_CHECKING

import click

from pvegen.commands import options
from pvegen.messages import errors
from pvegen.support.wrapping import print_wrapped

if TYPE_CHECKING:
    from pvegen.commands.workflow.deployment import Deployment
    from pvegen.commands.workflow.request import Request
    from pvegen.remote.outcome import Outcome

_Command = Callable[..., int]


def _combine(*decorators: Callable[[_Command], _Command]) -> Callable[[_Command], _Command]:
    def decorate(function: _Command) -> _Command:
        for decorator in reversed(decorators):
            function = decorator(function)
        return function

    return decorate


shared_options = _combine(
    click.option("--node", "only", multiple=True, metavar="NODE", help="Use only this node; can be repeated."),
    options.hosts,
    click.option("--verbose", "-v", is_flag=True, help="Show every step and note, the tables and the checksums."),
    options.snippets,
    options.targets,
    options.no_lint,
)
override_options = _combine(
    options.take_back,
    click.option("--overwrite", is_flag=True, help="Replace files that were edited on a node."),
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
    from pvegen.commands.diagnostics import refuse_windows_device_names, report_diagnostics
    from pvegen.commands.workflow import workflow_message
    from pvegen.commands.workflow.deployment import build_deployment
    from pvegen.describe.load import DEFAULT, load_descriptions
    from pvegen.targets import Targets

    targets = Targets(request.targets)
    (loaded,) = load_descriptions([] if request.file == DEFAULT else [request.file], targets)
    report_diagnostics([loaded], "text", strict=False, stream=sys.stderr)
    if loaded.view is None:
        return errors.EXIT_FAILURE
    refuse_windows_device_names([loaded])
    if loaded.diagnostics:
        print_wrapped(workflow_message("accept_warning", code=loaded.diagnostics[0].code), "", stream=sys.stderr)
    outcome = work(build_deployment(request, loaded.view, targets))
    print_wrapped(outcome.text)
    return outcome.status
