"""The nodes of a built cluster in the order in which they run, each with its script and its ssh connection."""

import hashlib
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from pathlib import Path
from typing import Any

from pvegen.bundle.contents import read_build_folder, read_manifest
from pvegen.compose.all_nodes import count_apply_minutes, count_join_minutes
from pvegen.messages import catalogue
from pvegen.node_output.plans.parser import SavedPlan
from pvegen.remote import run_error
from pvegen.remote.removed_access import ReturnFinder
from pvegen.remote.shell import OTHER_RUN, build_remote_command
from pvegen.remote.ssh import CommandResult, Ssh

HOME = "/root"
# ssh would take a leading hyphen for an option, and accepts no spaces or control characters.
_DESTINATION = re.compile(r"[^\s\x00-\x1f\x7f-][^\s\x00-\x1f\x7f]*")


def format_checksums(files: Mapping[str, bytes]) -> str:
    """Return the checksums of uploaded files for uploads.sh: lines of sha256sum, separated by commas."""
    return ",".join(f"{hashlib.sha256(content).hexdigest()}  {path}" for path, content in files.items())


@dataclass(frozen=True)
class Node:
    """A cluster node on which a script is run over ssh.

    - `script`: the content of its script.
    - `source`: the local file that the script was read from.
    - `joins`: the cluster member through which the node joins.
    - `plan`: the reviewed list of changes that the script may make, if any.
    - `action`: the script's action, which selects the folder of its files on the node.
    """

    name: str
    script: bytes
    source: Path
    joins: str
    address: str
    ssh: Ssh
    plan: SavedPlan | None = None
    action: str = "apply"

    @property
    def folder(self) -> str:
        """The folder on the node for the script and its plan.

        Updates and the administrator rely on the script in /root, so all actions but apply use a folder for each build.
        It outlasts the run, because the script's advice may name it.
        """
        if self.action == "apply":
            return HOME
        return f"{HOME}/.pvegen-scripts/{hashlib.sha256(self.script).hexdigest()[:12]}"

    @property
    def script_path(self) -> str:
        """The path of the script on the node."""
        return f"{self.folder}/{self.name}.sh"

    @property
    def receipt_path(self) -> str:
        """The path on the node to which the script writes its receipt. `pvegen status` reads the one in /root."""
        return f"{HOME if self.action == 'verify' else self.folder}/{self.name}.receipt"

    @property
    def plan_path(self) -> str:
        """The path on the node of the plan file, which lists the changes that the script intends to make."""
        return f"{self.folder}/{self.name}.plan"

    @property
    def plan_options(self) -> list[str]:
        """The options that restrict the node's script to the changes in its reviewed plan, if it has one."""
        return ["--plan", self.plan_path] if self.plan else []

    @property
    def checksums(self) -> str:
        """The checksums of the files that `upload_script` writes."""
        files = {self.script_path: self.script}
        if self.plan:
            files[self.plan_path] = self.plan.content
        return format_checksums(files)

    def run_with_uploads(self, program: str, stdin: bytes = b"", arguments: Sequence[str] = ()) -> CommandResult:
        """Run a file of programs/ that starts the node's script. Raises UserError if another run has replaced that."""
        command = build_remote_command(
            "uploads", program, arguments=arguments, file=self.script_path, checksums=self.checksums
        )
        result = self.ssh.run(command, stdin)
        if result.status == OTHER_RUN:
            raise run_error("other_run", node=self.name)
        return result

    def upload(self, path: str, content: bytes, source: Path | str = "") -> None:
        """Atomically write a file in `folder`. Raises UserError if that fails.

        `source` is the name of the local file, which is used only in the output of `--dry-run`.
        """
        programs = ["runs", "put"] if self.folder == HOME else ["build_folder", "runs", "put"]
        command = build_remote_command(*programs, file=path, sum=hashlib.sha256(content).hexdigest())
        result = self.ssh.run(command, content, source=source)
        if result.status == OTHER_RUN:
            raise run_error("other_run", node=self.name)
        if result.status:
            raise run_error("not_put", node=self.name, file=path, why=result.err.strip())

    def upload_script(self) -> None:
        """Upload the script to the node, along with the node's reviewed plan file if there is one."""
        self.upload(self.script_path, self.script, self.source)
        if self.plan:
            self.upload(self.plan_path, self.plan.content, Path(self.plan.source))


def disconnect_nodes(nodes: Sequence[Node]) -> None:
    """End all ssh commands for these nodes. Their scripts keep running."""
    for node in nodes:
        node.ssh.disconnect()


