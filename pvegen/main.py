"""The command line: lists the commands and dispatches to their modules in `pvegen.commands`."""

import gc
import os
import sys
from collections.abc import Iterable, Sequence
from importlib import import_module
lazy from glob import glob

import click
lazy from click.shell_completion import FishComplete, get_completion_class, shell_complete

from pvegen import __version__
from pvegen.messages import errors
lazy from pvegen.commands.guesses import add_hint
lazy from pvegen.messages import catalogue

COMMANDS = {
    "init": ("init", "Create a description to start from."),
    "plan": ("plan", "Show what would change on the nodes, and save that plan."),
    "apply": ("apply", "Make the nodes match the description, after one question."),
    "verify": ("verify", "Test that the nodes are as described, and look for faults."),
    "pull": ("pull", "Edit the description to keep changes made in the cluster."),
    "status": ("status", "Show the result of each node's latest scheduled check."),
    "log": ("log", "Show who has applied which changes, and when."),
    "update": ("update", "Install updates and reboot, one node at a time."),
    "stop": ("stop", "Power off one node for a repair, or the whole cluster."),
    "start": ("start", "Bring the guests back after a stop and power-on."),
    "secret": ("secret", "Set a password, key or certificate, or create a token."),
    "check": ("check", "Report all errors and warnings in descriptions."),
    "build": ("build", "Compile descriptions to DIR/<cluster>/<node>.sh."),
    "run": ("run", "Run the built scripts on their nodes over ssh."),
    "answer": ("answer", "Write answer files for automated installation."),
    "bundle": ("bundle", "Pack a built folder into one file for air-gapped nodes."),
    "diff": ("diff", "Show the effects and risks of a description change."),
    "explain": ("explain", "Explain an error code, a description key or a term."),
    "import": ("import_", "Create the description of an existing cluster."),
    "medium": ("medium", "Download the packages that air-gapped nodes need."),
    "migrate": ("migrate", "Convert a description of format 1 or 2 to format 3."),
    "probe": ("probe", "Print a script that collects a node's facts for import."),
    "receipts": ("receipts", "Combine the receipts of all nodes into one table."),
    "runtime": ("runtime", "Print the runtime, the code that all scripts share."),
    "schema": ("schema", "Print the JSON Schema of a description, for editors."),
    "show": ("show", "Print a description with all derived values filled in."),
    "sign": ("sign", "Sign bundles and print how to verify them on a node."),
    "targets": ("targets", "List the supported operating systems."),
    "trace": ("trace", "Show where a line or step of a script comes from."),
    "verify-bundle": ("verify_bundle", "Verify a bundle's integrity and signature."),
}
"""Command name -> (module in `pvegen.commands`, first line of its help)."""

COMMANDS_BY_TASK = {
    "Describe a cluster": ("init", "import", "check", "explain"),
    "Build and review": ("build", "diff", "runtime"),
    "Apply over SSH": ("plan", "apply", "verify", "secret"),
    "Set up air-gapped nodes": ("bundle", "medium", "receipts"),
    "Follow changes in the cluster": ("status", "pull", "log"),
    "Install and maintain nodes": ("answer", "update", "stop", "start"),
}
"""The sections of `pvegen --help`, in the order in which a new user meets them."""

EVERYDAY_COMMANDS = [*names for names in COMMANDS_BY_TASK.values()]
"""The commands that `pvegen --help` lists."""

_NAME_WIDTH = max(map(len, EVERYDAY_COMMANDS))

COMPLETION_VARIABLE = "_PVEGEN_COMPLETE"
"""The environment variable through which a shell requests completion, such as bash_source or bash_complete."""


def load_command(name: str) -> click.Command:
    """Imports the module of a command and returns its `command`."""
    command: click.Command = import_module(f"pvegen.commands.{COMMANDS[name][0]}").command
    return command


def _write_commands(formatter: click.HelpFormatter, heading: str, names: Iterable[str]) -> None:
    with formatter.section(heading):
        formatter.write_dl([(name.ljust(_NAME_WIDTH), COMMANDS[name][1]) for name in names])


def _write_everyday_commands(formatter: click.HelpFormatter) -> None:
    for task, names in COMMANDS_BY_TASK.items():
        _write_commands(formatter, task, names)


