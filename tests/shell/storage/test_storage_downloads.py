"""[[storage.download]] on text: what is downloaded, hashed and reported, with a folder in place of /etc/pve."""

from __future__ import annotations

import hashlib
import os
from pathlib import Path

import pytest
from helpers.runtime_support import read_chapters, run_runtime

pytestmark = pytest.mark.not_quick

CHECKSUM = hashlib.sha256(b"image").hexdigest()
MOCKS = """
    in_its_cluster() { true; }
    end_verify_without_pmxcfs() { true; }
    stop_without_quorum() { true; }
    is_cluster_state_unknown() { false; }
    is_made_here() { [ "$call" = verify ] || [ -n "$makes" ] || ! echo skipped; }
    await_ceph_storage() { "$2"; }
    same() { echo same; }
    failed() { echo "${2%%|*}"; }
    leave_to_people() { echo "task ${2%%|*}"; }
    announce_progress() { echo hashing; }
    differs() { if [ "$call" = apply ]; then "$7"; else echo "${2%%|*}"; fi; }
    note_warning() { echo warning; }
"""
DOWNLOADING = """
    print_missing_room() { true; }
    run() { echo downloading; printf image >"$download_path"; }
"""
COPYING = """
    announce_progress() { true; }
    run() { shift; run_output=$("$@" 2>&1); }
"""


class Cluster:
    """Two nodes with the storage "data", whose files both of them see."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.image = folder / "data/template/iso/a.iso"
        for path in (self.image.parent, folder / "nodes/pve1", folder / "nodes/pve2"):
            path.mkdir(parents=True)
        self.configure()

    def configure(self, *options: str, kind: str = "dir") -> None:
        lines = [f"{kind}: data", f"path {self.folder}/data", *options]
        (self.folder / "storage.cfg").write_text("\n\t".join(lines) + "\n")

    def run(self, commands: str, node: str = "pve1") -> list[str]:
        code = read_chapters("storage-downloads", "download-sources")
        code = code.replace("/etc/pve/local", f"/etc/pve/nodes/{node}")
        code = code.replace("/etc/pve", str(self.folder)).replace("/etc/fstab", f"{self.folder}/fstab")
        return run_runtime(f"{code}{MOCKS}node={node} phase=want is_planning=''\n{commands}").splitlines()

    def call(self, call: str, node: str = "pve1", makes: str = "yes") -> list[str]:
        wanted = f"want_download data iso a.iso http://host/a.iso {CHECKSUM}"
        return self.run(f"{DOWNLOADING}call={call} makes={makes}; {wanted}", node)

    def copy(self, call: str, mocks: str = "") -> list[str]:
        wanted = f"want_download data iso a.iso file://{self.folder}/my%20image {CHECKSUM}"
        return self.run(f"{COPYING}{mocks}\ncall={call} makes=yes; {wanted}")


@pytest.fixture
def cluster(tmp_path: Path) -> Cluster:
    return Cluster(tmp_path)


def test_only_apply_downloads_and_hashes_and_only_once(cluster: Cluster) -> None:
    assert cluster.call("check") == cluster.call("verify") == ["download.missing"]
    assert cluster.call("apply") == ["downloading", "hashing"]
    assert cluster.call("check") == cluster.call("verify") == cluster.call("apply") == ["same"]
    os.utime(cluster.image, (0, 0))
    assert cluster.call("verify") == ["download.unverified"]
    assert cluster.call("apply") == ["hashing"]
    assert len((cluster.folder / "nodes/pve1/pvegen-downloads").read_text().splitlines()) == 1


def test_a_copy_from_a_medium_gets_its_name_only_with_the_right_checksum(cluster: Cluster) -> None:
    source = cluster.folder / "my image"
    assert cluster.copy("check") == ["warning", "download.missing"]
    assert cluster.copy("apply") == ["download.no_source"]
    source.write_text("damaged")
    assert cluster.copy("apply", "print_local_size() { echo 1000000000000000000; }") == ["download.no_room"]
    assert cluster.copy("apply") == ["download.not_copied"]
    cluster.image.parent.rmdir()  # it is empty
    source.write_text("image")
    assert cluster.copy("apply") == [] and cluster.image.read_text() == "image"
    source.unlink()
    assert cluster.copy("verify") == cluster.copy("apply") == ["same"]


def test_a_copy_does_not_replace_a_file_that_was_uploaded_meanwhile(cluster: Cluster) -> None:
    (cluster.folder / "my image").write_text("image")
    assert cluster.copy("apply", 'announce_progress() { printf other >"$download_path"; }') == ["download.not_copied"]
    assert os.listdir(cluster.image.parent) == ["a.iso"] and cluster.image.read_text() == "other"


def test_a_file_with_another_checksum_stays_and_is_hashed_once(cluster: Cluster) -> None:
    cluster.image.write_text("other")
    assert cluster.call("apply") == ["hashing", "task download.other"]
    assert cluster.call("apply") == cluster.call("verify") == ["task download.other"]
    assert cluster.image.read_text() == "other"


def test_the_record_of_another_node_counts_only_on_a_shared_storage(cluster: Cluster) -> None:
    assert cluster.call("apply", "pve2", makes="") == ["skipped"]
    cluster.call("apply")
    assert cluster.call("verify", "pve2") == ["download.unverified"]
    cluster.configure("shared 1")
    assert cluster.call("verify", "pve2") == cluster.call("apply", "pve2") == ["same"]


def test_the_partial_file_of_a_killed_download_is_removed(cluster: Cluster) -> None:
    for name in ("a.iso.tmp_dwnl.77", "b.iso.tmp_dwnl.78"):
        cluster.image.with_name(name).write_text("ima")
    cluster.call("apply")
    assert sorted(os.listdir(cluster.image.parent)) == ["a.iso", "b.iso.tmp_dwnl.78"]


@pytest.mark.parametrize(
    ("kind", "option", "fstab"),
    [
        ("nfs", "content iso", ""),
        ("dir", "is_mountpoint yes", ""),
        ("dir", "is_mountpoint {folder}", ""),
        ("dir", "content iso", "UUID=1 {folder}/ ext4 nofail"),
        ("dir", "disable", ""),
        ("dir", "nodes pve2,pve10", ""),
    ],
)
def test_nothing_is_written_to_an_unavailable_storage(cluster: Cluster, kind: str, option: str, fstab: str) -> None:
    cluster.configure(option.format(folder=cluster.folder), kind=kind)
    (cluster.folder / "fstab").write_text(fstab.format(folder=cluster.folder))
    assert cluster.call("apply") == ["task download.unavailable"]
    assert not cluster.image.exists()


def test_mounted_and_unrelated_file_systems_are_no_obstacle(cluster: Cluster) -> None:
    cluster.configure("is_mountpoint /", "nodes pve2,pve1", "content-dirs backup=dumps,iso=template")
    (cluster.folder / "fstab").write_text(f"a / ext4\nb none swap\nc {cluster.folder}/dat xfs\n# {cluster.folder}\n")
    assert cluster.call("apply") == ["downloading", "hashing"]
    assert (cluster.folder / "data/template/a.iso").exists()


def test_a_blocked_process_does_not_hold_up_the_run(cluster: Cluster) -> None:
    os.mkfifo(cluster.folder / "dead")
    blocked = f"answer=$(query_storage 1 sh -c 'trap \"\" TERM; cat {cluster.folder}/dead') || echo timeout"
    assert cluster.run(f"{blocked}; echo >{cluster.folder}/dead") == ["timeout"]
