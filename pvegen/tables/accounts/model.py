"""The [[account]] and [[linux_group]] tables, and the SSH keys with which administrators log in."""

import re

from pvegen.describe.model import kinds
from pvegen.describe.model.characters import Fault, find_invalid_characters
from pvegen.describe.model.declarations import Table, declare_toml_key
from pvegen.describe.model.kinds import ListOf
from pvegen.describe.model.node_scope import declare_nodes_key
from pvegen.support.ssh_keys import format_fingerprint

# One option before a key in authorized_keys, such as no-pty or from="10.0.0.0/24".
# In a value, only a quote can be escaped (opt_dequote in OpenSSH).
KEY_OPTION = r'[A-Za-z0-9-]+(?:="(?:\\"|\\(?!")|[^"\\])*")?'
_KEY_OPTIONS = f"{KEY_OPTION}(?:,{KEY_OPTION})*"


def _find_invalid_key_characters(line: str) -> list[Fault]:
    """Return the errors for disallowed characters. The options before the key may have those of a shell command."""
    options, separator, key = line.rpartition(" AAAA")
    return find_invalid_characters(re.sub(r"[\"'$`\\]", "_", options) + separator + key)


# The type, the key in Base64 and an optional comment, such as "ssh-ed25519 AAAAC3Nz... anna@laptop".
PUBLIC_KEY_PATTERN = (
    r"(?:ssh-(?:rsa|ed25519)|ecdsa-sha2-nistp(?:256|384|521)|sk-(?:ssh-ed25519|ecdsa-sha2-nistp256)@openssh\.com)"
    r" AAAA[A-Za-z0-9+/]{36,}={0,2}(?: .{1,200})?"
)
LOGIN_KEY = kinds.make_regex_value_type(
    "SSH public key", f"(?:{_KEY_OPTIONS} )?{PUBLIC_KEY_PATTERN}", error_name="invalid_login_key", max_length=8000
)._replace(faults=_find_invalid_key_characters)
LOGIN_KEY_EXAMPLE = '["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGFubmEtZXhhbXBsZS1rZXktbm90LWEtcmVhbC1vbmUu anna@laptop"]'
# The names that the shadow tools of both Debian and ALT accept (is_valid_name in chkname.c).
_NAME = "[a-z_][a-z0-9_.-]*"
ACCOUNT_NAME = kinds.make_regex_value_type(
    "account name", _NAME, error_name="invalid_account_or_group_name", max_length=32
)
GROUP_NAME = kinds.make_regex_value_type(
    "Linux group name", _NAME, error_name="invalid_account_or_group_name", max_length=32
)
SHELL = kinds.make_regex_value_type(
    "absolute path", "(?:/[A-Za-z0-9_.+-]+)+", error_name="invalid_login_shell", max_length=200
)
_COMMENT = kinds.make_regex_value_type(
    "text without a colon", "[^:]+", error_name="invalid_account_comment", max_length=80
)._replace(free=True)
UID = kinds.make_integer_value_type(500, 60000)
GID = kinds.make_integer_value_type(1, 2**31 - 1)
# The accounts of Debian's base-passwd, and those that Proxmox VE adds. The script refuses any other system account.
SYSTEM_ACCOUNTS = frozenset((
    "root", "daemon", "bin", "sys", "sync", "games", "man", "lp", "mail", "news", "uucp", "proxy", "www-data", "backup",
    "list", "irc", "nobody", "sshd", "postfix", "ceph",
))  # fmt: skip


def split_key_options(line: str) -> tuple[str, str]:
    """Return the options of a line of authorized_keys, which may be empty, and the public key with its comment."""
    found = re.match(f"(?P<options>{_KEY_OPTIONS}) (?!AAAA)", line)
    return (found["options"], line[found.end() :]) if found else ("", line)


def compute_fingerprint(key: str) -> str:
    """Return the fingerprint of a public key, as `ssh-keygen -l` prints it."""
    encoded_key, _ = split_login_key(key)
    return format_fingerprint(encoded_key)


