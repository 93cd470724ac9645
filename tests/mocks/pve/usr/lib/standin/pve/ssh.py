"""The changes that pvecm makes to a node's SSH setup, and its SSH calls to other nodes (facts: "What they change")."""

import os
import re
import subprocess
from pathlib import Path

from . import scale
from .settings import die, era, nodename, replace, ssh_dir

ROOT = Path("/root/.ssh")
BACKUP = ROOT / "authorized_keys.org"
CLUSTER_KEYS = Path("/etc/pve/priv/authorized_keys")
CLUSTER_KNOWN = Path("/etc/pve/priv/known_hosts")
PER_NODE_KNOWN_HOSTS_SINCE = (8, 0, 6)
"""The first pve-cluster version in which each node has a known_hosts file in /etc/pve, which PVE passes to ssh."""


def allow_root() -> None:
    """Sets PermitRootLogin to yes, and reloads sshd (setup_sshd_config in PVE::Cluster::Setup)."""
    path = Path(ssh_dir(), "sshd_config")
    text = path.read_text()
    if era() >= (9,):
        # The worst case of this major version: pve-cluster 9.1.16 recognizes more lines than those before it.
        match_block = re.search(r"(?mi)^[ \t]*Match[ \t=]", text)
        end = match_block.start() if match_block else len(text)
        first_value = re.search(r"(?mi)^[ \t]*PermitRootLogin[ \t=]+(\S+)", text[:end])
        is_allowed = first_value is not None and first_value[1].lower() == "yes"
        replaced_line = r"(?mi)^[ \t#]*PermitRootLogin.*"
    else:
        end = len(text)
        is_allowed = bool(re.search(r"(?m)^PermitRootLogin\s+yes\s*$", text))
        replaced_line = r"(?m)^#?PermitRootLogin.*"
    if is_allowed:
        return
    edited, count = re.subn(replaced_line, "PermitRootLogin yes", text[:end], count=1)
    if not count:
        edited = edited.removesuffix("\n") + "\nPermitRootLogin yes\n"
    path.write_text(edited + text[end:])
    subprocess.run(["systemctl", "reload-or-restart", "sshd"], check=False)


def create_root_keys() -> None:
    """Creates root's RSA key and SSH client configuration if they are missing."""
    ROOT.mkdir(mode=0o700, exist_ok=True)
    key = ROOT / "id_rsa"
    if not key.exists():
        comment = f"root@{nodename()}"
        bits = str(scale.SSH_KEY_BITS)
        words = ["ssh-keygen", "-q", "-t", "rsa", "-b", bits, "-N", "", "-C", comment, "-f", str(key)]
        subprocess.run(words, check=True)
    config = ROOT / "config"
    if not config.exists():
        config.write_text("Ciphers aes128-ctr,aes192-ctr,aes256-ctr,aes128-gcm@openssh.com\n")


def setup_keys() -> None:
    """Links authorized_keys to the file in /etc/pve, even on a standalone node (PVE/Cluster/Setup.pm:
    setup_ssh_keys).

    If the file in /etc/pve is new, it gets the existing keys. Otherwise they stay in authorized_keys.org until
    merged.
    """
    CLUSTER_KEYS.parent.mkdir(exist_ok=True)
    mine = ROOT / "authorized_keys"
    imported = not CLUSTER_KEYS.exists()
    if imported:
        replace(CLUSTER_KEYS, mine.read_text() if mine.exists() else "")
    if mine.exists() and not mine.is_symlink():
        mine.rename(BACKUP)
    if not mine.is_symlink():
        mine.symlink_to(CLUSTER_KEYS)
    if imported:
        BACKUP.unlink(missing_ok=True)


