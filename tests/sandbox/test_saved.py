"""Tests of resuming a saved node in another sandbox, and of the cache that all workers share."""

from __future__ import annotations

from pathlib import Path

import pytest

from . import once
from .harness import Sandbox
from .trees import diff_trees

CHANGES = """
rm /etc/hosts; rm -r /etc/cron.d; mkdir /etc/cron.d; echo mine >/etc/cron.d/mine
mkdir -m 750 /srv/kept; ln /etc/cron.d/mine /srv/kept/same; ln -s nowhere /srv/kept/link; chown 7:8 /srv/kept
setfattr -n user.mine -v yes /srv/kept; setfacl -m u:9:r /etc/cron.d/mine
systemctl disable crond; systemctl enable ntpd
"""


@pytest.mark.sandbox
def test_saved_node_resumes_with_the_same_files_keys_and_settings() -> None:
    with Sandbox("alt-p8", "pve1", root_password="secret") as box:
        box.run(CHANGES)
        box.setting("mine", "yes")
        box.reboot()
        before = box.changes()
        calls, marks, keys = (
            box.calls(),
            read_node_state(box),
            box.read(f"{box.system.settings['ssh-dir']}/ssh_host_rsa_key"),
        )
        saved = box.save()
    with Sandbox("alt-p8", "pve1", saved=saved) as other:
        assert [str(c) for c in diff_trees(before, other.changes()) if not c.path.startswith(("/var/l", "/run"))] == []
        assert not other.exists("/etc/hosts") and other.run("ls /etc/cron.d").stdout == "mine\n"
        assert other.read(f"{other.system.settings['ssh-dir']}/ssh_host_rsa_key") == keys
        assert read_node_state(other) == marks
        assert other.calls()[: len(calls)] == calls
        assert other.read("/var/lib/standin/settings/mine") == "yes"
        other.run("ping -c 1 -W 2 10.0.0.1").check()


def read_node_state(box: Sandbox) -> str:
    return box.run(
        "cd /; getfacl etc/cron.d/mine; getfattr -d srv/kept; stat -c '%a %u %g' srv/kept; stat -c %h etc/cron.d/mine; "
        "cat etc/machine-id etc/shadow; ip -o -4 address; systemctl is-active crond ntpd sshd"
    ).stdout


def test_cached_value_is_computed_once_per_name(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(once, "_folder", tmp_path)
    made: list[int] = []

    def make() -> list[int]:
        made.append(1)
        return made

    assert [once.make_once("a", make), once.make_once("a", make), once.make_once("b", make)] == [[1], [1], [1, 1]]


def test_failed_computation_is_retried_by_the_next_caller(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(once, "_folder", tmp_path)
    with pytest.raises(ZeroDivisionError):
        once.make_once("a", lambda: 1 // 0)
    assert once.make_once("a", lambda: 2) == 2