class NodeSsh(Table):
    """SSH settings of one node, which override those in `[ssh]`."""

    disable_password_login: bool | None = declare_toml_key(
        kinds.BOOLEAN,
        "Whether this node's sshd rejects passwords.",
        applied_to="a block in `sshd_config`",
        example="false",
        default=None,
        derived="`ssh.disable_password_login`",
    )


class LinuxGroup(Table):
    """A Linux group. It stays when it leaves the description, because files may belong to it."""

    name: str = declare_toml_key(
        GROUP_NAME,
        "The name of the group. Accounts join it with their `groups`.",
        applied_to="`groupadd`",
        example='"developers"',
    )
    gid: int | None = declare_toml_key(
        GID,
        "The group ID. An existing group with another one is refused.",
        applied_to="`groupadd -g`",
        example="2500",
        default=None,
        derived="a free one of the system's range, which can differ between nodes",
    )
    nodes: tuple[str, ...] = declare_nodes_key()


class Account(Table):
    """A Linux account. When it leaves the description, it expires, loses its keys and sudo, and keeps its home."""

    name: str = declare_toml_key(
        ACCOUNT_NAME,
        "The login name. An existing account is taken over, unless it is a system account. It is also the Proxmox VE "
        "user `NAME@pam`, if you describe that.",
        applied_to="`useradd`",
        example='"anna"',
    )
    keys: tuple[str, ...] = declare_toml_key(
        ListOf(LOGIN_KEY),
        "The SSH public keys that can log in. Each may start with options such as `from=`. A key that you delete is "
        "revoked. Keys that were never described stay while the account is described.",
        applied_to="`~/.ssh/authorized_keys`, written with the account's own permissions",
        example=LOGIN_KEY_EXAMPLE,
        default=(),
    )
    sudo: bool = declare_toml_key(
        kinds.BOOLEAN,
        "Whether the account may run any command with sudo, without a password. It needs the package `sudo`. On ALT "
        "the account also joins `wheel`, which may start `sudo` and `su`. For sudo with a password, use `groups` and "
        "`needs_password` instead.",
        applied_to="`/etc/sudoers.d/pvegen-NAME`",
        example="true",
        default=False,
    )
    groups: tuple[str, ...] = declare_toml_key(
        ListOf(GROUP_NAME),
        "The Linux groups to join. Each must exist, or come from a package or `[[linux_group]]`. The account leaves a "
        "group that you delete, and stays in those that were never described.",
        applied_to="`usermod -a -G`",
        example='["adm"]',
        default=(),
    )
    shell: str | None = declare_toml_key(
        SHELL,
        "The login shell.",
        applied_to="`/etc/passwd`",
        example='"/bin/bash"',
        default=None,
        derived="a new account gets `/bin/bash`",
        unmanaged=True,
    )
    uid: int | None = declare_toml_key(
        UID,
        "The user ID, at least `UID_MIN` of the node's `/etc/login.defs`. An existing account with another one "
        "is refused.",
        applied_to="`useradd -u`",
        example="1500",
        default=None,
        derived="the next free one on each node",
    )
    comment: str | None = declare_toml_key(
        _COMMENT,
        "The full name, or another comment.",
        applied_to="`/etc/passwd`",
        example='"Anna Berg"',
        default=None,
        unmanaged=True,
    )
    needs_password: bool | None = declare_toml_key(
        kinds.BOOLEAN,
        "Whether `verify` fails until the account has a password. Set it on each node with "
        "`sh <node>.sh secret account/NAME`.",
        applied_to="`chpasswd`",
        example="true",
        default=None,
        derived="true if the user `NAME@pam` is described and has no described token",
    )
    nodes: tuple[str, ...] = declare_nodes_key()


def split_login_key(line: str) -> tuple[str, str]:
    """Return the key itself, and its comment or else its last characters."""
    _options, public_key = split_key_options(line)
    _key_type, key, *comment = public_key.split(maxsplit=2)
    return key, comment[0] if comment else f"...{key[-12:]}"
