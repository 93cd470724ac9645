"""The lab's real NFS server, as a node sees it."""

from pathlib import Path

import pytest

from lab import nfs, real
from lab.conftest import MakeLab
from lab.descriptions import description

pytestmark = pytest.mark.lab


def list_loop_files() -> list[str]:
    return [path.read_text() for path in Path("/sys/block").glob("loop*/loop/backing_file")]


def test_the_server_enforces_its_exports_and_releases_its_disk(lab: MakeLab) -> None:
    nodes = lab(description(real.get_target(), 1))
    with nfs.start_nfs_server(nodes) as server:
        nodes["pve1"].run(f": </dev/tcp/{nfs.ADDRESS}/2049", shell="bash").check()
        if nodes.is_real:
            exports = nodes["pve1"].run(["pvesm", "scan", "nfs", nfs.ADDRESS]).check().stdout
            assert nfs.WRITABLE in exports and nfs.READ_ONLY in exports
        server.run(["nfs-cp", "/etc/os-release", f"nfs://{nfs.ADDRESS}{nfs.WRITABLE}/copy"]).check()
        assert server.read(f"{nfs.WRITABLE}/copy") == server.read("/etc/os-release")
        refused = server.run(["nfs-cp", "/etc/os-release", f"nfs://{nfs.ADDRESS}{nfs.READ_ONLY}/copy"])
        assert refused.status != 0 and "ROFS" in refused.stderr, refused
        assert any(nodes.folder.name in file for file in list_loop_files())
    nodes.until(
        lambda: not any(nodes.folder.name in file for file in list_loop_files()), "the loop devices are released"
    )
