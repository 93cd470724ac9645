"""Debian's NFS server, and the descriptions of a cluster that uses it."""

from __future__ import annotations

import subprocess

from sandbox import Saved, Switch
from sandbox.holder import Holder
from sandbox.systems import load_system
from scripts.nodes import Nodes, description

from . import three_nodes

TARGET = "alt-p10"
SERVER = "10.0.0.9"

_STORAGE = f"""
[[storage]]
id = "ID"
type = "nfs"
server = "{SERVER}"
export = "/srv/ID"
content = ["images", "backup"]
keep_last = 3
"""
_DISK = """
[[storage]]
id = "disk"
type = "dir"
path = "/srv/disk"
content = ["images"]
"""


def _describe(*storages: str) -> str:
    return description(TARGET, 3, tables="".join(storages), limits=three_nodes.LIMITS)


TEXT = _describe(_STORAGE.replace("ID", "data"))
"""Three nodes with the storage `data`."""
MORE = _describe(_STORAGE.replace("ID", "data"), _STORAGE.replace("ID", "more"), _DISK)
"""The same with `more` on the same server, and `disk` on the nodes themselves."""

# The exports and all other writable directories are in memory, because the root is read-only.
_START = """
set -e
for folder in /run /srv /var/lib/nfs; do mount -t tmpfs server $folder; done
mkdir -p /run/rpcbind /var/lib/nfs/v4recovery /srv/data /srv/more
touch /var/lib/nfs/etab /var/lib/nfs/rmtab
mount -t nfsd nfsd /proc/fs/nfsd
echo ready
exec cat >/dev/null
"""
# After the server starts, clients may reclaim their open files for one lease time. No file can be opened until then.
_SERVE = f"""
set -e
ip link set lo up
ip address add {SERVER}/24 dev eth0
ip link set eth0 up
rpcbind
exportfs -o rw,no_root_squash,no_subtree_check,fsid=1 10.0.0.0/24:/srv/data
exportfs -o rw,no_root_squash,no_subtree_check,fsid=2 10.0.0.0/24:/srv/more
rpc.nfsd --lease-time 10 --grace-time 10 2
rpc.mountd
"""


def form_cluster() -> dict[str, Saved]:
    """Returns three saved nodes of one cluster without a storage. It runs on the host, where it takes only seconds."""
    others = [unit for unit in load_system(TARGET).units if unit not in ("network", "corosync", "pve-cluster")]
    with Nodes(_describe()) as nodes:
        nodes.form()
        for box in nodes.node.values():
            # The next boot, which is slow in the virtual machine, leaves these units stopped.
            box.put("/var/lib/standin/held", "".join(f"{unit}\n" for unit in others))
        return nodes.save()


class Server:
    """Debian's nfs-kernel-server in its own namespaces. It exports /srv/data and /srv/more to all nodes on a switch."""

    def __init__(self, switch: Switch) -> None:
        self.switch = switch

    def __enter__(self) -> Server:
        subprocess.run(["modprobe", "-a", "nfs", "nfsd"], check=True)
        words = ["unshare", "--net", "--mount", "--propagation", "private", "--pid", "--mount-proc"]
        words += ["--fork", "--kill-child"]
        self._holder = Holder([*words, "dash", "-c", _START])
        self._pid = self._holder.child()
        self.switch.plug("store", self._pid, ["eth0"])
        self.run(_SERVE)
        return self

    def __exit__(self, *_: object) -> None:
        # The server's kernel threads would keep the namespace alive.
        self.run("rpc.nfsd 0")
        self._holder.close()

    def run(self, command: str) -> str:
        """Runs a script on the server and returns its output. Raises an error if it fails."""
        words = ["nsenter", "-t", str(self._pid), "-m", "-n", "-p", "--", "dash", "-c", command]
        done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def set_reachable(self, *, now: bool) -> None:
        """Plugs the server's cable in, or unplugs it, which blocks all clients that have mounted an export."""
        self.switch.cable("store", "eth0", plugged=now)
