"""`pvegen secret`: builds the description, and sets one secret or all missing ones."""

import contextlib
import sys
from typing import Any

import click

from pvegen.commands import options
from pvegen.commands.secret_input import SecretFiles, set_secrets, validate_secret_arguments
from pvegen.commands.workflow.command_line import build_description, deployment_options, node_option
from pvegen.commands.workflow.request import Request
from pvegen.describe.load import DEFAULT


@click.command("secret")
@click.argument("names", nargs=-1, metavar="[NAME]")
@click.option(
    "--data-file",
    type=options.FILE,
    metavar="FILE",
    help="Read the value from FILE. Default: standard input, or a prompt on a terminal.",
)
@click.option("--cert-file", type=options.FILE, metavar="FILE", help="For certificate: the certificate chain.")
@click.option(
    "--key-file", type=options.FILE, metavar="FILE", help="For certificate: its private key, if it is in another file."
)
@click.option(
    "--description", "file", type=options.FILE, default=DEFAULT, metavar="FILE", help="Default: cluster.toml."
)
@node_option
@deployment_options
@click.option("--verbose", "-v", is_flag=True, help="Show all output of the scripts.")
def command(names: tuple[str, ...], only: tuple[str, ...], **given: Any) -> int:
    """Set a password, key or certificate, or create a token.

    It builds the description first. NAME is a secret such as user/anna@pve or storage/pbs. Without NAME it asks for
    each missing secret, or lists them if there is no terminal.

    Exit status: 0 done; 4 secrets are still missing; 1 it has failed.
    """
    files = SecretFiles(given.pop("data_file"), given.pop("cert_file"), given.pop("key_file"))
    validate_secret_arguments(names, files)
    request = Request(**given)
    if request.file == "-":
        raise click.UsageError("--description needs a file, because standard input is for the secret.")
    # Standard output is reserved for tokens.
    with contextlib.redirect_stdout(sys.stderr):
        deployment = build_description(request)
    nodes = deployment.cluster.select_nodes(only)
    return set_secrets(names, nodes, files, deployment.advice, are_chosen=bool(only), verbose=request.verbose)
