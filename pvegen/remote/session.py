"""One call of the scripts on their nodes: who can be reached, the runs themselves, and what they leave."""

from __future__ import annotations

import contextlib
import hashlib
import re
import shutil
import subprocess
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path

from pvegen.catalogue import visible
from pvegen.errors import Refused
from pvegen.remote import refused, said
from pvegen.remote.change import due
from pvegen.remote.joining import let_in
from pvegen.remote.nodes import Cluster, Node
from pvegen.remote.shell import program
from pvegen.remote.ssh import LOST, Shown
from pvegen.remote.team import each
from pvegen.remote.watch import Lost, Watch, last_receipt

_FINGERPRINT = re.compile(r'^fingerprint = "([0-9A-F:]{95})"$', re.MULTILINE)
# So ssh tells what it was shown, with line ends of its own (sshconnect.c: warn_changed_key).
_SENT = re.compile(r"fingerprint for the (\w+) key sent by the remote host is\s+(\S+)\.\s")
# Exit statuses of a script with which its call has done what it is for: check tells by 2 that changes wait.
_GOOD = {"apply": (0,), "check": (0, 2), "verify": (0,), "status": (0,)}
# Where people find the steps of a change on each member.
_CHANGE = "/root/change.sh"
LOGIN = 60.0
"""Seconds within which a login has to be ready; ssh itself waits for a connection only."""
SILENCE = 10.0
"""Seconds after which it is said for which node the desk waits."""


