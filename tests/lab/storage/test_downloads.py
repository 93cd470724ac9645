"""Downloads, and the storage types esxi, zfs and iscsidirect, on a real Proxmox VE node.

The tests share one node, and each continues where the previous one ended.
"""

from __future__ import annotations

import hashlib
import tomllib
from collections.abc import Iterator
from pathlib import Path

import pytest
from helpers.messages import has_script_message
from scripts.import_cluster_support import PROBE
from scripts.plan_support import apply_plan, make_plan

from lab.cluster import Lab
from lab.descriptions import description
from lab.offboarding import Administrator
from pvegen.describe.writing.commented_toml import dump_commented_toml
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.targets import get_builtin_targets

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target("pve-9"), pytest.mark.xdist_group("downloads")]

SIZE = 4 << 20
# Each file repeats its own name. "huge" has no room anywhere, and "slow" stops half way while /root/stall exists.
SERVER = f"""
import http.server, os, time
class Handler(http.server.BaseHTTPRequestHandler):
    def do_HEAD(self):
        print(self.command, self.path, file=open("/root/requests", "a"))
        self.send_response(404 if "absent" in self.path else 200)
        self.send_header("Content-Length", str(1 << 50 if "huge" in self.path else {SIZE}))
        self.end_headers()
    def do_GET(self):
        self.do_HEAD()
        content = (self.path.rpartition("/")[2].encode() * {SIZE})[:{SIZE}]
        self.wfile.write(content[:{SIZE // 2}])
        while "slow" in self.path and os.path.exists("/root/stall"):
            time.sleep(0.1)
        self.wfile.write(content[{SIZE // 2}:])
http.server.ThreadingHTTPServer(("127.0.0.1", 8080), Handler).serve_forever()
"""
# A file system that never answers.
DEAD_MOUNT = "exec 3<>/dev/fuse; mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 dead /srv/disk; sleep 900"
LOCAL = '[[storage]]\nid = "local"\ntype = "dir"\ncontent = ["iso", "vztmpl", "import", "backup"]\n'
DISK = '[[storage]]\nid = "disk"\ntype = "dir"\npath = "/srv/disk"\ncontent = ["iso"]\n'
ISO_DIRECTORY = "/var/lib/vz/template/iso"
TYPES = """
[[storage]]
id = "vmware"
type = "esxi"
server = "127.0.0.1"
username = "root"
port = 8443
skip_cert_verification = true
disable = true
[[storage]]
id = "san"
type = "zfs"
portal = "127.0.0.1"
target = "iqn.2004-05.org.example:zfs"
pool = "tank"
blocksize = "16k"
iscsiprovider = "LIO"
lio_tpg = "tpg1"
sparse = true
[[storage]]
id = "luns"
type = "iscsidirect"
portal = "127.0.0.1"
target = "iqn.2004-05.org.example:luns"
content = ["none"]
disable = true
"""


def compute_checksum(name: str) -> str:
    return hashlib.sha256((name.encode() * SIZE)[:SIZE]).hexdigest()


def format_source(name: str, content: str = "", host: str = "127.0.0.1:8080") -> str:
    return f'url = "http://{host}/{name}"\nsha256 = "{compute_checksum(content or name)}"\n'


def format_download(name: str, content: str = "") -> str:
    return f"[[storage.download]]\n{format_source(name, content)}"


def format_program(name: str, content: str = "") -> str:
    return f'[[file]]\npath = "/usr/local/bin/agent"\nmode = "0755"\n{format_source(name, content)}'


def describe(tables: str) -> str:
    return description("pve-9", 1, tables=tables)


def install(nodes: Lab, tables: str) -> None:
    nodes.rebuild(describe(tables))
    nodes.carry("pve1")


def call(nodes: Lab, status: int, *words: str) -> str:
    return nodes.call("pve1", *words).expect(status).stdout


def run(nodes: Lab, command: str) -> str:
    return nodes["pve1"].run(command, timeout=120).check().stdout


def take_downloads(nodes: Lab) -> list[str]:
    """Returns the files that were requested since the last call."""
    lines = run(nodes, "cat /root/requests; : >/root/requests").splitlines()
    return [line.rpartition("/")[2] for line in lines if line.startswith("GET")]


@pytest.fixture(scope="module")
def nodes() -> Iterator[Lab]:
    with Lab(describe("")) as started:
        started["pve1"].put("/root/server.py", SERVER)
        run(started, "touch /root/requests; systemd-run -u web python3 /root/server.py")
        Lab.until(lambda: ":8080" in run(started, "ss -ltn"), "the web server listens")
        yield started


