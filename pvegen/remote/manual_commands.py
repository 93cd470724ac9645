"""The output of `--dry-run`: plain ssh commands that are equivalent to `pvegen run`."""

from __future__ import annotations

import shlex
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

from pvegen.remote import run_message
from pvegen.remote.nodes import Cluster, Node


def list_manual_commands(
    cluster: Cluster, nodes: Sequence[Node], call: str, arguments: Sequence[str], get_local_path: Callable[[str], Path]
) -> Iterator[str]:
    """Yield shell commands for the workstation, assuming that no node has joined the cluster yet.

    Unlike pvegen's own commands, these do not survive a lost connection. get_local_path returns where a node's receipt
    is saved, given the node's name.
    """
    known = {node.name: node for node in cluster.nodes}
    yield run_message("by_hand", call=call, cluster=cluster.name)
    yield f"mkdir -p {shlex.quote(get_local_path(nodes[0].name).parent.as_posix())}"
    for node in nodes:
        if call == "status":
            yield f"\n# {run_message('by_hand_node', node=node.name)}"
            receipt = f"/var/log/pvegen/{cluster.name}.watch.receipt"
            yield _format_download_command(node, receipt, get_local_path(node.name))
            continue
        member = known[node.joins] if node.joins and call == "apply" else None
        yield f"\n# {run_message('by_hand_joins' if member else 'by_hand_node', node=node.name, member=node.joins)}"
        yield _format_upload_command(node)
        run, receipt = shlex.join(["sh", node.script_path, call, *arguments]), f" --receipt {node.receipt_path}"
        if member and cluster.join == "api":
            yield from [] if member in nodes else [_format_upload_command(member)]
            yield from _list_api_join_commands(node, member, run, receipt)
        else:
            yield from _list_ssh_trust_commands(node, member) if member and cluster.trust != "keys" else ()
            yield _format_ssh_command(node, run + receipt)
        yield _format_download_command(node, node.receipt_path, get_local_path(node.name))


def _format_ssh_command(node: Node, text: str) -> str:
    return f"ssh {shlex.quote(node.ssh.destination)} {shlex.quote(text)}"


def _format_upload_command(node: Node) -> str:
    return f"{_format_ssh_command(node, f'cat >{node.script_path}')} <{shlex.quote(node.source.as_posix())}"


def _format_download_command(node: Node, path: str, destination: Path) -> str:
    return f"{_format_ssh_command(node, f'cat {path}')} >{shlex.quote(destination.as_posix())}"


def _list_ssh_trust_commands(node: Node, member: Node) -> Iterator[str]:
    """Yield the commands that authorize root's key on the member, and add the member's host keys to the node."""
    yield _format_ssh_command(node, f"sh {node.script_path} apply --only trust --quiet")
    public_key = _format_ssh_command(node, "cat /root/.ssh/id_rsa.pub")
    yield f"{public_key} | {_format_ssh_command(member, 'cat >>/root/.ssh/authorized_keys')}"
    read_keys = _format_ssh_command(member, "cat /etc/*ssh/ssh_host_*_key.pub")
    host_keys = f"{read_keys} | sed 's/^/{member.address or member.name} /'"
    yield f"{host_keys} | {_format_ssh_command(node, 'cat >>/root/.ssh/known_hosts')}"


def _list_api_join_commands(node: Node, member: Node, run: str, receipt: str) -> Iterator[str]:
    """Yield the commands of an API join, in which the script itself prompts for the member's root password."""
    found = """sed -n 's/^fingerprint = "\\(.*\\)"$/\\1/p'"""
    yield f"fingerprint=$({_format_ssh_command(member, f'sh {member.script_path} fingerprint')} | {found})"
    text = f"""{shlex.quote(f"{run} --fingerprint ")}"$fingerprint"{shlex.quote(receipt)}"""
    yield f"ssh -t {shlex.quote(node.ssh.destination)} {text}"
