"""Calls about what is built and its nodes: carry it, run it, bring back what it says."""

from __future__ import annotations

from typing import Any

import click

from pvegen.calls import shared
from pvegen.calls.parameters import FILE, FILE_PATH, FOLDER_PATH, NODE


@click.command()
@click.argument("folders", nargs=-1, type=FOLDER_PATH, metavar="[FOLDER]...")
@click.option(
    "-o",
    "--output",
    "place",
    type=FILE,
    default=".",
    metavar="DIR|FILE.tar",
    help="Write the bundles into DIR, by default the current folder, or a single one to FILE.tar.",
)
@click.option("--iso", is_flag=True, help="Write an ISO image too, for virtual media.")
def bundle(**given: Any) -> int:
    """Pack a built FOLDER into one file to carry to the nodes.

    By default the one in dist/.
    """
    from pvegen.commands.bundle import write_bundles

    return write_bundles(**given)


@click.command()
@click.argument("files", nargs=-1, type=FILE_PATH, metavar="FILE...", required=True)
@click.option(
    "--key",
    type=FILE_PATH,
    metavar="KEY",
    required=True,
    help="An OpenSSH private key, or a public key whose private half the agent has.",
)
def sign(**given: Any) -> int:
    """Sign bundles, and print how a node checks that."""
    from pvegen.commands.sign import sign_bundles

    return sign_bundles(**given)


@click.command("verify-bundle")
@click.argument("path", type=FILE_PATH, metavar="FILE")
@click.option("--key", type=FILE_PATH, metavar="FILE", help="Public keys, one per line; one of them must have signed.")
@click.option(
    "--signature", "signed", type=FILE_PATH, metavar="FILE", help="The signature, if it is not beside the bundle."
)
@click.option("--sum", "digest", metavar="SHA256", help="Check this sum of the bundle instead of a signature.")
@click.option("--no-signature", "unsigned", is_flag=True, help="Check only the bundle's own sums.")
def verify_bundle(**given: Any) -> int:
    """Check that a bundle is complete, and who signed it."""
    from pvegen.commands.verify_bundle import verify_bundle_file

    return verify_bundle_file(**given)


@click.command()
@click.argument("paths", nargs=-1, type=FILE_PATH, metavar="RECEIPT...", required=True)
@click.option(
    "--built", type=FOLDER_PATH, metavar="FOLDER", help="The built folder; by default dist/<cluster>, if it exists."
)
@click.option("--html", type=FILE_PATH, metavar="FILE", help="Write an HTML page too.")
@click.option(
    "--seen", multiple=True, metavar="DIGEST", help="A digest read from a console; its receipt must be among these."
)
@click.option("--format", "form", type=click.Choice(("text", "json")), default="text", show_default=True)
def receipts(**given: Any) -> int:
    """Combine the receipts of all nodes into one table.

    Below it stands what to do next. Exit status 0: the cluster is complete, and no receipt was
    left out because of an error.
    """
    from pvegen.commands.receipts import show_receipts

    return show_receipts(**given)


@click.command()
@click.option("-o", "--output", type=FILE_PATH, metavar="FILE", help="Write to FILE instead of printing.")
def probe(**given: Any) -> int:
    """Print a script that collects a node's facts for import."""
    from pvegen.commands.import_ import write_probe_script

    return write_probe_script(**given)


@click.command("import")
@click.argument("paths", nargs=-1, type=FILE_PATH, metavar="[FACTS]...")
@click.option(
    "--ssh",
    "hosts",
    multiple=True,
    metavar="DESTINATION",
    help="Read the facts from this node over ssh; can be repeated.",
)
@click.option("-o", "--output", type=FILE_PATH, metavar="FILE", help="Write to FILE instead of printing.")
@shared.targets
def import_facts(**given: Any) -> int:
    """Make the description of a running cluster.

    FACTS are files with what the script of `pvegen probe` printed on each node.
    """
    from pvegen.commands.import_ import import_description

    if not given["paths"] and not given["hosts"]:
        raise click.UsageError("Give the FACTS of every node, or --ssh for each.")
    return import_description(**given)


@click.command("run")
@click.argument("call", type=click.Choice(("check", "apply", "verify", "status", "update")))
@click.argument("words", nargs=-1, metavar="[-- OPTION...]")
@click.option(
    "--built", type=FOLDER_PATH, metavar="FOLDER", help="The built folder; by default the only cluster in dist/."
)
@click.option("--node", "only", type=NODE, multiple=True, metavar="NODE", help="Only this node; can be repeated.")
@click.option(
    "--host",
    "hosts",
    multiple=True,
    metavar="NODE=DESTINATION",
    help="The ssh destination of a node; by default root at its described address.",
)
@click.option(
    "--jobs",
    type=click.IntRange(1, 64),
    default=1,
    show_default=True,
    help="The number of nodes at a time, for check and verify.",
)
@click.option(
    "--verbose", "-v", is_flag=True, help="Also show what is already as described, and of a dry run each command whole."
)
@click.option(
    "--receipts",
    type=FOLDER_PATH,
    default="receipts",
    show_default=True,
    metavar="DIR",
    help="Keep the receipts there, in a folder for each cluster.",
)
@click.option("--dry-run", is_flag=True, help="Print what would be run, as commands for a shell.")
def run_scripts(call: str, words: tuple[str, ...], **given: Any) -> int:
    """Run the built scripts on their nodes, over ssh.

    The nodes are run in order; when apply fails on one, it does not start on the next. OPTIONs
    after -- go to the scripts, as in: pvegen run apply -- --only names

    update brings the nodes up to date by update.sh, one after the other.
    status runs nothing: it shows what the nodes have found by their last looks.
    """
    from pvegen.commands.run import run_on_nodes

    if call == "update":
        if given["only"] or given["dry_run"] or given["jobs"] > 1 or not all(word.startswith("/") for word in words):
            raise click.UsageError("update takes all nodes in their turn, and behind -- only the folder of a medium.")
        return run_on_nodes(call, words, **given)
    if given["jobs"] > 1 and call == "apply":
        raise click.UsageError("apply runs on one node after another: --jobs is for check and verify.")
    if words and not words[0].startswith("-"):
        raise click.UsageError(
            f"{words[0]} is no option of the scripts. For one node: --node; for a built folder: --built."
        )
    if words and call == "status":
        raise click.UsageError("status runs no scripts, so they take no options.")
    if taken := {"--receipt", "--password-fd"} & set(words):
        raise click.UsageError(f"{taken.pop()} is not for run, which fetches the receipts itself and asks nothing.")
    return run_on_nodes(call, words, **given)
