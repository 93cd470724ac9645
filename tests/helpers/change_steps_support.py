"""Runs change.sh against a mock cluster in a temporary folder."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

from helpers.change_support import build_change_runbook
from pvegen.runbook.change import SCRIPT

MOCKS = {
    "uname": "cat $box/host",
    # The mode of /etc/pve/local shows a new quorum only after a moment.
    "sleep": "[ ! -e $box/pve/local ] || chmod u+w $box/pve/local",
    # Corosync reports one link for the local node.
    "corosync-cmapctl": """own=$(tr -dc 0-9 <$box/host)
        echo "stats.knet.node$own.link0.connected (u8) = 1"
        awk -v own="$own" '$1 == "nodeid:" { id = $2 } $1 ~ /^ring/ && id != own {
            print "stats.knet.node" id ".link" substr($1, 5, 1) ".connected (u8) = 1" }' $box/pve/corosync.conf""",
    "ping": """for last do :; done; grep -q -x -e "$last" $box/answers""",
    "ip": ":",
    "lvs": ":",
    "id": "echo 0",
    "hostname": "echo example.org",
    "ssh-keyscan": """grep "^$3 " $box/keys""",
    "poweroff": """sed -i "/$(cat $box/host)\\"/s/online\\": 1/online\\": 0/" $box/pve/.members""",
    "pvecm": """case "$1 $2" in
        'status ')
            expected=$(cat $box/expected 2>/dev/null || grep -c online $box/pve/.members)
            printf '%s\\n' "Expected votes: $expected" "Total votes: $(grep -c 'online": 1' $box/pve/.members)" \\
                "Quorum: $((expected / 2 + 1))" '1 1 10.0.0.1 (local)' ;;
        expected*)
            echo "$2" >$box/expected
            sed -i 's/"quorate": 0/"quorate": 1/' $box/pve/.members
            mkdir -p $box/pve/local && chmod a-w $box/pve/local ;;
        'qdevice remove') sed -i -e '/device {/d' -e '/host:/d' $box/pve/corosync.conf ;;
        'qdevice setup') sed -i "s/^quorum {/quorum {\\n  device {\\n      host: $3/" $box/pve/corosync.conf ;;
        delnode*)
            grep -q '"quorate": 1' $box/pve/.members && [ -z "$(find $box/pve -name local ! -perm -200)" ] ||
                { echo 'cluster not ready - no quorum?'; exit 255; }
            sed -i "/\\"$2\\"/d" $box/pve/.members
            awk -v node="$2" '/^  node {/ { held = "" } { held = held $0 "\\n" }
                /}/ { if (held !~ "name: " node "\\n") printf "%s", held; held = "" }' $box/pve/corosync.conf >$box/new
            mv $box/new $box/pve/corosync.conf
            rm -f $box/expected
            [ $(grep -c 'online": 1' $box/pve/.members) -gt $(grep -c 'online": 0' $box/pve/.members) ] ||
                sed -i 's/"quorate": 1/"quorate": 0/' $box/pve/.members
            echo 'Could not kill node (error = CS_ERR_NOT_EXIST)'; echo "Killing node 3" ;;
    esac""",
    "systemctl": """case $1 in is-active) echo active ;; *) echo "$* ${remote:-here}" >>$box/calls ;; esac""",
    "ssh": """while [ "$1" = -o ]; do shift 2; done; export remote=$1; shift; exec "$@" """,
    "sync": ":",
    "pvesm": """sed -i "/: $2\\$/d" $box/pve/storage.cfg""",
    "pveum": """sed -i "/:$2:/d" $box/pve/user.cfg""",
    "ha-manager": "echo 'ha-manager crm-command disarm-ha <resource-mode>'",
}


