"""A node that makes scheduled copies, with folders in place of its file systems."""

from __future__ import annotations

import io
import re
import subprocess
import tarfile
from functools import cache
from pathlib import Path

from scripts import support

from helpers.copies_support import SECRET
from helpers.library_support import write_files
from pvegen.shell.runtime import END

SINGLE_NODE = support.ONE.format(target="pve-9")
TABLES = '[copies]\nstorage = "nas"\nkeep = 2\n[[storage]]\nid = "nas"\ntype = "dir"\npath = "/mnt/nas"\n'
DAY = 86400
NOW = 1_800_000_000
INSTALLATION = "0123abcd"
SECRET_FILE = "pve/priv/pvegen-copies.secret"
# Each line of output is one result: its ID, or the first word of its kind.
SETUP = """
line_break='
' phase=want step=copy only='' again=pve1.sh state_dir=$T/state stage='' log='' is_planning='' plan_from=''
new_membership='' changes=0 bad=0 points_todo=0 password_fd=0 subtest=copy change_marks=''
date() { if [ "$1" = +%s ]; then echo "$now"; else command date "$@"; fi; }
systemctl() { :; }
begin_call() { :; }
take_lock() { :; }
is_member() { false; }
pmxcfs_is_up() { true; }
is_upgrade_under_way() { false; }
stop_without_quorum() { :; }
copy_database() { echo database >"$2"; }
run() { shift; "$@"; }
point() { echo "$1 ${3:-}"; }
same() { echo same; }
changed() { echo changed; }
failed() { echo "failed $2 $actual"; }
detail() { :; }
note() { :; }
note_warning() { echo warning; }
stop() { echo "stop $1"; exit 1; }
actual=''
"""
PROGRAMS = {
    "findmnt": 'case $* in *" /") cat "$T/root-mount" ;; *) cat "$T/storage-mount" ;; esac',
    "lsblk": """case $* in
        *LABEL) printf '/dev/%s zfs_member %s\\n' sda3 rpool sda4 rest sdb1 tank zd0p3 rpool ;;
        *sda? | *pve-*) echo "disk sda" ;;
        *) echo "disk sdb" ;;
    esac""",
    "mountpoint": 'grep -q -x -e "$1" "$T/mount-points" || { echo "$1 is not a mountpoint"; exit 1; }',
    "stat": 'case $* in "-c %d /") echo root ;; "-c %d .") cat "$T/device" ;; *) exec /usr/bin/stat "$@" ;; esac',
}


@cache
def build_functions(description: str = SINGLE_NODE + TABLES) -> str:
    """Returns the script's functions. The cipher has its own tests, so its key derivation is shortened."""
    script = support.build(description)["pve1"]
    return script.partition("\nset -u\n")[2].removesuffix(END).replace("200_000", "2")


class Node:
    """A single node that has the secret, the timer and a mounted storage."""

    description = SINGLE_NODE + TABLES

    def __init__(self, root: Path) -> None:
        self.root, self.folder = root, root / "nas/pvegen-copies/alone/pve1"
        files = {
            "pve/storage.cfg": f"dir: nas\n\tpath {root}/nas\n",
            SECRET_FILE: f"{SECRET}\n",
            "state/copy/installation": f"{INSTALLATION}\n",
            "state/newest.sh": "the script\n",
            "nas/dump/backup": "",
            "root-mount": "ext4 /dev/mapper/pve-root\n",
            "storage-mount": "ext4 /dev/sdb1\n",
            "mount-points": "",
            "device": "storage\n",
        }
        write_files(root, files)
        for name, commands in PROGRAMS.items():
            self.add_program(name, commands)

    def add_program(self, name: str, commands: str) -> None:
        write_files(self.root, {f"bin/{name}": f"#!/bin/sh\n{commands}\n"})
        (self.root / "bin" / name).chmod(0o755)

    def run(self, commands: str, call: str = "apply", now: int = NOW) -> str:
        functions = build_functions(self.description).replace("/etc/pve/", "@/pve/").replace("/run/pvegen", "@/run")
        functions = functions.replace("/etc/corosync/", "@/corosync/")
        functions = re.sub(r"@/(?=pve/|run|corosync/)", f"{self.root}/", functions)
        start = f"set -u; export T={self.root} LC_ALL=C; PATH=$T/bin:$PATH call={call} now={now}"
        script = f"{start}\n{functions}{SETUP}{commands}\n"
        done = subprocess.run(["sh"], input=script, capture_output=True, text=True, check=False, timeout=60)
        return (done.stdout + done.stderr).strip()

    def verify(self, now: int = NOW) -> str:
        return self.run("want_recent_copy", "verify", now)

    def list_files(self) -> list[str]:
        return sorted(path.name for path in self.folder.glob("*"))

    def unpack_newest(self) -> dict[str, bytes]:
        self.run(f'decrypt_copy {self.folder / self.list_files()[-1]} <"$copy_secret_file" >"$T/archive"')
        with tarfile.open(fileobj=io.BytesIO((self.root / "archive").read_bytes())) as archive:
            return {one.name: file.read() for one in archive if (file := archive.extractfile(one))}