def test_files_are_downloaded_once_as_planned_and_not_read_again(nodes: Lab) -> None:
    names = ["a.iso", "b.tar.zst", "c.raw"]
    new_storage = DISK + 'content_dirs = ["iso=media"]\n' + format_download("d.iso") + 'filename = "e.img"\n'
    install(nodes, LOCAL + "".join(map(format_download, names)) + new_storage + format_program("agent-1"))
    make_plan(nodes["pve1"])
    assert run(nodes, "cat /root/requests") == ""
    apply_plan(nodes["pve1"]).expect(0)
    assert take_downloads(nodes) == ["agent-1", *names, "d.iso"]
    listed = run(nodes, "pvesm list local; pvesm list disk")
    assert all(name in listed for name in ("local:iso/a.iso", "vztmpl/b.tar.zst", "import/c.raw", "disk:iso/e.img"))

    run(nodes, f"touch -a -d 2020-01-01 {ISO_DIRECTORY}/a.iso")
    for command in ("check", "verify", "apply"):
        call(nodes, 0, command)
    assert run(nodes, f"cat /root/requests; stat -c %x {ISO_DIRECTORY}/a.iso").startswith("2020-01-01")


def test_files_are_copied_from_a_medium_that_is_not_needed_afterwards(nodes: Lab) -> None:
    names = ["copy.iso", "copy.tar.zst"]
    for name in names:
        nodes["pve1"].put(f"/media/{name}", (name * SIZE)[:SIZE])
    install(nodes, LOCAL + "".join(map(format_download, names)).replace("http://127.0.0.1:8080", "file:///media"))
    make_plan(nodes["pve1"])
    apply_plan(nodes["pve1"]).expect(0)
    listed = run(nodes, f"rm /media/copy.*; pvesm list local; stat -c %A {ISO_DIRECTORY}/copy.iso")
    assert all(text in listed for text in ("local:iso/copy.iso", "local:vztmpl/copy.tar.zst", "-rw-r--r--"))
    call(nodes, 0, "verify", "--only", "downloads")
    run(nodes, f"rm {ISO_DIRECTORY}/copy.iso")


def test_another_file_stays_and_no_failure_stops_the_other_downloads(nodes: Lab) -> None:
    run(nodes, f"cd {ISO_DIRECTORY}; echo other >mine.iso; touch -d 2021-01-01 a.iso")
    failing = format_download("absent.iso") + format_download("huge.iso") + format_download("bad.iso", "good")
    install(nodes, LOCAL + failing + format_download("mine.iso") + format_download("a.iso"))
    applied = nodes.call("pve1", "apply", "--only", "downloads").expect(1)
    assert sorted(one.partition("|")[0] for one in applied.failure_ids) == [
        *("download.failed", "download.failed", "download.no_room")
    ]
    assert "changed: local:iso/a.iso: verify its checksum" in applied.stdout
    assert take_downloads(nodes) == ["absent.iso", "bad.iso"]
    assert run(nodes, f"cd {ISO_DIRECTORY}; ls -A; cat mine.iso").split() == ["a.iso", "mine.iso", "other"]
    assert "id: download.other" in call(nodes, 1, "verify", "--only", "downloads")


@pytest.mark.parametrize(
    ("step", "partial"), [("downloads", f"{ISO_DIRECTORY}/slow.iso.tmp*"), ("files", "/var/lib/pvegen/*/download.new")]
)
def test_the_next_run_finishes_a_killed_download(nodes: Lab, step: str, partial: str) -> None:
    install(nodes, LOCAL + format_download("slow.iso") + format_program("slow"))
    run(nodes, f"touch /root/stall; systemd-run --collect -u killed-{step} sh /root/pve1.sh apply --only {step}")
    Lab.until(lambda: nodes["pve1"].run(f"test -s {partial}").status == 0, "the download has begun")
    run(nodes, f"systemctl kill -s KILL killed-{step}; rm /root/stall")
    Lab.until(lambda: nodes["pve1"].run("flock -n /run/pvegen/lock true").status == 0, "the run has ended")
    run(nodes, f"test -s {partial}")
    call(nodes, 1, "verify", "--only", step)
    call(nodes, 0, "apply", "--only", step)
    call(nodes, 0, "verify", "--only", step)
    run(nodes, f"test ! -e {partial}")


def test_a_download_that_outlives_its_script_is_named_and_then_verified(nodes: Lab) -> None:
    install(nodes, LOCAL + format_download("slower.iso"))
    take_downloads(nodes)
    run(nodes, "touch /root/stall; systemd-run -p KillMode=process -u orphan sh /root/pve1.sh apply --only downloads")
    Lab.until(lambda: nodes["pve1"].run(f"test -s {ISO_DIRECTORY}/slower.iso.tmp*").status == 0, "it has begun")
    run(nodes, "systemctl kill -s KILL --kill-whom=main orphan")
    assert "download-url" in call(nodes, 78, "apply", "--only", "downloads")
    run(nodes, "rm /root/stall; flock /run/pvegen/lock true; systemctl reset-failed")
    assert "changed: local:iso/slower.iso: verify its checksum" in call(nodes, 0, "apply", "--only", "downloads")
    assert take_downloads(nodes) == ["slower.iso"]


