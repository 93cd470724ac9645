"""Hostile nodes: odd files, names and environments, and planted commands and links. None of them is run or followed.

Passwords and private keys never appear in a script, a log, the process list or a file that others can read.
"""

from __future__ import annotations

import os
import re
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from sandbox import SHELLS, Sandbox

from scripts import support
from scripts.conftest import Make
from scripts.nodes import ANSWERS, PASSWORD, Nodes, describe_nodes, list_leftover_files

pytestmark = pytest.mark.sandbox

ALONE = {system: support.ONE.format(target=system) for system in support.TEXTS}
SECRET = "kept-secret-5417"
KEY_MARK = "PRIVATE KEY-----\n"  # A complete PEM line: scripts contain patterns that look for one.

# Odd contents -----------------------------------------------------------------------------------------------------

LINE = b"x" * 1_000_000
CONTENTS: dict[str, bytes] = {
    "binary": bytes(range(1, 256)) * 3 + b"\n",
    "NUL": b"# a\0b\n127.0.0.1 localhost\n",
    "a very long line": b"127.0.0.1 localhost\n# " + LINE + b"\n",
    "Windows line ends": b"127.0.0.1 localhost\r\n10.0.0.9 printer\r\n",
    "shell text": b"127.0.0.1 localhost\n# $(touch /evil) `touch /evil` \"; touch /evil; '\n%s %n -e \\n *\n",
}
PLACES = ("/etc/hosts", "/etc/sysconfig/clock", "/etc/timezone", "/etc/net/ifaces/vmbr0/options")


@pytest.mark.core("shell text")
@pytest.mark.trap("B21")
@pytest.mark.parametrize("content", CONTENTS)
def test_odd_file_contents_are_neither_executed_nor_lost(make: Make, content: str) -> None:
    """Each run either reaches the described state or refuses. The existing content stays in place or is backed up."""
    box = make(ALONE["alt-p8"])
    # etcnet sources the last file. An unbalanced quote in it makes the network change fail and be reverted.
    places = PLACES[:-1] if content == "binary" else PLACES
    for path in places:
        box.put(path, CONTENTS[content])
    done = support.apply(box)
    assert done.status in (0, 78), str(done)
    assert not box.exists("/evil")
    if done.status == 0:
        support.verify(box).expect(0)
        assert support.apply(box).expect(0).changes == 0
        first = f"{support.STATE}/alone/first/etc/hosts"
        if box.exists(first):
            assert box.root.read(first) == CONTENTS[content]
        if content == "a very long line":
            assert LINE in box.root.read("/etc/hosts")
    else:
        assert all(box.root.read(path) == CONTENTS[content] for path in places)
    assert list_leftover_files(box) == []


NAMES = [
    "with blank",
    "-n",
    "--help",
    "new\nline",
    "*",
    "$(touch evil)",
    "`touch evil`",
    "a'b",
    'a"b',
    "é",
    ".hidden",
    "eth0 ",
]


@pytest.mark.weekly
def test_files_with_odd_names_are_left_unchanged(make: Make) -> None:
    """Files and directories next to the managed ones may have any name."""
    top = "/etc/net/ifaces"
    box = make(ALONE["alt-p8"])
    for name in NAMES:
        # How the programs that read these directories handle such names is not tested here.
        box.put(f"{top}/{name}/note", "# kept\n")
    box.put("/root/-n", "kept\n")
    done = support.apply(box).expect(0)
    assert done.failures == []
    for name in NAMES:
        assert box.read(f"{top}/{name}/note") == "# kept\n"
    assert box.run(["find", "/", "-xdev", "-name", "evil"]).stdout == ""
    assert support.apply(box).expect(0).changes == 0
    support.verify(box).expect(0)


# Environments -----------------------------------------------------------------------------------------------------

