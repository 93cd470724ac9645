"""Tests the life of a secret value inside reviewed files."""

from __future__ import annotations

import hashlib

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.plan_support import apply_exactly, make_plan, parse_changes

from .test_host_files import format_file, install, list_faults

pytestmark = pytest.mark.sandbox

PATH, PRODUCT, AUTH = "/etc/daemon.conf", "/etc/daemon.db", "/etc/apt/auth.conf.d/site.conf"
STORED = f"{support.STATE}/alone/values/relay"
OLD, FIRST, SECOND = "marked-old", " marked-first \\1 $& '\" {{ secret.relay }} ä ", "marked-second"
DAEMON = "[Service]\nExecReload=/bin/touch /run/loaded\n"
# Both commands print the file. The validator rejects "bad", and the other kills the script once /run/kill exists.
VALIDATE = '#!/bin/sh\ncat "$1"\n! grep -q bad "$1"\n'
COMPILE = f"""#!/bin/sh
if rm /run/kill; then kill -KILL $(cut -d ' ' -f 4 /proc/$PPID/stat); exit 1; fi
tee {PRODUCT} <{PATH} || true >{PRODUCT}
"""
COMMANDS = 'validate = ["validate", "%s"]\nrun = ["compile"]\n'
APT_ENTRY = format_file(AUTH, content="machine example.org login site password {{secret.relay}}\n", template=True)
PLACES = "/etc /var/lib/pvegen /var/log /run /root /tmp /dev/shm"


def describe(port: int) -> str:
    content = f"host = {{{{ node.name }}}}:{port}\npassword = {{{{ secret.relay }}}}\n"
    return format_file(PATH, content=content, template=True, reload="daemon") + COMMANDS


def test_a_value_is_only_in_its_files_and_the_store_until_they_are_deleted() -> None:
    files = {"/usr/lib/systemd/system/daemon.service": DAEMON}
    with Sandbox("pve-9:iso-lvm", "pve1", files=files) as box:
        outputs = []

        def run(status: int, *words: str, value: str = "") -> support.Run:
            result = support.run(box, *words, stdin=f"{value}\n".encode()).expect(status)
            outputs.append(result.stdout)
            return result

        def set_value(status: int, value: str) -> support.Run:
            return run(status, "secret", "value/relay", "--password-fd", "0", value=value)

        def plan(step: str = "files") -> str:
            outputs.append(make_plan(box, "--only", step))
            return outputs[-1]

        def search(text: str) -> set[str]:
            return set(box.run(f"grep -r -l -s -D skip -F -e {text} {PLACES}").stdout.split())

        box.put("/usr/sbin/validate", VALIDATE, 0o755)
        box.put("/usr/sbin/compile", COMPILE, 0o755)
        box.run("systemctl start daemon").check()
        install(box, format_file(PATH, content=f"login {OLD}\n"))
        support.run(box, "apply", "--only", "files").expect(0)
        box.run("rm -r /var/log/pvegen/*").check()

        # Without the value, the file stays as it is.
        install(box, describe(25), APT_ENTRY)
        assert list_faults(set_value(78, FIRST)) == ["files.template_unapplied"]
        assert "+password = {{ secret.relay }}" in plan()
        apply_exactly(box, "--only", "files")
        assert run(0, "apply", "--only", "apt-files").stdout.count("# request: value/relay") == 1
        assert box.read(PATH) == f"login {OLD}\n" and not box.exists("/run/loaded") and not box.exists(AUTH)

        set_value(0, FIRST)
        assert box.read(PATH) == box.read(PRODUCT) == f"host = pve1:25\npassword = {FIRST}\n"
        assert box.read(AUTH).endswith(f"password {FIRST}\n") and box.exists("/run/loaded")
        assert box.run(f"stat -c %a {PATH} {AUTH} {STORED}").stdout.split() == ["600"] * 3
        run(0, "verify", "--only", "files")

        # A later template needs no secret.
        install(box, describe(587), APT_ENTRY)
        assert "-host = pve1:25\n+host = pve1:587\n" in plan()
        apply_exactly(box, "--only", "files")
        filled = box.read(PATH)
        assert filled == f"host = pve1:587\npassword = {FIRST}\n"

        # A manual edit is no conflict if it has the content of the next template.
        install(box, describe(465), APT_ENTRY)
        box.put(PATH, filled.replace(":587", ":465"), 0o600)
        run(2, "check", "--only", "files")
        box.put(PATH, filled, 0o600)
        install(box, describe(587), APT_ENTRY)

        set_value(1, "marked-bad")
        assert (box.read(STORED), box.read(PATH), search("marked-bad")) == (FIRST, filled, set())
        box.put(PATH, f"{filled}marked-edit\n", 0o644)
        assert list_faults(set_value(78, SECOND)) == ["file.by_hand"]
        assert list_faults(run(1, "verify", "--only", "files")) == ["file.by_hand", "file.differs", "unit.outdated"]
        run(0, "apply", "--only", "files", "--overwrite")

        box.run("rm /run/loaded && touch /run/kill").check()
        box.run(["sh", support.PLACE, "secret", "value/relay", "--password-fd", "0"], stdin=f"{SECOND}\n".encode())
        support.wait_for_lock_release(box)
        assert not box.exists("/run/kill") and not box.exists("/run/loaded")
        set_value(0, SECOND)
        assert search("marked-") == search(SECOND) == {PATH, PRODUCT, AUTH, STORED} and box.exists("/run/loaded")

        # The value goes after its last file, and only by a plan.
        install(box)
        assert "value/relay" in run(2, "check").stdout
        install(box, describe(587))
        assert " removal " not in plan("apt-files")
        apply_exactly(box, "--only", "apt-files")
        install(box)
        removals = [change.name for change in parse_changes(plan()) if change.kind == "removal"]
        assert removals == [f"run{PATH}", "value/relay"]
        assert "value/relay # TODO by plan" in run(0, "apply", "--only", "files").stdout and box.exists(STORED)
        plan()
        apply_exactly(box, "--only", "files")
        assert search("marked-") == set() and box.read(f"{support.STATE}/alone/entries") == ""

        # A value that precedes its files is kept for them, and a rollback removes it.
        install(box, describe(25))
        set_value(0, SECOND)
        assert search("marked-") == {STORED}
        run(0, "apply", "--only", "files")
        assert search("marked-") == {PATH, PRODUCT, STORED}
        run(0, "rollback")
        assert search("marked-") == {PRODUCT}

        checksums = [hashlib.sha256(text.encode()).hexdigest()[:16] for text in (FIRST, SECOND, filled)]
        assert not [text for text in ("marked-", *checksums) if text in "".join(outputs)]