def test_an_unmounted_or_dead_storage_is_named_and_not_written_to(nodes: Lab) -> None:
    install(nodes, DISK + format_download("f.iso") + format_download("g.iso"))
    take_downloads(nodes)
    run(nodes, "echo 'tmpfs /srv/disk tmpfs noauto' >>/etc/fstab")
    assert call(nodes, 0, "apply", "--only", "downloads").count("not mounted or not responding") == 2
    run(nodes, f"systemd-run -u dead sh -c '{DEAD_MOUNT}'")
    try:
        Lab.until(lambda: "/srv/disk" in run(nodes, "cat /proc/mounts"), "the dead file system is mounted")
        assert call(nodes, 1, "verify", "--only", "downloads").count("id: download.unavailable") == 2
    finally:
        run(nodes, "systemctl stop dead; umount -l /srv/disk; sed -i '$d' /etc/fstab")
    assert take_downloads(nodes) == []


def test_both_kinds_of_download_use_the_proxy_of_the_same_run(nodes: Lab) -> None:
    source = format_source("h.iso", host="mirror.invalid")
    proxy = '[datacenter]\nhttp_proxy = "http://127.0.0.1:8080"\n'
    install(nodes, f'{proxy}{LOCAL}[[storage.download]]\n{source}[[file]]\npath = "/opt/h"\n{source}')
    call(nodes, 0, "apply")
    assert run(nodes, "cat /root/requests").count("GET http://mirror.invalid/h.iso") == 2
    run(nodes, "pvesh set /cluster/options --delete http_proxy")


def test_the_storage_types_are_created_changed_imported_pulled_and_removed(nodes: Lab, tmp_path: Path) -> None:
    administrator = Administrator(nodes, tmp_path)
    path = tmp_path / "cluster.toml"
    downloads = LOCAL + format_download("a.iso") + DISK + format_download("i.iso")
    install(nodes, downloads + TYPES)
    assert "has no SSH key for the ZFS server" in call(nodes, 0, "apply")
    nodes.call("pve1", "secret", "storage/vmware", "--password-fd", "0", stdin="pässword\n").expect(0)
    assert nodes["pve1"].read("/etc/pve/priv/storage/vmware.pw") == "pässword"
    run(nodes, "mkdir -p /etc/pve/priv/zfs && ssh-keygen -q -N '' -f /etc/pve/priv/zfs/127.0.0.1_id_rsa")
    before = run(nodes, "stat -c %y /etc/pve/storage.cfg")
    assert not has_script_message(call(nodes, 0, "apply"), "storage.zfs_key_failed")
    assert run(nodes, "stat -c %y /etc/pve/storage.cfg") == before

    changed = TYPES.replace("8443", "9443").replace(
        "sparse = true", "sparse = true\nnowritecache = true\ndisable = true"
    )
    path.write_text(describe(downloads + changed.replace('"none"', '"images"')), "utf-8")
    administrator.run(0, "apply", "--yes", "--no-lint")
    data, notes = import_cluster([parse_facts("pve1", run(nodes, PROBE).encode())], get_builtin_targets())
    imported = dump_commented_toml(data, notes)
    found = {one["id"]: one for one in tomllib.loads(imported)["storage"]}
    for described in tomllib.loads(path.read_text())["storage"][2:]:
        assert described.items() <= found[described["id"]].items()
    assert "pässword" not in imported and "download" not in imported

    run(nodes, "pvesm set vmware --port 443 && pvesm set local --content iso,backup && pvesm remove disk")
    administrator.run(0, "pull", "--yes", "--no-lint")
    pulled = {one["id"]: one for one in tomllib.loads(path.read_text())["storage"]}
    assert "disk" not in pulled and pulled["vmware"]["port"] == 443
    assert pulled["local"]["download"] == [tomllib.loads(format_source("a.iso"))]

    path.write_text(describe(""), "utf-8")
    administrator.run(0, "apply", "--yes", "--allow-removals", "--no-lint")
    assert run(nodes, "grep '^[a-z]' /etc/pve/storage.cfg; ls /etc/pve/priv/storage") == "dir: local\n"
    run(nodes, f"test -s {ISO_DIRECTORY}/a.iso -a -s /etc/pve/priv/zfs/127.0.0.1_id_rsa")
