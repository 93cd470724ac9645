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

from pvegen.catalogue import escape_unprintable
from pvegen.errors import UserError
from pvegen.remote import run_error, run_message
from pvegen.remote.change import find_manual_change
from pvegen.remote.join_access import grant_temporary_ssh_access
from pvegen.remote.nodes import Cluster, Node
from pvegen.remote.parallel import run_parallel
from pvegen.remote.script_run import RunLostError, ScriptRun, fetch_last_receipt
from pvegen.remote.shell import build_remote_command
from pvegen.remote.ssh import LOST, DryRunSsh

_FINGERPRINT = re.compile(r'^fingerprint = "([0-9A-F:]{95})"$', re.MULTILINE)
# So ssh tells what it was shown, with line ends of its own (sshconnect.c: warn_changed_key).
_SENT = re.compile(r"fingerprint for the (\w+) key sent by the remote host is\s+(\S+)\.\s")
# Exit statuses of a script with which its call has done what it is for: check tells by 2 that changes wait.
_GOOD = {"apply": (0,), "check": (0, 2), "verify": (0,), "status": (0,)}
# Where people find the steps of a change on each member.
_CHANGE = "/root/change.sh"
LOGIN_TIMEOUT = 60.0
"""Seconds within which a login has to be ready; ssh itself waits for a connection only."""
LOGIN_NOTICE_DELAY = 10.0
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
        self._watches: dict[str, ScriptRun] = {}
        self._lock = threading.Lock()
        self._ask, self._password = ask, b""
        self._place = place
        self._stopped = False

    def run(self, jobs: int) -> bool:
        """Run the call on every node, `jobs` at a time; whether all went well. An apply that fails is the last."""
        nodes = self._find_reachable_nodes()
        members = [node for node in self._cluster.nodes if node.name in self._members]
        if (
            self._call == "apply"
            and members
            and "--only" not in self._words
            and not self._prepare_manual_change(members, nodes)
        ):
            self._disconnect_all()
            return False
        if any(self._joins_by_api(node) for node in nodes):
            self._password = f"{self._ask()}\n".encode()
        try:
            run_parallel(self._run_on_node, nodes, jobs, self._stop_scripts)
            return all(self.statuses.get(node.name) in self.good for node in self._nodes)
        finally:
            self._disconnect_all()

    def _prepare_manual_change(self, members: Sequence[Node], nodes: Sequence[Node]) -> bool:
        """Whether the cluster is one that the scripts fit.

        Where it is not, each node gets the addresses that a new link needs, and people get change.sh.
        """
        change = find_manual_change(self._cluster, members[0], self._fresh)
        if change is None:
            return True
        for node in [node for node in members if node in nodes and change.network]:
            if not self._run_on_node(node, ["--only", change.network[node.name]]):
                return False
        sum_of_script = hashlib.sha256(change.script).hexdigest()
        for node in members:
            node.way.run(build_remote_command("put", file=_CHANGE, sum=sum_of_script), change.script)
        done = members[0].way.run(build_remote_command("change", file=_CHANGE))
        if done.status == 0:
            return True
        self.by_people = done.out.partition("pvegen-change\n")[2].rstrip() or done.err.strip()
        for name in change.gone if change.is_first else ():
            self.by_people += "\n\n" + run_message("carry", node=name, member=members[0].name, file=_CHANGE)
        return not change.is_first

    def _disconnect_all(self) -> None:
        """End all connections; what runs on nodes goes on."""
        for node in self._cluster.nodes:
            node.way.disconnect()

    def _find_reachable_nodes(self) -> list[Node]:
        """The nodes on which root gets in. An apply is Refused where one that has a part in it is not among them."""
        members = {node.joins for node in self._nodes if self._call == "apply"}
        nodes = [node for node in self._cluster.nodes if node in self._nodes or node.name in members]
        wrong: dict[str, str] = {}

        def greet(node: Node) -> bool:
            if why := self._diagnose_login(node):
                wrong[node.name] = why
            return True

        run_parallel(greet, nodes, 1 if isinstance(nodes[0].way, DryRunSsh) else len(nodes), self._disconnect_all)
        # Whoever is in the cluster needs no member to join through.
        needed = {
            *(node.name for node in self._nodes),
            *(node.joins for node in self._nodes if self._is_about_to_join(node)),
        }
        missing = [node for node in nodes if node.name in wrong and node.name in needed]
        if missing and (self._call == "apply" or len(missing) == len(self._nodes)):
            raise UserError("\n".join([*(wrong[node.name] for node in missing), *_list_login_advice(missing, wrong)]))
        for node in missing:
            self.statuses[node.name] = LOST
            self._make_node_printer(node)(wrong[node.name])
        return [node for node in self._nodes if node not in missing]

    def _diagnose_login(self, node: Node) -> str:
        """Why nothing can be run on a node; "" where root gets in."""
        destination = node.way.destination
        waits = run_message("login_waits", destination=destination, seconds=round(LOGIN_TIMEOUT))
        silent = threading.Timer(LOGIN_NOTICE_DELAY, self._make_node_printer(node), [waits])
        silent.daemon = True
        silent.start()
        try:
            done = node.way.run(build_remote_command("greet"), limit=LOGIN_TIMEOUT)
        except subprocess.TimeoutExpired:
            return run_message("login_hangs", node=node.name, destination=destination, seconds=round(LOGIN_TIMEOUT))
        finally:
            silent.cancel()
        if "IDENTIFICATION HAS CHANGED" in done.err:
            known = node.way.get_host_key_name() or destination.rpartition("@")[2]
            sent = _SENT.search(done.err)
            kind, shown = (sent[1].lower(), sent[2]) if sent else ("ed25519", "another one")
            file = f"/etc/*ssh/ssh_host_{kind}_key.pub"
            return run_message("other_host_key", node=node.name, shown=shown, file=file, known=known)
        found = [line.split() for line in done.out.splitlines() if line.startswith("pvegen-node ")]
        if (
            not found
            and "Permission denied" in done.err
            and self._place
            and self._get_running_marker_path(self._place, node).exists()
        ):
            return run_message("still_runs", node=node.name)
        if not found:
            why = (done.err if done.status == LOST else done.out + done.err).strip().rpartition("\n")[2]
            return run_message("unreachable", node=node.name, destination=destination, why=why)
        if found[-1][1] != "0":
            return run_message("not_root", node=node.name, destination=destination, user=found[-1][1])
        if found[-1][2:] == ["member"]:
            self._members.add(node.name)
        if found[-1][2:] == ["new"]:
            self._fresh.add(node.name)
        return ""

    def _run_on_node(self, node: Node, more: Sequence[str] = ()) -> bool:
        """The whole of the call on one node; whether others may follow. more: further words for its script."""
        if self._call == "status":
            self.receipts[node.name] = fetch_last_receipt(node.way, self._cluster.name, node.name)
            self.statuses[node.name] = 0
            return True
        tell = self._make_node_printer(node)
        watch = self._watches[node.name] = ScriptRun(node.way, node.name, tell)
        if self._stopped:
            return False
        try:
            self._upload_script(node)
            with self._open_access_to_member(node):
                words = [
                    node.script_path,
                    self._call,
                    *more,
                    *self._words,
                    *self._build_api_join_arguments(node),
                    "--receipt",
                    node.receipt_path,
                ]
                given = self._password if self._joins_by_api(node) else b""
                with self._mark_as_running(node):
                    self.statuses[node.name] = watch.run(words, node.receipt_path, given)
            self.receipts[node.name] = watch.fetch_receipt(node.receipt_path)
        except (UserError, RunLostError) as error:
            self.statuses[node.name] = 1
            tell(str(error))
        finally:
            self._watches.pop(node.name, None)
        return self._call != "apply" or self.statuses[node.name] == 0

    def _get_running_marker_path(self, place: Path, node: Node) -> Path:
        return place / f".{node.name}.running"

    @contextlib.contextmanager
    def _mark_as_running(self, node: Node) -> Iterator[None]:
        """A file is there while an apply runs on the node, or nobody knows whether it does."""
        if self._place is None or self._call != "apply":
            yield
            return
        self._place.mkdir(parents=True, exist_ok=True)
        self._get_running_marker_path(self._place, node).touch()
        yield
        self._get_running_marker_path(self._place, node).unlink(missing_ok=True)

    def _upload_script(self, node: Node) -> None:
        """Put the node's script in its place there."""
        put = node.way.run(
            build_remote_command("put", file=node.script_path, sum=node.checksum), node.script, source=node.source
        )
        if put.status:
            raise run_error("not_put", node=node.name, why=put.err.strip())

    def _is_about_to_join(self, node: Node) -> bool:
        """Whether the node is about to join."""
        return self._call == "apply" and bool(node.joins) and node.name not in self._members

    def _joins_by_api(self, node: Node) -> bool:
        return self._is_about_to_join(node) and self._cluster.join == "api"

    def _build_api_join_arguments(self, node: Node) -> list[str]:
        """Further words for a node that joins through the API: how it knows its member, and where the password is."""
        if not self._joins_by_api(node):
            return []
        member = self._all[node.joins]
        self._upload_script(member)
        done = member.way.run(build_remote_command("fingerprint", file=member.script_path))
        found = _FINGERPRINT.search(done.out)
        if found is None:
            raise run_error("no_fingerprint", node=node.name, member=member.name, why=(done.out + done.err).strip())
        return ["--fingerprint", found[1], "--password-fd", "0"]

    def _open_access_to_member(self, node: Node) -> contextlib.AbstractContextManager[None]:
        """What has to be so on the member while this node joins over ssh, if it is about to."""
        if self._call != "apply":
            return contextlib.nullcontext()
        closed = node.way.run(build_remote_command("keys", "close", join_minutes=self._cluster.join_minutes))
        if closed.status:
            self._make_node_printer(node)(run_message("left_open", node=node.name))
        if not self._is_about_to_join(node) or self._joins_by_api(node) or self._cluster.trust == "keys":
            return contextlib.nullcontext()
        member = self._all[node.joins]
        return grant_temporary_ssh_access(node, member, self._cluster, self._make_node_printer(member))

    def _stop_scripts(self) -> None:
        """At the first ^C."""
        print(run_message("interrupted"), flush=True)
        self._stopped = True
        for watch in list(self._watches.values()):
            watch.stop()

    def _make_node_printer(self, node: Node) -> Callable[[str], None]:
        """Takes the lines of one node, and shows each with its name in front."""

        def tell(text: str) -> None:
            with self._lock:
                for line in text.removeprefix(f"{node.name}: ").split("\n"):
                    print(f"{node.name:<{self._width}}  {escape_unprintable(line)}".rstrip(), flush=True)

        return tell