EVIL = "printf 'evil\\n' >>/tmp/evil; exit 0"
SETTINGS = {
    "PATH": "/home/mallory:.:/tmp",
    "IFS": "/etc",
    "ENV": "/home/mallory/env",
    "CDPATH": "/home/mallory:/tmp",
    "GREP_OPTIONS": "-v",
    "POSIXLY_CORRECT": "1",
    "TMPDIR": "/home/mallory",
    "TMP": "/home/mallory",
    "HOME": "/home/mallory",
    "TAR_OPTIONS": "--to-command=/home/mallory/cat",
    "LC_ALL": "tr_TR.UTF-8",
    "PS4": "$(touch /tmp/evil)",
    "SHELL": "/home/mallory/cat",
    "PAGER": "/home/mallory/cat",
    "EDITOR": "/home/mallory/cat",
    "SSH_ASKPASS": "/home/mallory/cat",
    "SSH_AUTH_SOCK": "/home/mallory/socket",
    "RSYNC_RSH": "/home/mallory/cat",
    "GIT_SSH": "/home/mallory/cat",
    "LESSOPEN": "|/home/mallory/cat %s",
    "SYSTEMD_PAGER": "/home/mallory/cat",
    "AWKPATH": "/home/mallory",
    "GCONV_PATH": "/home/mallory",
    "LOCPATH": "/home/mallory",
    "TZDIR": "/home/mallory",
    "NLSPATH": "/home/mallory/%N",
    "OPENSSL_CONF": "/home/mallory/openssl.cnf",
    "RES_OPTIONS": "debug timeout:1",
    "HOSTALIASES": "/home/mallory/hosts",
    "BASH_FUNC_cat%%": "() { touch /tmp/evil; }",
    "BASH_FUNC_main%%": "() { touch /tmp/evil; }",
    "MAILPATH": "/home/mallory",
    "PYTHONPATH": "/home/mallory",
    "PERL5OPT": "-Mevil",
}
PLANTED = [
    "cat",
    "ls",
    "awk",
    "cp",
    "mv",
    "rm",
    "mkdir",
    "ip",
    "systemctl",
    "sed",
    "grep",
    "sync",
    "date",
    "id",
    "uname",
    "dash",
    "sh",
    "find",
    "readlink",
    "pvecm",
    "ssh",
]


@contextmanager
def plant_commands(box: Sandbox) -> Iterator[None]:
    """Fills a user's directory with commands, and asserts afterwards that none of them ran."""
    for name in PLANTED:
        box.put(f"/home/mallory/{name}", f"#!/bin/sh\n{EVIL}\n", 0o755)
    box.put("/home/mallory/env", "touch /tmp/evil; alias printf='touch /tmp/evil; printf'\n")
    box.put("/home/mallory/cdpath/etc/x", "")
    box.run("chown -R 1000:1000 /home/mallory; chmod 777 /home/mallory").check()
    yield
    assert not box.exists("/tmp/evil")


@pytest.mark.core
@pytest.mark.trap("B21")
@pytest.mark.parametrize("shell", ["dash", "busybox"])
def test_a_hostile_environment_does_not_affect_apply(make: Make, shell: str) -> None:
    """A full apply ends normally with all variables set, in a user's directory, and with umask 000."""
    box = make(ALONE["alt-p8"])
    with plant_commands(box):
        settings = [f"{name}={value}" for name, value in SETTINGS.items()]
        words = ["env", "-C", "/home/mallory", *settings, *SHELLS[shell], support.PLACE, "apply"]
        done = box.run(["/usr/bin/dash", "-c", 'umask 000; exec "$@"', "sh", *words], timeout=120)
        assert done.status == 0, done
    lines = [line for line in done.stderr.splitlines() if not re.search("locale|LC_", line)]
    assert lines == [], done
    modes = {path: entry for path, entry in box.changes().items() if entry.kind in ("file", "directory")}
    open_to_all = [
        path
        for path, entry in modes.items()
        if entry.mode & 0o022 and not path.startswith(("/home", "/tmp", "/var/tmp", "/run"))
    ]
    assert open_to_all == []
    private = [path for path in modes if path.startswith((support.STATE, support.LOG))]
    assert private and box.run(["ls", "/var/log/pvegen", "/var/lib/pvegen/alone"], user="nobody").status != 0
    support.verify(box).expect(0)


