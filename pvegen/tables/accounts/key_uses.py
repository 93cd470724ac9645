"""The places that give an SSH key a login, for `pvegen diff`."""

from collections.abc import Iterable

from pvegen.describe.model.description import Description
from pvegen.tables.accounts.derivation import list_node_accounts
from pvegen.tables.accounts.model import compute_fingerprint, split_key_options, split_login_key
from pvegen.tables.diff_rules import KeyUse


def list_key_uses(description: Description, node: str) -> list[KeyUse]:
    """Return root's keys, and those of a node's accounts."""
    uses = make_key_uses(description.ssh.root_keys, "ssh.root_keys")
    for account in list_node_accounts(description, node):
        uses += make_key_uses(account.keys, f"account[{account.name}]")
    return uses


def make_key_uses(lines: Iterable[str], place: str) -> list[KeyUse]:
    """Return the uses of the public keys that one place lists."""
    return [KeyUse(compute_fingerprint(line), split_login_key(line)[1], place) for line in lines]


def abbreviate_key(line: str) -> str:
    """Return a public key's options, fingerprint and comment."""
    options, public_key = split_key_options(line)
    comment = public_key.split(maxsplit=2)[2:]
    return " ".join(filter(None, [options, compute_fingerprint(line), *comment]))
