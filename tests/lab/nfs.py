"""A real NFS server for a lab: Debian's NFS-Ganesha in a node of its own, on an ext4 file system behind a loop device.

Other nodes can mount it only if the machine's kernel has an NFS client. `showmount` and `pvesm scan nfs` always work.
"""

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

from sandbox.waiting import wait_until

from . import addons, disks, rootfs, system
from .cluster import Lab
from .node import Node

ADDRESS = "10.0.0.5"
WRITABLE, READ_ONLY = "/srv/nfs/writable", "/srv/nfs/read-only"
PACKAGES = ("nfs-ganesha", "nfs-ganesha-vfs", "libnfs-utils", "nfs-common", "netbase")

_EXPORT = """
EXPORT {{
    Export_Id = {number}; Path = {path}; Pseudo = {path}; Access_Type = {access};
    Squash = No_Root_Squash; SecType = sys; Protocols = 3, 4;
    FSAL {{ Name = VFS; }}
}}
"""
_CONFIG = """\
NFS_CORE_PARAM { Enable_NLM = false; Enable_RQUOTA = false; }
NFSV4 { Graceless = true; }
"""
# Ganesha needs file handles, which the node's overlay does not have.
_START = f"""
mknod /dev/export b $(tr : ' ' <"/sys/class/block/${{1#/dev/}}/dev")
mkfs.ext4 -q -E nodiscard /dev/export 256M
mkdir -p /srv/nfs /run/ganesha /var/lib/nfs/ganesha
mount /dev/export /srv/nfs
mkdir {WRITABLE} {READ_ONLY}
ip address add {ADDRESS}/24 dev eth0
ip link set eth0 up
systemctl start rpcbind
ganesha.nfsd -f /etc/ganesha/lab.conf -L /var/log/ganesha.log
"""


class _Server(Node):
    def _nspawn_options(self) -> list[str]:
        return [*super()._nspawn_options(), "--system-call-filter=open_by_handle_at"]


@contextmanager
def start_nfs_server(lab: Lab) -> Iterator[Node]:
    """Runs a server at ADDRESS on the lab's first switch. It exports WRITABLE and READ_ONLY."""
    root, folder = rootfs.root(), lab.folder / "nfs"
    exports = [(WRITABLE, "RW"), (READ_ONLY, "RO")]
    config = _CONFIG + "".join(
        _EXPORT.format(number=number, path=path, access=access) for number, (path, access) in enumerate(exports, 1)
    )
    with ExitStack() as stack:
        disk = stack.enter_context(disks.make_disk(lab.folder / "nfs.disk"))
        layers = [folder / "own", addons.install_packages(root, PACKAGES), root]
        server = _Server("nfs", folder, layers, {"eth0": lab.switch}, f"{lab.folder.name}-nfs", is_real=False)
        stack.callback(server.discard)
        system.write_files(folder / "own", {"/etc/ganesha/lab.conf": (config.encode(), 0o644)})
        (folder / "own/etc/systemd/system").mkdir(parents=True)
        (folder / "own/etc/systemd/system/nfs-ganesha.service").symlink_to("/dev/null")
        server.start()
        server.run(["sh", "-ec", _START, "start", disk.device], timeout=120).check()

        def lists_exports() -> bool:
            assert server.run("pgrep -x ganesha.nfsd").status == 0, server.read("/var/log/ganesha.log")
            return READ_ONLY in server.run(["showmount", "-e", ADDRESS]).stdout

        wait_until(lists_exports, "the NFS server lists its exports", every=1)
        yield server
