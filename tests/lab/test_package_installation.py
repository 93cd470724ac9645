"""[packages] on a node with real Proxmox VE: its dependencies, its APT, and systemd. The repository is a local one."""

from __future__ import annotations

import re
from functools import partial
from pathlib import Path

import pytest
from helpers.apt_repository_support import build_script, sign_release
from scripts import support

from lab import packages, real

from .conftest import MakeLab

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.needs("gpg")]

VENDOR = '[[packages.repository]]\nname = "vendor"\nurl = "file:///media/repo"\nsuites = ["vendor"]\nkey = "key.gpg"\n'
# Holds dpkg's lock until the script has said that it waits.
LOCKER = """
use Fcntl;
open(my $file, ">>", "/var/lib/dpkg/lock-frontend") or die;
fcntl($file, F_SETLK, my $lock = pack("s s x4 q q i x4", F_WRLCK, 0, 0, 0, 0)) or die;
system("touch /run/locked; until grep -qs 'no other process' /run/output; do sleep 0.2; done");
"""
REFUSALS = {
    'remove = ["libjson-perl"]': "packages.vital|names=",
    'remove = ["openssh-sftp-server"]': "packages.vital|names=",
    'install = ["needs-corosync"]': "packages.update|names=corosync",
    'install = ["needs-library"]': "packages.update|names=libjson-perl",
    'install = ["other-network"]': "packages.vital|names=",
    'install = ["mail-transport-agent"]': "packages.inexact|names=mail-transport-agent",
}


def build_repository(folder: Path) -> bytes:
    build = partial(packages.build, folder, files={})
    unit = "[Service]\nExecStart=/bin/sleep infinity\n"
    start = {"postinst": "systemctl daemon-reload && systemctl start agent"}
    kill = {"postinst": "[ -e /run/killed ] || { touch /run/killed; kill -9 $PPID; }"}
    return packages.mirror(
        {
            "vendor": [
                *(build(name, "99") for name in ("corosync", "libjson-perl", "agent-data")),
                build("needs-corosync", "1", depends="corosync (>= 99)"),
                build("needs-library", "1", depends="libjson-perl (>= 99)"),
                build("other-network", "1", fields=["Conflicts: ifupdown2"]),
                build("killer", "1", scripts=kill),
                build(
                    "agent", "1", files={"/etc/systemd/system/agent.service": unit}, scripts=start, depends="agent-data"
                ),
            ]
        }
    )


def test_packages_are_installed_without_harm_to_proxmox_ve(lab: MakeLab, tmp_path: Path) -> None:
    head = support.ONE.format(target=real.get_target())
    cluster = lab(head)
    node = cluster["pve1"]
    node.run("rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*; mkdir -p /media/repo").check()
    node.run("tar -xf - -C /media/repo", stdin=build_repository(tmp_path)).check()
    signed, key = sign_release(node.read("/media/repo/dists/vendor/Release"))
    node.put("/media/repo/dists/vendor/InRelease", signed)

    def run(lines: str, *words: str) -> support.Run:
        node.put(support.PLACE, build_script(f"{head}[packages]\n{lines}\n{VENDOR}", key))
        return cluster.call("pve1", *words)

    state = partial(node.tree, "/etc/apt", "/var/lib/apt", "/var/cache/apt", "/var/log/apt")
    before = state()
    run('install = ["agent"]', "plan", "/root/plan", "--from", "repositories").expect(2)
    assert state() == before
    assert re.findall(r"(?m)^\+(\S+) \(\S+\)$", node.read("/root/plan")) == ["agent", "agent-data"]
    cluster.call("pve1", "apply", "--from", "repositories", "--plan", "/root/plan").expect(0)
    node.run("systemctl is-active agent").check()
    cluster.call("pve1", "verify", "--from", "repositories").expect(0)

    for lines, failure in REFUSALS.items():
        (found,) = run(lines, "apply", "--only", "install").expect(78).failure_ids
        assert found.startswith(failure), lines

    run('install = ["killer"]', "apply", "--only", "install").expect(1)
    assert cluster.call("pve1", "apply", "--only", "install").expect(78).failure_ids == ["packages.interrupted"]
    node.run("dpkg --configure -a; apt-get --fix-broken install").check()
    assert cluster.call("pve1", "apply", "--only", "install").expect(0).changes == 0

    node.put(support.PLACE, build_script(f'{head}[packages]\nremove = ["killer"]\n{VENDOR}', key))
    node.put("/root/locker", LOCKER)
    locked = "perl /root/locker & until [ -e /run/locked ]; do sleep 0.1; done"
    node.run(f"{locked}; sh {support.PLACE} apply --only install >/run/output && ! dpkg -s killer", timeout=300).check()

    cluster.call("pve1", "rollback", "--only", "repositories").expect(0)
    assert node.run("find /etc/apt -name 'pvegen-*'").stdout == ""
    node.run("dpkg -s agent && pveversion").check()