@dataclass(frozen=True)
class Cluster:
    """A cluster as loaded from its build folder, ready to be run over ssh.

    `stated` is the whole cluster description. `join`, `trust` and `limits` are its settings of the same name.
    `find_returns` searches the description's git history for removed access that was put back. That is only a hint:
    an apply follows it if `is_plan_confirmed`, that is, if a person answers the question or has reviewed saved plans.
    `has_question` is true only in the first case.
    """

    name: str
    folder: Path
    join: str
    trust: str
    limits: Mapping[str, int]
    nodes: Sequence[Node]
    stated: Mapping[str, Any]
    find_returns: ReturnFinder | None = None
    is_plan_confirmed: bool = False
    has_question: bool = False

    @property
    def names(self) -> list[str]:
        """The names of the nodes, beginning with the first node, which applies the cluster-wide settings."""
        return [node.name for node in self.nodes]

    @property
    def join_minutes(self) -> int:
        """The maximum minutes that joining the cluster may take."""
        return count_join_minutes(self.limits)

    @property
    def apply_minutes(self) -> int:
        """An upper bound for the duration of apply, including a network change and every timeout."""
        return count_apply_minutes(self.limits)

    def select_nodes(self, names: Sequence[str]) -> list[Node]:
        """Return the named nodes in run order, or all without any name. Raises UserError for an unknown one."""
        if unknown := [name for name in names if name not in self.names]:
            raise run_error("no_node", node=unknown[0], nodes=", ".join(self.names))
        return [node for node in self.nodes if not names or node.name in names]

    def prepare_next_run(self, plans: Mapping[str, SavedPlan]) -> Cluster:
        """Return the cluster for another session, with the same logins and with only these plans."""
        nodes = [replace(node, ssh=node.ssh.renew(), plan=plans.get(node.name)) for node in self.nodes]
        return replace(self, nodes=nodes)


def load_cluster(
    folder: Path, hosts: Sequence[str], create_ssh: Callable[[str, str], Ssh], user: str = "root"
) -> Cluster:
    """Load the cluster from a build folder. Raises UserError if the folder was modified after the build.

    `hosts` are NODE=DESTINATION overrides for ssh, and `user` is the account wherever they name none. `create_ssh` is
    called with each node's destination and described address.
    """
    _, files = read_build_folder(folder)
    manifest = read_manifest(str(folder), files)
    scripts = {script.file: script for script in manifest.scripts}
    stated = manifest.stated or {}
    try:
        addresses = {str(node["name"]): _get_host_address(node) for node in stated.get("node", ())}
        limits = {name: int(value) for name, value in stated.get("limits", {}).items()}
    except (AttributeError, KeyError, TypeError, ValueError) as error:  # the manifest was edited
        raise catalogue.make_user_error("bundle", "no_manifest", path=folder) from error

    destinations = _parse_host_options(hosts, [script.node for script in manifest.scripts])
    nodes = []
    for file in manifest.order:
        name, joins = scripts[file].node, scripts[file].joins
        address = addresses.get(name, "")
        destination = add_default_user(destinations.get(name) or address or name, user)
        nodes.append(Node(name, files[file], folder / file, joins, address, create_ssh(destination, address)))
    return Cluster(manifest.cluster, folder, manifest.join, manifest.trust, limits, nodes, stated)


def list_unbuilt_nodes(addresses: Mapping[str, str], hosts: Sequence[str], user: str) -> list[Node]:
    """Return nodes without scripts, for a command that only reads them. `addresses` is by node name."""
    destinations = _parse_host_options(hosts, list(addresses))
    nodes = []
    for name, address in addresses.items():
        destination = add_default_user(destinations.get(name) or address or name, user)
        nodes.append(Node(name, script=b"", source=Path(), joins="", address=address, ssh=Ssh(destination, address)))
    return nodes


def _get_host_address(node: Mapping[str, Any]) -> str:
    """Return the node's IPv4 address from `hosts_address` or `address`, or "" if it must be resolved by name."""
    address = str(node.get("hosts_address") or node.get("address", "")).partition("/")[0]
    return address if re.fullmatch(r"[0-9.]+", address) else ""


def _parse_host_options(hosts: Sequence[str], node_names: Sequence[str]) -> dict[str, str]:
    """Parse the --host options into an ssh destination for each named node."""
    destinations = {}
    for host in hosts:
        name, _, destination = host.partition("=")
        if name not in node_names:
            raise run_error("no_node", node=name, nodes=", ".join(node_names))
        if not is_valid_ssh_destination(destination):
            raise run_error("no_destination", host=host, node=name)
        destinations[name] = destination
    return destinations


def is_valid_ssh_destination(text: str) -> bool:
    """Return whether ssh will take this text as a destination, and not as an option."""
    return _DESTINATION.fullmatch(text) is not None


def add_default_user(destination: str, user: str) -> str:
    """Add the account to an ssh destination that names none."""
    if "@" in destination:
        return destination
    scheme, slashes, rest = destination.rpartition("://")
    return f"{scheme}{slashes}{user}@{rest}"


def includes_join(script_options: Sequence[str]) -> bool:
    """Return False if the options of a node script select a single step other than the join."""
    return dict(pairwise(script_options)).get("--only", "join") == "join"
