"""Helpers that test_rollback.py shares with other tests."""

from __future__ import annotations

from faults.trials import ADMIN_FILES, LIMITS
from sandbox import Sandbox, Tree, diff_trees

from . import support

STORE = f"{support.STATE}/alone"
# The paths that services write themselves, and the log, which is kept on purpose.
IGNORED_PATHS = (
    "/etc/iproute2", "/var/tmp", "/var/lib/pve-cluster", "/run", "/var/lock", "/etc/resolv.conf", support.LOG,
    "/var/lib/pve-manager", "/tmp", "/root/.ssh/known_hosts", "/var/log", "/root/.ssh/authorized_keys",
)  # fmt: skip


def build_standalone_script(target: str) -> str:
    return support.build(support.ONE.format(target=target) + LIMITS)["pve1"]


def snapshot_managed_files(box: Sandbox) -> Tree:
    """Returns the directories that the script writes to, without the files that other programs write."""
    tree = box.tree("/etc", "/root", support.STATE, "/var/lib/rrdcached")
    return {
        path: entry
        for path, entry in tree.items()
        if not any(path == top or path.startswith(f"{top}/") for top in (*IGNORED_PATHS, *support.UNMANAGED_PATHS))
    }


def read_managed_units(box: Sandbox) -> dict[str, str]:
    """Returns the state of each unit that the script manages."""
    names = support.extract_unit_names(box.read(support.PLACE))
    text = box.run(
        f"for u in {names}; do printf '%s ' $u $(systemctl is-enabled $u 2>&1) $(systemctl is-active $u); echo; done"
    ).stdout
    return {unit: " ".join(states) for unit, *states in map(str.split, text.splitlines())}


def make_fresh_sandbox(target: str, **options: object) -> Sandbox:
    files = {path: text for path, text in ADMIN_FILES.items() if target == "alt-p8" or path == "/etc/hosts"}
    # On p11 these units fail while the node's name does not resolve, and whether they have failed yet is a race.
    held = ["pve-cluster", "pveproxy"] if target == "alt-p11" else []
    return Sandbox(target, "pve1", files=files, held=held, **options)  # type: ignore[arg-type]


# Once the node's name resolves and the example corosync.conf is gone, PVE's services write to root's and sshd's files
# when they start. The script does not cause these changes.
FIRST_START = """
for file in /etc/hosts /etc/corosync/corosync.conf; do [ ! -e $file ] || cp -a $file $file.first; done
rm -f /etc/corosync/corosync.conf
sed -i '/pve1/d' /etc/hosts
echo '10.0.0.251 pve1.example.org pve1' >>/etc/hosts
systemctl restart pve-cluster && pvecm updatecerts --silent && systemctl stop pve-cluster || exit 1
for file in /etc/hosts /etc/corosync/corosync.conf; do [ ! -e $file.first ] || mv $file.first $file; done
"""


def assert_same_files(before: Tree, box: Sandbox) -> None:
    changes = diff_trees(before, snapshot_managed_files(box))
    assert changes == [], [(str(c), c.before, c.after) for c in changes]


def run_rollback(box: Sandbox, *words: str, **more: object) -> support.Run:
    return support.run(box, "rollback", *words, **more)  # type: ignore[arg-type]


def read_addresses_and_routes(box: Sandbox) -> str:
    return box.run("ip -o -4 addr show | awk '{ print $2, $4 }'; ip route").check().stdout
