"""Checks how nodes authenticate each other: SSH keys, the join method and certificate fingerprints."""

import base64
import binascii
from collections.abc import Iterator

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.views import NodeView
from pvegen.document.source import Path
from pvegen.messages.diagnostic import LineReference


def check_ssh_trust_settings(context: CheckContext) -> None:
    """Check that the SSH keys are valid, unique and consistent with ssh.trust."""
    if not context.view.is_cluster:
        return
    _check_join_method(context)
    if not context.is_valid(("ssh", "trust")):
        return
    key_paths: dict[str, Path] = {}
    for node in context.view.nodes:
        for path, key in _iter_valid_ssh_keys(context, node):
            _check_ssh_key(context, path, key, key_paths)
    if context.description.ssh.trust == "keys":
        _check_missing_ssh_keys(context)
    elif user_keys := [path for path in key_paths.values() if "ssh_user_key" in path]:
        # Host keys have a use with any trust: all_nodes.sh accepts no others from a new node.
        context.report("unused_node_ssh_keys", user_keys[0])


def _check_join_method(context: CheckContext) -> None:
    """Check that the Proxmox VE version supports the cluster join method, and that it uses each TLS fingerprint."""
    path: Path = ("cluster", "join")
    if not context.is_valid(path):
        return
    if context.description.cluster.join == "api":
        if context.target is not None and not context.target.pvecm["api"]:
            context.report("target_lacks_api_join", path)
        return
    for node in context.view.nodes:
        here: Path = (*node.path, "fingerprint")
        if node.node.fingerprint is not None and context.is_valid(here):
            context.report("unused_fingerprint", here, underline="key")
            return


def _iter_valid_ssh_keys(context: CheckContext, node: NodeView) -> Iterator[tuple[Path, str]]:
    """Yield the path and value of each SSH key of a node that was read without errors."""
    path: Path = (*node.path, "ssh_user_key")
    if node.node.ssh_user_key is not None and context.is_valid(path):
        yield path, node.node.ssh_user_key
    if context.is_valid((*node.path, "ssh_host_keys")):
        for number, key in enumerate(node.node.ssh_host_keys):
            yield (*node.path, "ssh_host_keys", number), key


def _check_ssh_key(context: CheckContext, path: Path, key: str, key_paths: dict[str, Path]) -> None:
    kind, body = key.split(" ")[:2]
    if not is_valid_public_key(kind, body):
        context.report("truncated_node_ssh_key", path, kind=kind)
    elif body in key_paths:
        # A path is ("node", INDEX, "ssh_user_key") or ("node", INDEX, "ssh_host_keys", INDEX).
        first_path = key_paths[body]
        is_same_node = path[:2] == first_path[:2]
        has_both_roles = ("ssh_user_key" in path) != ("ssh_user_key" in first_path)
        error_name = "ssh_key_is_user_and_host_key" if is_same_node or has_both_roles else "ssh_key_on_two_nodes"
        context.report(error_name, path, first=LineReference(first_path))
    else:
        key_paths[body] = path


def is_valid_public_key(kind: str, body: str) -> bool:
    """Return whether a public key consists of complete fields and starts with its key type (RFC 4253, 6.6)."""
    try:
        blob = base64.b64decode(body, validate=True)
    except binascii.Error, ValueError:
        return False
    fields = []
    while len(blob) >= 4:
        length = int.from_bytes(blob[:4], "big")
        if len(blob) < 4 + length:
            return False
        fields.append(blob[4 : 4 + length])
        blob = blob[4 + length :]
    return not blob and len(fields) > 1 and fields[0] == kind.encode()


def _check_missing_ssh_keys(context: CheckContext) -> None:
    """Warn about nodes without SSH keys, and nodes without the RSA host key that pvecm requires."""
    nodes = [n for n in context.view.nodes if context.is_valid((*n.path, "ssh_user_key"), (*n.path, "ssh_host_keys"))]
    without = [n.name for n in nodes if n.node.ssh_user_key is None or not n.node.ssh_host_keys]
    if without:
        context.report("missing_node_ssh_keys", ("ssh", "trust"), nodes=without[:10], example=without[0])
    for node in nodes:
        keys = node.node.ssh_host_keys
        if keys and not any(key.startswith("ssh-rsa ") for key in keys):
            context.report("no_rsa_host_key", (*node.path, "ssh_host_keys"), node=node.name)