def merge_keys() -> None:
    """Merges authorized_keys.org and root's own key into the cluster's keys (PVE/Cluster/Setup.pm: ssh_merge_keys).

    Duplicate RSA and DSA keys are removed, keeping the first line. Other key types are not deduplicated.
    """
    texts = [path.read_text().rstrip("\n") for path in (CLUSTER_KEYS, BACKUP, ROOT / "id_rsa.pub") if path.exists()]
    seen: set[str] = set()
    kept = []
    for line in "\n".join(texts).split("\n"):
        found = None if line.startswith("#") else re.search(r"(?:^|\s)ssh-(?:rsa|dsa)\s+(\S+)\s+\S+$", line)
        if found and found[1] in seen:
            continue
        if found:
            seen.add(found[1])
        kept.append(f"{line}\n")
    text = "".join(kept)
    if CLUSTER_KEYS.read_text() != text:
        replace(CLUSTER_KEYS, text)
    if (ROOT / "authorized_keys").is_symlink():
        BACKUP.unlink(missing_ok=True)


def share_host_key(address: str, *, link: bool) -> None:
    """Publishes the node's RSA host key, as a join and updatecerts do.

    Before 8.0.6 it calls share_known_hosts with LINK, as create does. Later versions write the key to a per-node
    file, under the node name only (PVE/Cluster/Setup.pm: ssh_create_node_known_hosts).
    """
    if era() < PER_NODE_KNOWN_HOSTS_SINCE:
        share_known_hosts(address, link=link)
        return
    path = Path(f"/etc/pve/nodes/{nodename()}/ssh_known_hosts")
    text = f"{nodename()} {' '.join(_host_key())}\n"
    if not path.exists() or path.read_text() != text:
        replace(path, text)


def _host_key() -> list[str]:
    """Returns the type and data of the node's RSA host key."""
    public = Path(ssh_dir(), "ssh_host_rsa_key.pub")
    words = public.read_text().split() if public.exists() else []
    if len(words) < 2 or words[0] != "ssh-rsa":
        die(f"can't parse {public}\n")
    return words[:2]


def share_known_hosts(address: str, *, link: bool = True) -> None:
    """Adds the RSA host key to the cluster's known_hosts. With LINK, the node's ssh_known_hosts links to that file."""
    words = _host_key()
    lines = CLUSTER_KNOWN.read_text().splitlines() if CLUSTER_KNOWN.exists() else []
    for name in (nodename().lower(), address):
        line = f"{name} {words[0]} {words[1]}"
        lines = [old for old in lines if old.split()[0] != name] + [line]
    text = "".join(f"{line}\n" for line in lines)
    if not CLUSTER_KNOWN.exists() or CLUSTER_KNOWN.read_text() != text:
        replace(CLUSTER_KNOWN, text)
    if link:
        _link(Path(ssh_dir(), "ssh_known_hosts"), str(CLUSTER_KNOWN))


def unshare_known_hosts() -> None:
    """Turns ssh_known_hosts back into a regular file, for the time when /etc/pve is unmounted."""
    path = Path(ssh_dir(), "ssh_known_hosts")
    if path.is_symlink():
        text = path.read_text() if path.exists() else ""
        path.unlink()
        path.write_text(text)


def _link(path: Path, target: str) -> None:
    if path.is_symlink() and os.readlink(path) == target:
        return
    new = path.with_name(f"{path.name}.tmp")
    new.unlink(missing_ok=True)
    new.symlink_to(target)
    new.rename(path)


def copy_id(host: str) -> None:
    """Authorizes root's key on HOST with ssh-copy-id, which prompts for a password on the terminal."""
    words = ["ssh-copy-id", "-i", str(ROOT / "id_rsa.pub"), f"root@{host}"]
    done = subprocess.run(words, check=False)
    if done.returncode != 0:
        # facts: "with neither and no terminal `unable to copy ssh ID: exit code 1`", "no trust 1" on 5.0
        die("unable to copy ssh ID: exit code 1\n" if era() >= (5,) else "unable to copy ssh ID\n", 1)


def call(host: str, *words: str) -> subprocess.CompletedProcess[bytes]:
    """Runs a command on another node, using only key authentication."""
    command = ["ssh", f"root@{host}", "-o", "BatchMode=yes", *words]
    return subprocess.run(command, capture_output=True, stdin=subprocess.DEVNULL, check=False)
