"""What pvecm does to ssh on a node, and how it calls another node by it (facts: "What they change")."""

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
NAMED_TO_SSH = (8, 0, 6)
"""The pve-cluster from which on each node has a file of its host key in /etc/pve, which PVE names to ssh."""


def allow_root() -> None:
    """Facts: "rewrite `^#?PermitRootLogin.*` to `PermitRootLogin yes` (or append it) and reload sshd"."""
    path = Path(ssh_dir(), "sshd_config")
    text = path.read_text()
    if re.search(r"^PermitRootLogin\s+yes", text, re.MULTILINE):
        return
    text, count = re.subn(r"^#?PermitRootLogin.*", "PermitRootLogin yes", text, flags=re.MULTILINE)
    if not count:
        text += "\nPermitRootLogin yes\n"
    path.write_text(text)
    subprocess.run(["systemctl", "reload-or-restart", "sshd"], check=False)


def own_keys() -> None:
    """Root's RSA key and client configuration where there are none yet."""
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
    """Makes authorized_keys a link to the cluster's, in a cluster or not (PVE/Cluster/Setup.pm: setup_ssh_keys).

    What stood there goes into the cluster's where that is new; else it waits in authorized_keys.org to be merged.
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
    """The cluster's keys with those of authorized_keys.org and our own (PVE/Cluster/Setup.pm: ssh_merge_keys).

    Of RSA and DSA keys the first line stays, of others each.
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
    """What a join and updatecerts do: at first what create does, where LINK with a link to the cluster's list; from 8.0.6 on
    our RSA host key stands in a file of our own, by our name alone (PVE/Cluster/Setup.pm: ssh_create_node_known_hosts)."""
    if era() < NAMED_TO_SSH:
        share_known_hosts(address, link=link)
        return
    path = Path(f"/etc/pve/nodes/{nodename()}/ssh_known_hosts")
    text = f"{nodename()} {' '.join(_host_key())}\n"
    if not path.exists() or path.read_text() != text:
        replace(path, text)


def _host_key() -> list[str]:
    """Type and data of our RSA host key."""
    public = Path(ssh_dir(), "ssh_host_rsa_key.pub")
    words = public.read_text().split() if public.exists() else []
    if len(words) < 2 or words[0] != "ssh-rsa":
        die(f"can't parse {public}\n")
    return words[:2]


def share_known_hosts(address: str, *, link: bool = True) -> None:
    """Puts our RSA host key among the cluster's known hosts; LINK has the machine's list be a link to them."""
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
    """Makes the list of known hosts a file again, for the time in which /etc/pve is away."""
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
    """Lets root in over there by key: by ssh-copy-id, which asks for a password on the terminal."""
    words = ["ssh-copy-id", "-i", str(ROOT / "id_rsa.pub"), f"root@{host}"]
    done = subprocess.run(words, check=False)
    if done.returncode != 0:
        # facts: "with neither and no terminal `unable to copy ssh ID: exit code 1`", "no trust 1" on 5.0
        die("unable to copy ssh ID: exit code 1\n" if era() >= (5,) else "unable to copy ssh ID\n", 1)


def call(host: str, *words: str) -> subprocess.CompletedProcess[bytes]:
    """Runs a command on another node, by key alone."""
    command = ["ssh", f"root@{host}", "-o", "BatchMode=yes", *words]
    return subprocess.run(command, capture_output=True, stdin=subprocess.DEVNULL, check=False)