class Session:
    """What is under way on the nodes of a cluster.

    call: apply, check, verify, or status, which only brings receipts; words: what the scripts get behind it;
    statuses: node -> how its run ended; receipts: node -> the bytes that it has left; good: statuses with which the
    call is done. ask: gives root's password, for nodes that join through the API; place: a folder of the desk's in
    which it is noted where a script runs, for the call after one that was killed. by_people: where the cluster stands,
    as change.sh says it, where people have something to do before the scripts fit.
    """

    def __init__(
        self,
        cluster: Cluster,
        nodes: Sequence[Node],
        call: str,
        words: Sequence[str],
        ask: Callable[[], str],
        place: Path | None = None,
    ) -> None:
        self.statuses: dict[str, int] = {}
        self.receipts: dict[str, bytes] = {}
        self.good = _GOOD[call]
        self._cluster, self._nodes, self._call, self._words = cluster, nodes, call, words
        self._all = {node.name: node for node in cluster.nodes}
        self._width = max(len(node.name) for node in cluster.nodes)
        self.by_people = ""
        self._members: set[str] = set()
        self._fresh: set[str] = set()
        self._watches: dict[str, Watch] = {}
        self._lock = threading.Lock()
        self._ask, self._password = ask, b""
        self._place = place
        self._stopped = False

    def run(self, jobs: int) -> bool:
        """Run the call on every node, `jobs` at a time; whether all went well. An apply that fails is the last."""
        nodes = self._greet()
        members = [node for node in self._cluster.nodes if node.name in self._members]
        if self._call == "apply" and members and "--only" not in self._words and not self._is_ready(members, nodes):
            self._leave()
            return False
        if any(self._joins_by_api(node) for node in nodes):
            self._password = f"{self._ask()}\n".encode()
        try:
            each(self._on, nodes, jobs, self._stop)
            return all(self.statuses.get(node.name) in self.good for node in self._nodes)
        finally:
            self._leave()

    def _is_ready(self, members: Sequence[Node], nodes: Sequence[Node]) -> bool:
        """Whether the cluster is one that the scripts fit.

        Where it is not, each node gets the addresses that a new link needs, and people get change.sh.
        """
        change = due(self._cluster, members[0], self._fresh)
        if change is None:
            return True
        for node in [node for node in members if node in nodes and change.network]:
            if not self._on(node, ["--only", change.network[node.name]]):
                return False
        sum_of_script = hashlib.sha256(change.script).hexdigest()
        for node in members:
            node.way.run(program("put", file=_CHANGE, sum=sum_of_script), change.script)
        done = members[0].way.run(program("change", file=_CHANGE))
        if done.status == 0:
            return True
        self.by_people = done.out.partition("pvegen-change\n")[2].rstrip() or done.err.strip()
        for name in change.gone if change.is_first else ():
            self.by_people += "\n\n" + said("carry", node=name, member=members[0].name, file=_CHANGE)
        return not change.is_first

    def _leave(self) -> None:
        """End all connections; what runs on nodes goes on."""
        for node in self._cluster.nodes:
            node.way.leave()

    def _greet(self) -> list[Node]:
        """The nodes on which root gets in. An apply is Refused where one that has a part in it is not among them."""
        members = {node.joins for node in self._nodes if self._call == "apply"}
        nodes = [node for node in self._cluster.nodes if node in self._nodes or node.name in members]
        wrong: dict[str, str] = {}

        def greet(node: Node) -> bool:
            if why := self._what_is_wrong(node):
                wrong[node.name] = why
            return True

        each(greet, nodes, 1 if isinstance(nodes[0].way, Shown) else len(nodes), self._leave)
        # Whoever is in the cluster needs no member to join through.
        needed = {*(node.name for node in self._nodes), *(node.joins for node in self._nodes if self._joins(node))}
        missing = [node for node in nodes if node.name in wrong and node.name in needed]
        if missing and (self._call == "apply" or len(missing) == len(self._nodes)):
            raise Refused("\n".join([*(wrong[node.name] for node in missing), *_advice(missing, wrong)]))
        for node in missing:
            self.statuses[node.name] = LOST
            self._teller(node)(wrong[node.name])
        return [node for node in self._nodes if node not in missing]

    def _what_is_wrong(self, node: Node) -> str:
        """Why nothing can be run on a node; "" where root gets in."""
        destination = node.way.destination
        waits = said("login_waits", destination=destination, seconds=round(LOGIN))
        silent = threading.Timer(SILENCE, self._teller(node), [waits])
        silent.daemon = True
        silent.start()
        try:
            done = node.way.run(program("greet"), limit=LOGIN)
        except subprocess.TimeoutExpired:
            return said("login_hangs", node=node.name, destination=destination, seconds=round(LOGIN))
        finally:
            silent.cancel()
        if "IDENTIFICATION HAS CHANGED" in done.err:
            known = node.way.known_as() or destination.rpartition("@")[2]
            sent = _SENT.search(done.err)
            kind, shown = (sent[1].lower(), sent[2]) if sent else ("ed25519", "another one")
            file = f"/etc/*ssh/ssh_host_{kind}_key.pub"
            return said("other_host_key", node=node.name, shown=shown, file=file, known=known)
        found = [line.split() for line in done.out.splitlines() if line.startswith("pvegen-node ")]
        if not found and "Permission denied" in done.err and self._place and self._note(self._place, node).exists():
            return said("still_runs", node=node.name)
        if not found:
            why = (done.err if done.status == LOST else done.out + done.err).strip().rpartition("\n")[2]
            return said("unreachable", node=node.name, destination=destination, why=why)
        if found[-1][1] != "0":
            return said("not_root", node=node.name, destination=destination, user=found[-1][1])
        if found[-1][2:] == ["member"]:
            self._members.add(node.name)
        if found[-1][2:] == ["new"]:
            self._fresh.add(node.name)
        return ""

    def _on(self, node: Node, more: Sequence[str] = ()) -> bool:
        """The whole of the call on one node; whether others may follow. more: further words for its script."""
        if self._call == "status":
            self.receipts[node.name] = last_receipt(node.way, self._cluster.name, node.name)
            self.statuses[node.name] = 0
            return True
        tell = self._teller(node)
        watch = self._watches[node.name] = Watch(node.way, node.name, tell)
        if self._stopped:
            return False
        try:
            self._put(node)
            with self._way_to_member(node):
                words = [node.file, self._call, *more, *self._words, *self._by_api(node), "--receipt", node.receipt]
                given = self._password if self._joins_by_api(node) else b""
                with self._noted(node):
                    self.statuses[node.name] = watch.run(words, node.receipt, given)
            self.receipts[node.name] = watch.receipt(node.receipt)
        except (Refused, Lost) as error:
            self.statuses[node.name] = 1
            tell(str(error))
        finally:
            self._watches.pop(node.name, None)
        return self._call != "apply" or self.statuses[node.name] == 0

    def _note(self, place: Path, node: Node) -> Path:
        return place / f".{node.name}.running"

    @contextlib.contextmanager
    def _noted(self, node: Node) -> Iterator[None]:
        """A file is there while an apply runs on the node, or nobody knows whether it does."""
        if self._place is None or self._call != "apply":
            yield
            return
        self._place.mkdir(parents=True, exist_ok=True)
        self._note(self._place, node).touch()
        yield
        self._note(self._place, node).unlink(missing_ok=True)

    def _put(self, node: Node) -> None:
        """Put the node's script in its place there."""
        put = node.way.run(program("put", file=node.file, sum=node.sum), node.script, source=node.source)
        if put.status:
            raise refused("not_put", node=node.name, why=put.err.strip())

    def _joins(self, node: Node) -> bool:
        """Whether the node is about to join."""
        return self._call == "apply" and bool(node.joins) and node.name not in self._members

    def _joins_by_api(self, node: Node) -> bool:
        return self._joins(node) and self._cluster.join == "api"

    def _by_api(self, node: Node) -> list[str]:
        """Further words for a node that joins through the API: how it knows its member, and where the password is."""
        if not self._joins_by_api(node):
            return []
        member = self._all[node.joins]
        self._put(member)
        done = member.way.run(program("fingerprint", file=member.file))
        found = _FINGERPRINT.search(done.out)
        if found is None:
            raise refused("no_fingerprint", node=node.name, member=member.name, why=(done.out + done.err).strip())
        return ["--fingerprint", found[1], "--password-fd", "0"]

    def _way_to_member(self, node: Node) -> contextlib.AbstractContextManager[None]:
        """What has to be so on the member while this node joins over ssh, if it is about to."""
        if self._call != "apply":
            return contextlib.nullcontext()
        closed = node.way.run(program("keys", "close", join_minutes=self._cluster.join_minutes))
        if closed.status:
            self._teller(node)(said("left_open", node=node.name))
        if not self._joins(node) or self._joins_by_api(node) or self._cluster.trust == "keys":
            return contextlib.nullcontext()
        member = self._all[node.joins]
        return let_in(node, member, self._cluster, self._teller(member))

    def _stop(self) -> None:
        """At the first ^C."""
        print(said("interrupted"), flush=True)
        self._stopped = True
        for watch in list(self._watches.values()):
            watch.stop()

    def _teller(self, node: Node) -> Callable[[str], None]:
        """Takes the lines of one node, and shows each with its name in front."""

        def tell(text: str) -> None:
            with self._lock:
                for line in text.removeprefix(f"{node.name}: ").split("\n"):
                    print(f"{node.name:<{self._width}}  {visible(line)}".rstrip(), flush=True)

        return tell


def _is_shut(why: str) -> bool:
    """Whether it is a key that lacks, by the words of ssh."""
    return "Permission denied" in why or "Host key verification failed" in why


def _advice(missing: Sequence[Node], wrong: Mapping[str, str]) -> list[str]:
    """What to do about nodes on which nothing can be run; wrong: node -> why."""
    shut = [node for node in missing if _is_shut(wrong[node.name])]
    lines = [said("nothing_done")]
    # So begins what ssh says where it has not got to a node at all.
    if any(": ssh: " in why for why in wrong.values()):
        lines.append(said("other_name"))
    if shut:
        text = "copy_id" if shutil.which("ssh-copy-id") else "copy_id_by_hand"
        commands = [] if _has_key() else [said("new_key")]
        commands += [said(text, destination=node.way.destination) for node in shut]
        lines += [said("let_yourself_in"), *(f"  {command}" for command in commands), said("password_refused")]
    return lines


def _has_key() -> bool:
    """Whether this desk has a key that ssh-copy-id would take: the agent's, or a file of its own."""
    if any((Path.home() / ".ssh").glob("id*.pub")):
        return True
    add = shutil.which("ssh-add")
    return add is not None and subprocess.run([add, "-L"], capture_output=True, check=False).returncode == 0