class MockCluster:
    """A folder that replaces /etc/pve and has the same files. Each command runs as the node that the test names."""

    shell: tuple[str, ...] = ("sh",)

    def __init__(self, folder: Path, script: str, nodes: int) -> None:
        self.folder, self.pve = folder, folder / "pve"
        for number in range(1, nodes + 1):
            for kind in ("qemu-server", "lxc"):
                (self.pve / "nodes" / f"pve{number}" / kind).mkdir(parents=True)
            certificate = self.pve / "nodes" / f"pve{number}" / "pve-ssl.pem"
            certificate.touch()
            os.utime(certificate, (1e8, 1e8))
        for place in ("bin", "root", "pve/priv", "pve/ha"):
            (folder / place).mkdir(exist_ok=True)
        (folder / "member_rsa").touch()
        (folder / "member_rsa.pub").write_text("ssh-rsa AAAAmember\n")
        names = range(1, nodes + 1)
        (self.pve / "priv" / "authorized_keys").write_text("".join(f"ssh-rsa AAAA{n} root@pve{n}\n" for n in names))
        listed = "".join(
            f"  node {{\n    name: pve{n}\n    nodeid: {n}\n    quorum_votes: 1\n    ring0_addr: 10.0.0.{n}\n  }}\n"
            for n in names
        )
        interface = "  interface {\n    linknumber: 0\n  }\n"
        self.conf.write_text(
            f"nodelist {{\n{listed}}}\n\nquorum {{\n  provider: corosync_votequorum\n}}\n\n"
            f"totem {{\n  cluster_name: mypve\n  config_version: 9\n{interface}  version: 2\n}}\n"
        )
        rows = ",\n".join(f'  "pve{n}": {{ "id": {n}, "online": 1, "ip": "10.0.0.{n}"}}' for n in names)
        cluster = f'"cluster": {{ "name": "mypve", "version": 9, "nodes": {nodes}, "quorate": 1 }}'
        (self.pve / ".members").write_text(f'{{\n"nodename": "pve1",\n{cluster},\n"nodelist": {{\n{rows}\n  }}\n}}\n')
        for name, text in MOCKS.items():
            (folder / "bin" / name).write_text(
                f'#!/bin/sh\nbox={folder}\n[ {name} != pvecm ] || [ $1 = status ] || echo "$*" >>$box/calls\n{text}\n'
            )
            (folder / "bin" / name).chmod(0o755)
        (folder / "answers").write_text("")
        (folder / "keys").write_text("")
        (folder / "calls").write_text("")
        moved = {
            "/etc/pve": str(self.pve),
            "/run/pve-cluster.pid": f"{folder}/pmxcfs.pid",
            "/var/lib/ceph/": f"{folder}/ceph/",
            "/etc/corosync/": f"{folder}/corosync/",
            "/etc/*ssh/": f"{folder}/ssh/",
            "/root/.ssh/*.pub": f"{folder}/*.pub",
            "/root/": f"{folder}/root/",
            "PATH=": f"PATH={folder}/bin:",
        }
        for old, new in moved.items():
            script = script.replace(old, new)
        (folder / SCRIPT).write_text(script)
        os.utime(folder / SCRIPT, (1e9, 1e9))

    @property
    def conf(self) -> Path:
        return self.pve / "corosync.conf"

    @property
    def calls(self) -> list[str]:
        """Returns the arguments of each pvecm and systemctl call that changes something."""
        return (self.folder / "calls").read_text().splitlines()

    def edit_members(self, old: str, new: str) -> None:
        """Replaces text in the pmxcfs member list (.members)."""
        path = self.pve / ".members"
        assert old in path.read_text()
        path.write_text(path.read_text().replace(old, new))

    def set_offline(self, node: str) -> None:
        number = node.removeprefix("pve")
        self.edit_members(f'"{node}": {{ "id": {number}, "online": 1', f'"{node}": {{ "id": {number}, "online": 0')

    def call(self, host: str, *words: str) -> tuple[int, str]:
        (self.folder / "host").write_text(host)
        done = subprocess.run(
            [*self.shell, SCRIPT, *words], cwd=self.folder, capture_output=True, text=True, check=False
        )
        return done.returncode, done.stdout + done.stderr

    def get_due_step(self) -> str:
        """Returns the next due step and the node to run it on, or "" if all steps are done."""
        out = self.call("pve1")[1]
        return next((" ".join(line.split()[1:3]) for line in out.splitlines() if line.startswith("  DUE")), "")


def create_mock_cluster(folder: Path, old: str, new: str, *replaced: str) -> MockCluster:
    return MockCluster(folder, build_change_runbook(folder, old, new, *replaced)[1][SCRIPT], old.count("[[node]]"))
