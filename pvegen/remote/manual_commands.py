"""What a call of the scripts comes to, as commands that somebody can type: `--dry-run`."""

from __future__ import annotations

import shlex
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

from pvegen.remote import run_message
from pvegen.remote.nodes import Cluster, Node


def list_manual_commands(
    cluster: Cluster, nodes: Sequence[Node], call: str, words: Sequence[str], kept: Callable[[str], Path]
) -> Iterator[str]:
    """Lines for a shell on the desk, for nodes that are in no cluster yet; comments say what is run where.

    They do what the call does, without what keeps it going when a connection breaks.
    kept: where the desk keeps the receipt of a node, by its name.
    """
    known = {node.name: node for node in cluster.nodes}
    yield run_message("by_hand", call=call, cluster=cluster.name)
    yield f"mkdir -p {shlex.quote(kept(nodes[0].name).parent.as_posix())}"
    for node in nodes:
        if call == "status":
            yield f"\n# {run_message('by_hand_node', node=node.name)}"
            receipt = f"/var/log/pvegen/{cluster.name}.watch.receipt"
            yield f"{_format_ssh_command(node, f'cat {receipt}')} >{shlex.quote(kept(node.name).as_posix())}"
            continue
        member = known[node.joins] if node.joins and call == "apply" else None
        yield f"\n# {run_message('by_hand_joins' if member else 'by_hand_node', node=node.name, member=node.joins)}"
        yield _format_upload_command(node)
        run, receipt = shlex.join(["sh", node.script_path, call, *words]), f" --receipt {node.receipt_path}"
        if member and cluster.join == "api":
            yield from [] if member in nodes else [_format_upload_command(member)]
            yield from _list_api_join_commands(node, member, run, receipt)
        else:
            yield from _list_ssh_trust_commands(node, member) if member and cluster.trust != "keys" else ()
            yield _format_ssh_command(node, run + receipt)
        yield f"{_format_ssh_command(node, f'cat {node.receipt_path}')} >{shlex.quote(kept(node.name).as_posix())}"


def _format_ssh_command(node: Node, text: str) -> str:
    return f"ssh {shlex.quote(node.way.destination)} {shlex.quote(text)}"


def _format_upload_command(node: Node) -> str:
    return f"{_format_ssh_command(node, f'cat >{node.script_path}')} <{shlex.quote(node.source.as_posix())}"


def _list_ssh_trust_commands(node: Node, member: Node) -> Iterator[str]:
    """Root of the node gets into its member, and knows it."""
    yield _format_ssh_command(node, f"sh {node.script_path} apply --only trust --quiet")
    public_key = _format_ssh_command(node, "cat /root/.ssh/id_rsa.pub")
    yield f"{public_key} | {_format_ssh_command(member, 'cat >>/root/.ssh/authorized_keys')}"
    read_keys = _format_ssh_command(member, "cat /etc/*ssh/ssh_host_*_key.pub")
    host_keys = f"{read_keys} | sed 's/^/{member.address or member.name} /'"
    yield f"{host_keys} | {_format_ssh_command(node, 'cat >>/root/.ssh/known_hosts')}"


def _list_api_join_commands(node: Node, member: Node, run: str, receipt: str) -> Iterator[str]:
    """The script itself asks for root's password on the member."""
    found = """sed -n 's/^fingerprint = "\\(.*\\)"$/\\1/p'"""
    yield f"fingerprint=$({_format_ssh_command(member, f'sh {member.script_path} fingerprint')} | {found})"
    text = f"""{shlex.quote(f"{run} --fingerprint ")}"$fingerprint"{shlex.quote(receipt)}"""
    yield f"ssh -t {shlex.quote(node.way.destination)} {text}"