def _print_full_help(context: click.Context, _: click.Parameter, is_given: bool) -> None:
    """Prints all commands, and the options that the commands' own help leaves out, and exits."""
    if not is_given or context.resilient_parsing:
        return
    formatter = context.make_formatter()
    _write_everyday_commands(formatter)
    _write_commands(formatter, "Other commands", sorted(COMMANDS.keys() - EVERYDAY_COMMANDS))
    hidden = {
        f"{option.opts[0]} {option.metavar or ''}".rstrip(): option.help or ""
        for name in COMMANDS
        for option in load_command(name).params
        if isinstance(option, click.Option) and option.hidden
    }
    with formatter.section("Developer options of the commands that read or build a description"):
        formatter.write_dl(sorted(hidden.items()))
    print(formatter.getvalue(), end="")
    context.exit()


class _LazyGroup(click.Group):
    """A click command group that imports only the selected subcommand, so that `pvegen --help` starts quickly."""

    def list_commands(self, ctx: click.Context) -> list[str]:
        return list(self.commands)

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        _write_everyday_commands(formatter)

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        name, _, rest = super().resolve_command(ctx, args)
        return name, load_command(name) if name else None, rest


@click.group(
    cls=_LazyGroup,
    commands=[click.Command(name, help=summary) for name, (_, summary) in COMMANDS.items()],
    context_settings={"help_option_names": ["-h", "--help"]},
    epilog="Exit status: 0 success; 1 errors in a description, or the command failed; 2 usage error; "
    "3 a bug in pvegen; 4 changes are pending, or something else is left to do.",
)
@click.version_option(__version__, prog_name="pvegen", message="%(prog)s %(version)s")
@click.option(
    "--help-all",
    is_flag=True,
    is_eager=True,
    expose_value=False,
    callback=_print_full_help,
    help="List the other commands, and the developer options.",
)
def cli() -> None:
    """Compile the description of a Proxmox VE cluster into one standalone shell script per node.

    To start, run `pvegen init`. To make a change, edit the description and run `pvegen apply`.

    Commands that take a description FILE default to cluster.toml. Use - for standard input.
    """


def run(arguments: Sequence[str]) -> int:
    """Runs one command line and returns its exit status. Only usage errors are handled here."""
    if instruction := os.environ.get(COMPLETION_VARIABLE):
        return _handle_shell_completion(instruction)
    try:
        # cli.main() would handle some exceptions itself, with other messages and exit statuses.
        with cli.make_context("pvegen", list(arguments)) as context:
            return int(cli.invoke(context) or 0)
    except click.exceptions.Exit as request:
        return request.exit_code
    except click.Abort:
        raise errors.abort_prompt() from None
    except (click.NoSuchCommand, click.NoSuchOption) as error:
        add_hint(error).show()
        return errors.EXIT_USAGE
    except click.ClickException as error:
        error.show()
        return errors.EXIT_USAGE


def _handle_shell_completion(instruction: str) -> int:
    """Prints the completion script or the completions that a shell requested, and returns the exit status."""
    # Click's template for fish would cut off a help text at its first comma.
    FishComplete.source_template = FishComplete.source_template.replace('split ","', 'split -m 1 ","')
    if get_completion_class(instruction.partition("_")[0]) is None:
        message = catalogue.format_message("call", "unknown_shell", variable=COMPLETION_VARIABLE, value=instruction)
        errors.print_error(message)
        return errors.EXIT_USAGE
    return shell_complete(cli, {}, "pvegen", COMPLETION_VARIABLE, instruction)


def expand_windows_globs(arguments: Iterable[str]) -> list[str]:
    """Expands file name patterns in the arguments on Windows, whose shells leave that to the program."""
    if os.name != "nt":
        return list(arguments)
    return [*(sorted(glob(argument)) or [argument]) for argument in arguments]


def main() -> None:
    """Runs the `pvegen` command and exits with its status."""
    status = errors.run_with_error_handling(run, expand_windows_globs(sys.argv[1:]))
    # Skips the garbage collection at exit, which would only cost time.
    gc.freeze()
    sys.exit(status)