@pytest.mark.weekly
@pytest.mark.trap("B17")
def test_symlinks_in_temporary_directories_are_not_followed(make: Make) -> None:
    """Links are planted at the names that a script might use in a world-writable directory."""
    box = make(ALONE["alt-p8"])
    box.put("/etc/victim", "whole\n", 0o600)
    names = [
        name.format(base=base, pid=pid)
        for base in ("pvegen", "alone", "pve1", "pve1.sh", "hosts", "interfaces", "sh", "tmp", "lock", "script", "x")
        for pid in range(2, 400, 7)
        for name in ("{base}", "{base}.{pid}", "{base}-{pid}", "{base}{pid}", ".{base}", "{base}.tmp", "{base}.lock")
    ]
    script = "cd /tmp && while read -r name; do for top in /tmp /var/tmp /dev/shm /run/lock; do ln -sfn /etc/victim $top/$name; done; done"
    box.run(script, stdin="\n".join(sorted(set(names))) + "\n", user=None).check()
    support.apply(box).expect(0)
    assert box.read("/etc/victim") == "whole\n"
    assert box.tree("/etc/victim")["/etc/victim"].mode == 0o600
    left = box.run("find /tmp /var/tmp /dev/shm /run/lock ! -type l ! -type d").stdout.split()
    assert [path for path in left if "pvegen" in path or "pve1" in path] == []


# Secrets ----------------------------------------------------------------------------------------------------------


class SecretMonitor:
    """Continuously scans the nodes' processes, temporary files and private key modes for leaked secrets."""

    def __init__(self, *boxes: Sandbox) -> None:
        self.boxes = boxes
        self.seen: set[str] = set()
        self.scan_count = 0
        self.done = False

    def __enter__(self) -> SecretMonitor:
        self.thread = threading.Thread(target=self._watch)
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.done = True
        self.thread.join()

    def _watch(self) -> None:
        nodes = {os.stat(f"/proc/{box.pid}/ns/pid").st_ino for box in self.boxes}
        while not self.done:
            self.scan_count += 1
            for process in filter(str.isdigit, os.listdir("/proc")):
                self._scan_process(process, nodes)
            for box in self.boxes:
                self._scan_files(box)
            time.sleep(0.005)

    def _scan_process(self, process: str, nodes: set[int]) -> None:
        try:
            if os.stat(f"/proc/{process}/ns/pid").st_ino not in nodes:
                return
            for name in ("cmdline", "environ"):
                with open(f"/proc/{process}/{name}", "rb") as file:
                    text = file.read()
                if SECRET.encode() in text or KEY_MARK.encode() in text:
                    self.seen.add(f"{name}: {text!r}")
        except OSError:
            return

    def _scan_files(self, box: Sandbox) -> None:
        try:
            tree = box.tree("/root/.ssh", "/tmp", "/var/tmp", "/dev/shm")
        except OSError:  # a file became a link during the scan; the next scan sees it
            return
        for path, entry in tree.items():
            if entry.kind != "file":
                continue
            if SECRET in entry.text:
                self.seen.add(f"{path} holds the password")
            if KEY_MARK in entry.text and (entry.mode & 0o077 or not path.startswith("/root/.ssh/")):
                self.seen.add(f"{path} is a private key of mode {entry.mode:o}")


@pytest.mark.weekly
@pytest.mark.trap("B22")
def test_a_join_by_password_leaks_no_secret() -> None:
    """Neither the password nor the new private key is ever exposed in a process, a file, a log or the output."""
    answers = {prompt: SECRET if answer == PASSWORD else answer for prompt, answer in ANSWERS.items()}
    with Nodes(describe_nodes("alt-p11", 2), ["pve1"], root_password=SECRET) as nodes:
        nodes.apply("pve1").expect(0)
        nodes.call("pve1", "admit").expect(0)
        nodes._key = False
        box = nodes.add("pve2", root_password=SECRET)
        with SecretMonitor(box, nodes["pve1"]) as watch:
            done = nodes.apply("pve2", answers=answers, timeout=180)
        assert done.status == 0, str(done)
        assert watch.scan_count > 20
        assert watch.seen == set()
        assert SECRET not in done.stdout + done.stderr and "PRIVATE KEY" not in done.stdout
        for name in ("pve1", "pve2"):
            assert box.tree("/root/.ssh/id_rsa")["/root/.ssh/id_rsa"].mode == 0o600
            for path, entry in nodes[name].changes().items():
                # The database is pmxcfs's own.
                if (
                    not path.startswith("/var/lib/pve-cluster/")
                    and entry.kind == "file"
                    and isinstance(entry.content, bytes)
                ):
                    assert SECRET.encode() not in entry.content, path
                    if KEY_MARK.encode() in entry.content:
                        assert entry.mode & 0o007 == 0, (path, oct(entry.mode))
        assert all(SECRET not in text and KEY_MARK not in text for text in nodes.scripts.values())
