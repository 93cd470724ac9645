"""Asks for the root password that nodes need to join a cluster through the API."""

from pvegen.commands.password import prompt_password
from pvegen.remote import run_error, run_message
from pvegen.remote.nodes import Cluster


def prompt_member_password(cluster: Cluster) -> str:
    """Prompt for the root password of the cluster member through which a node joins."""
    member = next(node.joins for node in cluster.nodes if node.joins)
    password = prompt_password(run_message("ask_password", member=member))
    if not password:
        raise run_error("no_password", cluster=cluster.name)
    return password
