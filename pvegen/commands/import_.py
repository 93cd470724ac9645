"""`pvegen probe` and `pvegen import`: what nodes tell of themselves, and the description that it comes to."""

from __future__ import annotations

import sys
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from pvegen.bundle import file
from pvegen.describe.writing import commented_toml
from pvegen.errors import UserError, print_error
from pvegen.probe import import_message
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import MAX_SIZE, BrokenFacts, Facts, parse_facts
from pvegen.probe.script import build_probe_script
from pvegen.remote.nodes import default_to_root_user, is_valid_ssh_destination
from pvegen.remote.ssh import Ssh
from pvegen.targets import Targets


def write_probe_script(output: Path | None) -> int:
    """Give the script that runs on a node, its lines ending as a node needs them on every desk."""
    text = build_probe_script().encode()
    if output:
        file.write_atomically(output, text)
    else:
        sys.stdout.flush()
        sys.stdout.buffer.write(text)
    return 0


def import_description(paths: Sequence[Path], hosts: Sequence[str], output: Path | None, *, targets: str | None) -> int:
    """Write the description of the cluster that the facts are of; on standard output where no file is named.

    paths: files of facts; hosts: nodes to ask, as ssh calls them. Mistakes of the description are told, and
    the exit status is 1 then: what runs may be what no description allows.
    """
    if output and output.exists():
        raise UserError(import_message("exists", path=output))
    known = Targets(targets)
    found = _parse_all_facts([*_read_fact_files(paths), *_fetch_facts_over_ssh(hosts)])
    data, notes = import_cluster(found, known)
    text = commented_toml.dump_commented_toml(data, notes)
    if output is None:
        sys.stdout.write(text)
        return 0
    file.write_atomically(output, text.encode())
    print(import_message("written", path=output, count=len(data["node"]), cluster=data["cluster"]["name"]))
    from pvegen.commands.check import check_descriptions

    return check_descriptions([str(output)], targets=targets, strict=False, form="text")


def _read_fact_files(paths: Sequence[Path]) -> Iterator[tuple[str, bytes | str]]:
    """Each file's name and content, or why it cannot be read."""
    for path in paths:
        try:
            with path.open("rb") as stream:
                yield str(path), stream.read(MAX_SIZE + 1)
        except OSError as error:
            yield str(path), import_message("unreadable", path=path, why=error)


def _fetch_facts_over_ssh(hosts: Sequence[str]) -> Iterator[tuple[str, bytes | str]]:
    """The same of nodes, of each what the probe says there."""
    for host in hosts:
        if not is_valid_ssh_destination(host):
            yield host, import_message("no_destination", host=host)
            continue
        done = Ssh(default_to_root_user(host)).run(build_probe_script())
        if done.status:
            yield (
                host,
                import_message(
                    "unreachable", host=default_to_root_user(host), why=done.err.strip().rpartition("\n")[2]
                ),
            )
        else:
            yield host, done.out.encode("utf-8", "surrogateescape")


def _parse_all_facts(texts: Iterable[tuple[str, bytes | str]]) -> list[Facts]:
    """The facts of each node; Refused where one of the texts cannot be used."""
    found: dict[str, Facts] = {}
    wrong = []
    for source, text in texts:
        try:
            if isinstance(text, str):
                wrong.append(text)
                continue
            facts = parse_facts(source, text)
        except BrokenFacts as broken:
            wrong.append(import_message(broken.reason, path=source))
            continue
        if facts.node in found:
            wrong.append(import_message("twice", path=source, other=found[facts.node].source, node=facts.node))
        elif facts.one.get("user", "0") != "0":
            print_error(import_message("not_root", path=source))
        found.setdefault(facts.node, facts)
    if wrong:
        raise UserError("\n".join(wrong))
    return list(found.values())
