"""`pvegen run`: built scripts, run on their nodes over ssh."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from pathlib import Path

from pvegen import errors
from pvegen.bundle import file
from pvegen.commands.bundle import find_only_built_folder
from pvegen.commands.password import prompt_password
from pvegen.commands.receipts import show_receipts
from pvegen.remote import nodes, run_error, run_message
from pvegen.remote.manual_commands import list_manual_commands
from pvegen.remote.session import Session
from pvegen.remote.ssh import DryRunSsh, Ssh
from pvegen.remote.update import run_rolling_update


def run_on_nodes(
    call: str,
    words: Sequence[str],
    *,
    built: Path | None,
    only: Sequence[str],
    hosts: Sequence[str],
    jobs: int,
    dry_run: bool,
    verbose: bool,
    receipts: Path,
) -> int:
    """Run the call on the nodes; 0 where all is done or well, 4 where changes wait, else 1.

    words: options for the scripts; built: the cluster's folder, the one in dist/ if None; only: the nodes'
    names, all if none; hosts: NODE=DESTINATION; verbose: also what is as described; receipts: the folder in which
    each cluster's are kept.
    """
    cluster = nodes.load_cluster(built or find_only_built_folder(Path("dist")), hosts, DryRunSsh if dry_run else Ssh)
    if unknown := [name for name in only if name not in {node.name for node in cluster.nodes}]:
        raise run_error("no_node", node=unknown[0], nodes=", ".join(node.name for node in cluster.nodes))
    if call == "update":
        return run_rolling_update(cluster, words)
    chosen = [node for node in cluster.nodes if not only or node.name in only]
    if call == "status":
        jobs = len(chosen)
    else:
        words = [*_choose_output_options(cluster), *([] if verbose else ["--quiet"]), *words]
    place = receipts / cluster.name
    if dry_run and not verbose:
        print(
            *list_manual_commands(cluster, chosen, call, words, lambda node: _get_receipt_path(place, node, call)),
            sep="\n",
        )
        return 0
    asked = (lambda: "") if dry_run else (lambda: _prompt_member_password(cluster))
    session = Session(cluster, chosen, call, words, asked, None if dry_run else place)
    well = session.run(1 if dry_run else jobs)
    if dry_run:
        return 0
    if session.manual_steps and not well:
        print(
            "",
            run_message("by_people"),
            session.manual_steps,
            "",
            run_message("go_on", options=_format_repeat_options(built, hosts)),
            sep="\n",
        )
        return errors.EXIT_CHANGES
    names, options = [node.name for node in chosen], _format_repeat_options(built, hosts)
    complete = _save_and_summarize_receipts(session, cluster, names, place, call)
    _print_failures(session, names, call)
    if well and session.manual_steps:
        print(run_message("left_behind"), session.manual_steps, "", sep="\n")
    if well and call == "apply":
        print(run_message("prove", options=options))
    waits = [name for name, status in session.statuses.items() if status == 2]
    if waits and well:
        print(run_message("waits", nodes=", ".join(waits), options=options))
        return errors.EXIT_CHANGES
    if well and call == "check":
        print(run_message("nothing_waits", options=options))
    is_asked = call in ("verify", "status") and len(chosen) == len(cluster.nodes)
    return 0 if well and (complete or not is_asked) else errors.EXIT_FAILURE


def _choose_output_options(cluster: nodes.Cluster) -> list[str]:
    """On a terminal the scripts speak as they do at a console; those of pvegen 0.1.0 know TAP alone."""
    return ["--text"] if sys.stdout.isatty() and all(b"--text" in node.script for node in cluster.nodes) else []


def _format_repeat_options(built: Path | None, hosts: Sequence[str]) -> str:
    """What says to the next call where the same nodes are, each with a blank before it."""
    words = [*(["--built", str(built)] if built else []), *(word for host in hosts for word in ("--host", host))]
    # sh, cmd and PowerShell all read this alike.
    return "".join(f' "{word}"' if " " in word else f" {word}" for word in words)


def _prompt_member_password(cluster: nodes.Cluster) -> str:
    """Root's on the members, typed unseen on a terminal, else a line of standard input."""
    member = next(node.joins for node in cluster.nodes if node.joins)
    if found := prompt_password(run_message("ask_password", member=member)):
        return found
    raise run_error("no_password", cluster=cluster.name)


def _get_receipt_path(place: Path, node: str, call: str) -> Path:
    """Where the receipt of a node is; that of a check says nothing of what has been done, and has its own place."""
    return place / (f"{node}.check.receipt" if call == "check" else f"{node}.receipt")


def _save_and_summarize_receipts(
    session: Session, cluster: nodes.Cluster, chosen: Sequence[str], place: Path, call: str
) -> bool:
    """Keep the receipts, and show all of the cluster's as one table; whether they say that it is complete.

    Of nodes that were not asked now, earlier ones count. What check has found is shown by itself: it says
    nothing of what has been done.
    """
    for name, data in session.receipts.items():
        if data:
            file.write_atomically(_get_receipt_path(place, name, call), data)
    others = [node.name for node in cluster.nodes if node.name not in chosen and call != "check"]
    names = [*(name for name, data in session.receipts.items() if data), *others]
    found = [path for name in names if (path := _get_receipt_path(place, name, call)).is_file()]
    if not found:
        print(run_message("no_receipts"))
        return False
    print()
    return show_receipts(found, built=cluster.folder, html=None, seen=(), form="text", call=call) == 0


def _print_failures(session: Session, chosen: Sequence[str], call: str) -> None:
    left = ", ".join(name for name in chosen if name not in session.statuses)
    for name, status in session.statuses.items():
        if status not in session.success_statuses:
            text = "failed" if left else "failed_last"
            print(run_message(text, node=name, call=call, status=status, left=left))
