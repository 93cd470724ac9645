"""The command line: parses and dispatches. What each call takes stands in `calls`, what it does in `commands`."""

from __future__ import annotations

import gc
import sys
from collections.abc import Sequence

import click

from pvegen import __version__, errors
from pvegen.calls import description, nodes, parameters, review

_FIRST = ("init", "check", "build", "run")


class _Commands(click.Group):
    """All commands: first those that lead from nothing to a cluster."""

    def list_commands(self, context: click.Context) -> list[str]:
        return list(dict.fromkeys([*_FIRST, *sorted(self.commands)]))


@click.group(
    cls=_Commands,
    context_settings={"help_option_names": ["-h", "--help"]},
    epilog="Exit status: 0 done; 1 mistakes in a description; 2 wrong call; 3 a bug; 4 stale (build --check), "
    "changes (diff --exit-code, run check).",
)
@click.version_option(__version__, prog_name="pvegen", message="%(prog)s %(version)s")
def cli() -> None:
    """Compile one description of a Proxmox VE cluster into one shell script for each node.

    FILE is a description, cluster.toml if none is named, - for standard input.
    """


for _module in (description, review, nodes):
    for _call in vars(_module).values():
        if isinstance(_call, click.Command):
            cli.add_command(_call)


def run(arguments: Sequence[str]) -> int:
    """Run one command line; its exit status. Exceptions other than those of a wrong call pass through."""
    if (answered := parameters.handle_shell_completion(cli)) is not None:
        return answered
    try:
        # Not cli.main(), which would answer some exceptions by itself.
        with cli.make_context("pvegen", list(arguments), obj=list(arguments)) as context:
            return int(cli.invoke(context) or 0)
    except click.exceptions.Exit as leave:
        return leave.exit_code
    except click.Abort:
        raise errors.abort_prompt() from None
    except click.ClickException as error:
        error.show()
        return errors.EXIT_USAGE


def main() -> None:
    """The command `pvegen`."""
    code = errors.run_with_error_handling(run, parameters.expand_windows_globs(sys.argv[1:]))
    # The process ends: Python need not look through all that is left of it.
    gc.freeze()
    sys.exit(code)
