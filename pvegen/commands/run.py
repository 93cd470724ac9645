"""`pvegen run`: built scripts, run on their nodes over ssh."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from pathlib import Path

from pvegen import errors
from pvegen.bundle import file
from pvegen.commands.bundle import only_one
from pvegen.commands.password import typed
from pvegen.commands.receipts import receipts as table
from pvegen.remote import nodes, refused, said
from pvegen.remote.by_hand import commands
from pvegen.remote.session import Session
from pvegen.remote.ssh import Shown, Ssh
from pvegen.remote.update import update


def run(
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
    cluster = nodes.load(built or only_one(Path("dist")), hosts, Shown if dry_run else Ssh)
    if unknown := [name for name in only if name not in {node.name for node in cluster.nodes}]:
        raise refused("no_node", node=unknown[0], nodes=", ".join(node.name for node in cluster.nodes))
    if call == "update":
        return update(cluster, words)
    chosen = [node for node in cluster.nodes if not only or node.name in only]
    if call == "status":
        jobs = len(chosen)
    else:
        words = [*_for_people(cluster), *([] if verbose else ["--quiet"]), *words]
    place = receipts / cluster.name
    if dry_run and not verbose:
        print(*commands(cluster, chosen, call, words, lambda node: _kept(place, node, call)), sep="\n")
        return 0
    asked = (lambda: "") if dry_run else (lambda: _password(cluster))
    session = Session(cluster, chosen, call, words, asked, None if dry_run else place)
    well = session.run(1 if dry_run else jobs)
    if dry_run:
        return 0
    if session.by_people and not well:
        print("", said("by_people"), session.by_people, "", said("go_on", options=_options(built, hosts)), sep="\n")
        return errors.STALE
    names, options = [node.name for node in chosen], _options(built, hosts)
    complete = _table(session, cluster, names, place, call)
    _tell_failures(session, names, call)
    if well and session.by_people:
        print(said("left_behind"), session.by_people, "", sep="\n")
    if well and call == "apply":
        print(said("prove", options=options))
    waits = [name for name, status in session.statuses.items() if status == 2]
    if waits and well:
        print(said("waits", nodes=", ".join(waits), options=options))
        return errors.STALE
    if well and call == "check":
        print(said("nothing_waits", options=options))
    is_asked = call in ("verify", "status") and len(chosen) == len(cluster.nodes)
    return 0 if well and (complete or not is_asked) else errors.MISTAKES


def _for_people(cluster: nodes.Cluster) -> list[str]:
    """On a terminal the scripts speak as they do at a console; those of pvegen 0.1.0 know TAP alone."""
    return ["--text"] if sys.stdout.isatty() and all(b"--text" in node.script for node in cluster.nodes) else []


def _options(built: Path | None, hosts: Sequence[str]) -> str:
    """What says to the next call where the same nodes are, each with a blank before it."""
    words = [*(["--built", str(built)] if built else []), *(word for host in hosts for word in ("--host", host))]
    # sh, cmd and PowerShell all read this alike.
    return "".join(f' "{word}"' if " " in word else f" {word}" for word in words)


def _password(cluster: nodes.Cluster) -> str:
    """Root's on the members, typed unseen on a terminal, else a line of standard input."""
    member = next(node.joins for node in cluster.nodes if node.joins)
    if found := typed(said("ask_password", member=member)):
        return found
    raise refused("no_password", cluster=cluster.name)


def _kept(place: Path, node: str, call: str) -> Path:
    """Where the receipt of a node is; that of a check says nothing of what has been done, and has its own place."""
    return place / (f"{node}.check.receipt" if call == "check" else f"{node}.receipt")


def _table(session: Session, cluster: nodes.Cluster, chosen: Sequence[str], place: Path, call: str) -> bool:
    """Keep the receipts, and show all of the cluster's as one table; whether they say that it is complete.

    Of nodes that were not asked now, earlier ones count. What check has found is shown by itself: it says
    nothing of what has been done.
    """
    for name, data in session.receipts.items():
        if data:
            file.write(_kept(place, name, call), data)
    others = [node.name for node in cluster.nodes if node.name not in chosen and call != "check"]
    names = [*(name for name, data in session.receipts.items() if data), *others]
    found = [path for name in names if (path := _kept(place, name, call)).is_file()]
    if not found:
        print(said("no_receipts"))
        return False
    print()
    return table(found, built=cluster.folder, html=None, seen=(), form="text", call=call) == 0


def _tell_failures(session: Session, chosen: Sequence[str], call: str) -> None:
    left = ", ".join(name for name in chosen if name not in session.statuses)
    for name, status in session.statuses.items():
        if status not in session.good:
            text = "failed" if left else "failed_last"
            print(said(text, node=name, call=call, status=status, left=left))
