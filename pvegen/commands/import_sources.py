"""Collects the facts for `pvegen import`: from files, from the given nodes, and from the other cluster members.

A node's facts are the output of the probe, a read-only script that prints its settings.
"""

import os
from collections.abc import Collection, Sequence
from pathlib import Path

from pvegen.messages.errors import UserError, print_error
from pvegen.probe import import_message
from pvegen.probe.facts import MAX_SIZE, BrokenFacts, Facts, parse_facts
from pvegen.probe.members import find_other_members
from pvegen.probe.script import build_probe_script
from pvegen.remote.login_errors import diagnose_login
from pvegen.remote.nodes import add_default_user, is_valid_ssh_destination
from pvegen.remote.parallel import run_parallel
from pvegen.remote.ssh import LOST, Ssh, is_root_destination


def is_address(argument: str) -> bool:
    """Returns whether an argument names a node. An existing file wins, and so does a name that looks like a file."""
    if os.path.lexists(argument):
        return False
    has_folder = os.path.dirname(argument.removeprefix("ssh://")) != ""
    return not has_folder and not argument.endswith(".facts")


def collect_facts(paths: Sequence[Path], hosts: Sequence[str], user: str, host_tables: Collection[str]) -> list[Facts]:
    """Returns the facts of these files and ssh destinations. With a destination, it also reads the missing members.

    Raises one UserError that lists every unusable input.
    """
    collector = _Collector(host_tables)
    for path in paths:
        collector.read_file(path)
    collector.probe_nodes(hosts, user)
    if collector.problems:
        raise UserError("\n".join(collector.problems))
    if hosts:
        members = find_other_members(list(collector.by_node.values()))
        collector.probe_nodes(list(members.values()), user)
        if collector.problems:
            raise UserError("\n".join([*collector.problems, import_message("members_unread")]))
    return list(collector.by_node.values())


class _Collector:
    """The facts that have been read so far, and a message for each input that is unusable."""

    def __init__(self, host_tables: Collection[str]) -> None:
        self.by_node: dict[str, Facts] = {}
        self.problems: list[str] = []
        self._host_tables = host_tables

    def read_file(self, path: Path) -> None:
        """Adds the facts in a file."""
        try:
            with path.open("rb") as stream:
                self._add(str(path), stream.read(MAX_SIZE + 1))
        except OSError as error:
            self.problems.append(import_message("unreadable", path=path, why=error))

    def probe_nodes(self, hosts: Sequence[str], user: str) -> None:
        """Adds the facts of these ssh destinations, which are read in parallel."""
        outputs: dict[str, bytes] = {}
        errors: dict[str, str] = {}

        def probe(host: str) -> bool:
            try:
                outputs[host] = self._run_probe(host, user)
            except UserError as error:
                errors[host] = str(error)
            return True

        run_parallel(probe, hosts, len(hosts), stop=lambda: None)
        for host in hosts:
            if host in outputs:
                self._add(host, outputs[host])
            else:
                self.problems.append(errors[host])

    def _run_probe(self, host: str, user: str) -> bytes:
        if not is_valid_ssh_destination(host):
            raise UserError(import_message("no_destination", host=host))
        # The script is too long for a command line.
        ssh, script = Ssh(add_default_user(host, user)), build_probe_script(self._host_tables).encode()
        result = ssh.run("sh -s", stdin=script)
        if result.status not in (0, LOST) and not is_root_destination(ssh.destination):
            # An account without sudo can still read a part of the settings. The import then warns of that.
            result = Ssh(ssh.destination, as_root=False).run("sh -s", stdin=script)
        if result.status == 0:
            return result.out.encode("utf-8", "surrogateescape")

        why = result.err.strip().rpartition("\n")[2]
        key = "rejected" if "Permission denied" in why else "unreachable"
        raise UserError(diagnose_login(host, ssh, result) or import_message(key, host=ssh.destination, why=why))

    def _add(self, source: str, output: bytes) -> None:
        try:
            facts = parse_facts(source, output)
        except BrokenFacts as broken:
            self.problems.append(import_message(broken.reason, path=source))
            return
        if other := self.by_node.get(facts.node):
            self.problems.append(import_message("twice", path=source, other=other.source, node=facts.node))
            return
        if facts.one.get("user", "0") != "0":
            print_error(import_message("not_root", path=source))
        if failures := facts.lines.get("failed-query"):
            print_error(import_message("failed_query", path=source, output=" ".join(failures)))
        self.by_node[facts.node] = facts
