"""all_nodes.sh logs in to the QDevice host, so that a node's script can set up the QDevice."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.all_nodes_console import BUNDLE, Console

pytestmark = pytest.mark.not_quick

AUTHORIZED_KEYS, KNOWN_HOSTS = "/srv/witness/.ssh/authorized_keys", "/root/.ssh/known_hosts"
NODE_KEY, HOST_KEY = "ssh-rsa AAAAnode", "ssh-ed25519 AAAAhost"
# The QDevice host shares the nodes' directory tree, apart from root's home folder.
WITNESS = """
qdevice_address=192.0.2.9
can_log_in_to_qdevice_host() { [ -e /srv/has-login ]; }
open_qdevice_login() { echo login >>/srv/events; [ ! -e /srv/rejects ]; }
run_outside_ssh() { HOME=/srv/witness sh -c "$2"; }
"""
UNPREPARED = """\
TAP version 14
ok 1 - this host has the address 192.0.2.9
not ok 2 - corosync-qnetd is not installed
  ---
  help: |
    Install it.
  ...
1..2
"""


@pytest.fixture
def console(tmp_path: Path) -> Console:
    """Returns a cluster in which pve2 plans the setup."""
    console = Console(tmp_path)
    console.write("/srv/pve2.plan", "changes='change qdevice cluster office'")
    console.write("/root/.ssh/id_rsa.pub", f"{NODE_KEY} root@pve2\n")
    console.write("/etc/ssh/ssh_host_ed25519_key.pub", f"{HOST_KEY} root@witness\n")
    console.write(AUTHORIZED_KEYS, "ssh-rsa AAAAother")
    console.write(f"{BUNDLE}/qdevice_host.sh", "exit 0")
    return console


def test_the_keys_are_exchanged_once_before_the_node_applies(console: Console) -> None:
    console.write("/srv/pve2.apply", f"grep -q AAAAnode {AUTHORIZED_KEYS} || status=1")
    for _ in range(2):
        assert console.call("apply", WITNESS).status == 0
        assert console.list_events().index("login") < console.list_events().index("question")
    assert console.read(AUTHORIZED_KEYS) == f"ssh-rsa AAAAother\n{NODE_KEY} root@pve2\n"
    assert console.read(KNOWN_HOSTS) == f"192.0.2.9 {HOST_KEY}\n"


@pytest.mark.parametrize("is_rejected", [False, True])
def test_the_setup_is_a_manual_task_only_if_this_run_cannot_make_it(console: Console, is_rejected: bool) -> None:
    tasks = "manual qdevice: run pvecm qdevice setup 192.0.2.9\nmanual links: add a link"
    console.write("/srv/pve2.plan", f"changes='{tasks}\nchange qdevice cluster office'")
    console.write("/srv/rejects" if is_rejected else "/srv/unused", "")
    output = console.call("apply", WITNESS).stdout
    assert "add a link" in output and ("pvecm qdevice setup" in output) == is_rejected


@pytest.mark.parametrize(
    ("arguments", "path", "text", "logs_in"),
    [
        pytest.param("apply", "/srv/declined", "Apply", True, id="declined"),
        pytest.param("apply", "/srv/rejects", "", True, id="rejected login"),
        pytest.param("apply", "/srv/has-login", "", False, id="login by key"),
        pytest.param("apply", "/srv/pve2.plan", "", False, id="no setup planned"),
        pytest.param("apply --yes", "/srv/unused", "", False, id="unattended"),
        pytest.param("check", "/srv/unused", "", False, id="check"),
    ],
)
def test_no_key_is_authorized(console: Console, arguments: str, path: str, text: str, logs_in: bool) -> None:
    console.write(path, text)
    console.call(arguments, WITNESS)
    assert console.list_events("pve2 plan")
    assert bool(console.list_events("login")) == logs_in
    assert console.read(AUTHORIZED_KEYS) == "ssh-rsa AAAAother"


def test_an_unprepared_host_is_reported_and_the_nodes_are_still_applied(console: Console) -> None:
    console.write(f"{BUNDLE}/qdevice_host.sh", f"cat <<END\n{UNPREPARED}END\nexit 78\n")
    findings = "...\nQDevice: FAILED corosync-qnetd is not installed\n  Install it.\nThis run"
    assert findings in console.call("apply", WITNESS).stdout.replace("\n\n", "\n")
    assert console.list_events("apply") == ["pve1 apply", "pve2 apply"]
    assert console.read(AUTHORIZED_KEYS) == "ssh-rsa AAAAother"


def test_a_failed_exchange_stops_before_the_node_applies(console: Console) -> None:
    console.get_path("/root/.ssh/id_rsa.pub").unlink()
    assert console.call("apply", WITNESS).status == 1
    assert console.list_events("apply") == ["pve1 apply"]
