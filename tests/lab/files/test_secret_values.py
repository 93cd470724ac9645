"""The password of a real Postfix is set over SSH, replaced from a sealed file at the console, and deleted."""

from __future__ import annotations

import base64
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from helpers import medium_support
from helpers.account_support import format_table
from scripts import support
from scripts.medium import Workstation
from scripts.workstation import SSHWorkstation

from lab import real
from lab.administrator import MOUNT, Administrator
from lab.conftest import MakeLab
from lab.descriptions import description
from lab.first_visit import APPLY, KEY_PROMPT
from lab.node import Node

from .test_debian_services import send_mail, wait_for_listeners

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target("pve-9")]

MARK = "marked-relay-password"
FIRST, SECOND, THIRD = f"{MARK}-1 $&\\1'\"", f"{MARK}-2", f"{MARK}-3"
TABLE = "/etc/postfix/sasl_passwd"
STORED = f"{support.STATE}/mypve/values/relay"
RELAY = """
[[file]]
path = "/etc/postfix/main.cf"
reload = "postfix"
[file.lines]
"relayhost =" = "relayhost = [127.0.0.1]:2525"
"smtp_sasl_auth_enable =" = "smtp_sasl_auth_enable = yes"
"smtp_sasl_password_maps =" = "smtp_sasl_password_maps = hash:/etc/postfix/sasl_passwd"
"smtp_sasl_security_options =" = "smtp_sasl_security_options = noanonymous"
[[file]]
path = "/etc/postfix/sasl_passwd"
content = "[127.0.0.1]:2525 {{ node.name }}:{{ secret.relay }}\\n"
template = true
run = ["postmap", "/etc/postfix/sasl_passwd"]
reload = "postfix"
"""
VERSION = '[secret_versions]\n"value/relay" = 2\n'
# This takes the place of postmap once, and kills the node script, which has started it through timeout.
KILLER = """#!/bin/sh
mv /usr/sbin/postmap.real /usr/sbin/postmap
kill -KILL $(cut -d ' ' -f 4 /proc/$PPID/stat)
exit 1
"""


def search_node(node: Node) -> set[str]:
    """Returns all files of the node that have one of the passwords, including those in memory and in /etc/pve."""
    files = r"find / \( -path /proc -o -path /sys \) -prune -o -type f -print0"
    return set(node.run(f"{files} | xargs -0 grep -l -s -F -e {MARK}", timeout=900).stdout.split())


def assert_login(node: Node, subject: str, password: str) -> None:
    """Asserts that Postfix logs in to the relay with this password."""
    logins = re.findall(r"AUTH PLAIN (\S+)", send_mail(node, subject))
    assert base64.b64decode(logins[-1]).decode() == f"\0pve1\0{password}"


def test_a_password_is_only_in_its_file_its_table_and_the_store(lab: MakeLab, tmp_path: Path) -> None:
    folder, stick, secrets = tmp_path / "workstation", tmp_path / "stick", tmp_path / "secrets"
    folder.mkdir()
    stick.mkdir()
    signing = Workstation(folder)
    text = description(real.get_target(), 1) + format_table("[bundle]", signers=[signing.signer])
    nodes = lab(text + RELAY)
    node = nodes["pve1"]
    workstation = SSHWorkstation(nodes, folder, lambda number: f"10.0.0.{10 + number}")
    # Postfix's own test server is the relay. Its log has the logins in Base64.
    sink = "/usr/sbin/smtp-sink -v -u nobody -d /srv/relay/ 127.0.0.1:2525 5"
    node.run("systemctl start postfix && install -d -o nobody /srv/relay").check()
    node.run(f"systemd-run -p StandardError=file:/root/relay.log {sink}").check()
    wait_for_listeners(node, "127.0.0.1:2525")

    def pvegen(status: int, *words: str, given: str = "") -> str:
        done = workstation.pvegen(*words, given=given)
        output = done.stdout + done.stderr
        assert done.returncode == status and MARK not in output, output
        return output

    def assert_only_copies(password: str) -> None:
        assert search_node(node) == {TABLE, f"{TABLE}.db", STORED}
        assert node.read(STORED) == password
        assert subprocess.run(["grep", "-r", "-q", MARK, folder, stick], check=False).returncode == 1

    assert "pvegen secret value/relay" in pvegen(4, "apply", "--yes")
    assert not node.exists(TABLE)
    pvegen(0, "secret", "value/relay", given=f"{FIRST}\n")
    assert "Cluster complete" in pvegen(0, "apply", "--yes")
    assert_login(node, "first", FIRST)
    assert_only_copies(FIRST)

    (folder / "cluster.toml").write_text(text + RELAY + VERSION)
    medium_support.write_file(secrets / "value/relay", f"{SECOND}\n".encode())
    pvegen(0, "build", "--no-lint")
    with signing.open_terminal("bundle", "--key", "signer", "--seal-from", str(secrets)) as terminal:
        assert terminal.finish() == 0
    (key,) = re.findall(r"[2-9A-Z]{5}(?:-[2-9A-Z]{5}){4}", "\n".join(terminal.lines))
    for name in ("mypve.tar", "mypve.tar.sig", "mypve.sealed"):
        shutil.copy(folder / name, stick)
    administrator = Administrator(stick)
    with administrator.mount_stick(node), administrator.visit(node) as console:
        console.answers[KEY_PROMPT] = key
        console.run(f"cd {MOUNT} && tar -xf mypve.tar && cd mypve")
        output = console.run(APPLY)
        assert "value/relay: set from the sealed file." in output and MARK not in output
        assert search_node(node) == {TABLE, f"{TABLE}.db", STORED}
        console.run("cd /")
    assert_login(node, "second", SECOND)
    assert_only_copies(SECOND)

    node.run("mv /usr/sbin/postmap /usr/sbin/postmap.real").check()
    node.put("/usr/sbin/postmap", KILLER, 0o755)
    assert workstation.pvegen("secret", "value/relay", given=f"{THIRD}\n").returncode != 0
    support.wait_for_lock_release(node)
    assert not node.exists("/usr/sbin/postmap.real")
    assert {path for path in search_node(node) if not path.startswith(support.STATE)} == {TABLE, f"{TABLE}.db"}
    pvegen(0, "secret", "value/relay", given=f"{THIRD}\n")
    assert_login(node, "third", THIRD)
    assert_only_copies(THIRD)

    (folder / "cluster.toml").write_text(text)
    removal = pvegen(0, "apply", "--yes", "--allow-removals")
    print(removal)
    assert "value/relay" in removal
    assert search_node(node) == set()