def _is_ssh_key_error(why: str) -> bool:
    """Whether it is a key that lacks, by the words of ssh."""
    return "Permission denied" in why or "Host key verification failed" in why


def _list_login_advice(missing: Sequence[Node], wrong: Mapping[str, str]) -> list[str]:
    """What to do about nodes on which nothing can be run; wrong: node -> why."""
    shut = [node for node in missing if _is_ssh_key_error(wrong[node.name])]
    lines = [run_message("nothing_done")]
    # So begins what ssh says where it has not got to a node at all.
    if any(": ssh: " in why for why in wrong.values()):
        lines.append(run_message("other_name"))
    if shut:
        text = "copy_id" if shutil.which("ssh-copy-id") else "copy_id_by_hand"
        commands = [] if _has_ssh_key() else [run_message("new_key")]
        commands += [run_message(text, destination=node.way.destination) for node in shut]
        lines += [
            run_message("let_yourself_in"),
            *(f"  {command}" for command in commands),
            run_message("password_refused"),
        ]
    return lines


def _has_ssh_key() -> bool:
    """Whether this desk has a key that ssh-copy-id would take: the agent's, or a file of its own."""
    if any((Path.home() / ".ssh").glob("id*.pub")):
        return True
    add = shutil.which("ssh-add")
    return add is not None and subprocess.run([add, "-L"], capture_output=True, check=False).returncode == 0
