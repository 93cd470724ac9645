"""The output of `--dry-run`: plain ssh commands that are equivalent to `pvegen run`."""

import shlex
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from pvegen.remote import run_message
from pvegen.remote.nodes import HOME, Cluster, Node, includes_join
from pvegen.remote.ssh import is_root_destination

_CREATE_KEY = ("apply", "--only", "trust", "--quiet")


def list_manual_commands(
    cluster: Cluster, nodes: Sequence[Node], call: str, arguments: Sequence[str], get_local_path: Callable[[str], Path]
) -> Iterator[str]:
    """Yield the ssh commands with which a user could run the node scripts manually, for `--dry-run`.

    They assume that no node has joined the cluster yet, and they do not survive a lost connection. `get_local_path`
    maps a node's name to the local file for its receipt or new plan.
    """
    nodes = [replace(node, action=call) for node in nodes]
    nodes_by_name = {node.name: node for node in cluster.nodes}
    yield run_message("by_hand", call=call, cluster=cluster.name)
    yield f"mkdir -p {shlex.quote(get_local_path(nodes[0].name).parent.as_posix())}"

    checks_plans = call == "apply" and any(node.plan for node in nodes)
    if checks_plans:
        yield from _list_plan_check_commands(nodes, arguments)

    for node in nodes:
        needs_member = call == "apply" and (cluster.join != "api" or includes_join(arguments))
        member = nodes_by_name[node.joins] if node.joins and needs_member else None
        heading = run_message("by_hand_joins" if member else "by_hand_node", node=node.name, member=node.joins)
        yield f"\n# {heading}"
        if call != "status" and not checks_plans:
            yield from _list_upload_commands(node)
        if member and cluster.join == "api" and member not in nodes:
            yield from _list_upload_commands(member)

        if call == "status":
            result_path = f"/var/log/pvegen/{cluster.name}.watch.receipt"
        elif call == "plan":
            result_path = node.plan_path
            yield _format_ssh_command(node, shlex.join(["sh", node.script_path, call, node.plan_path, *arguments]))
        else:
            result_path = node.receipt_path
            yield from _list_run_commands(cluster, node, member, arguments)
        yield _format_download_command(node, result_path, get_local_path(node.name))


def _list_plan_check_commands(nodes: Sequence[Node], arguments: Sequence[str]) -> Iterator[str]:
    """Yield the commands that upload and check all plans before the first node is changed."""
    yield f"\n# {run_message('by_hand_plan_check')}"
    for node in nodes:
        yield from _list_upload_commands(node)
        yield _format_ssh_command(node, shlex.join(["sh", node.script_path, "check", *arguments, *node.plan_options]))


def _list_run_commands(cluster: Cluster, node: Node, member: Node | None, arguments: Sequence[str]) -> Iterator[str]:
    """Yield the commands for check, apply or verify. With a `member`, the node joins the cluster through it."""
    command = shlex.join(["sh", node.script_path, node.action, *arguments, *node.plan_options])
    receipt_option = f" --receipt {node.receipt_path}"
    if member and cluster.join == "api":
        yield from _list_api_join_commands(node, member, command, receipt_option)
        return
    if member and cluster.trust != "keys":
        yield from _list_ssh_trust_commands(node, member)
    yield _format_ssh_command(node, command + receipt_option)


def _format_ssh_command(node: Node, text: str) -> str:
    if not is_root_destination(node.ssh.destination):
        text = f"sudo sh -c {shlex.quote(text)}"
    return f"ssh {shlex.quote(node.ssh.destination)} {shlex.quote(text)}"


def _list_upload_commands(node: Node) -> Iterator[str]:
    """Yield the commands that copy the script to the node, and its plan if it has one."""
    files = {node.script_path: node.source}
    if node.plan:
        files[node.plan_path] = Path(node.plan.source)
    if node.folder != HOME:
        yield _format_ssh_command(node, f"mkdir -p {node.folder}")
    for path, source in files.items():
        yield f"{_format_ssh_command(node, f'cat >{path}')} <{shlex.quote(source.as_posix())}"


def _format_download_command(node: Node, path: str, destination: Path) -> str:
    return f"{_format_ssh_command(node, f'cat {path}')} >{shlex.quote(destination.as_posix())}"


def _list_ssh_trust_commands(node: Node, member: Node) -> Iterator[str]:
    """Yield the commands that let a joining node log in to a cluster member over ssh.

    They authorize the node's root SSH key on the member, and add the member's host keys to the node.
    """
    yield _format_ssh_command(node, shlex.join(["sh", node.script_path, *_CREATE_KEY, *node.plan_options]))
    public_key = _format_ssh_command(node, "cat /root/.ssh/id_rsa.pub")
    yield f"{public_key} | {_format_ssh_command(member, 'cat >>/root/.ssh/authorized_keys')}"
    read_keys = _format_ssh_command(member, "cat /etc/*ssh/ssh_host_*_key.pub")
    host_keys = f"{read_keys} | sed 's/^/{member.address or member.name} /'"
    yield f"{host_keys} | {_format_ssh_command(node, 'cat >>/root/.ssh/known_hosts')}"


def _list_api_join_commands(node: Node, member: Node, command: str, receipt_option: str) -> Iterator[str]:
    """Yield the commands that join a node through the Proxmox VE API. The script prompts for the root password."""
    extract_value = """sed -n 's/^fingerprint = "\\(.*\\)"$/\\1/p'"""
    ask_member = _format_ssh_command(member, f"sh {member.script_path} fingerprint")
    yield f"fingerprint=$({ask_member} | {extract_value})"
    if not is_root_destination(node.ssh.destination):
        command = f"sudo {command}"
    # The workstation's shell expands the variable.
    text = shlex.quote(f"{command} --fingerprint ") + '"$fingerprint"' + shlex.quote(receipt_option)
    yield f"ssh -t {shlex.quote(node.ssh.destination)} {text}"
