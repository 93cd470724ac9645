"""Tests the ssh steps with Include: drop-in directories, nesting, Match and Host blocks, and unusual spelling.

Each target uses the closest available OpenSSH: Debian's from the same release, or from the next one. Before 8.2,
sshd does not support Include and does not start with a file that contains one.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from fnmatch import fnmatchcase

import pytest
from sandbox import Sandbox
from sandbox.requirements import require_system

from scripts import support
from scripts.nodes import Nodes, describe_plain_nodes
from scripts.openssh import ONE_TARGET_PER_SUITE, install_nearest

pytestmark = pytest.mark.sandbox

TICKET = "LC_PVE_TICKET"
PEER, GUEST = "user=root,host=pve2,addr=10.0.0.252", "user=root,host=guest,addr=10.99.0.1"
BY_KEY = '[ssh]\nroot_login = "prohibit-password"\n'
AFTER_MATCH = '\nMatch address 10.99.0.0/16\n  PermitRootLogin NO\n  include "guests.d/*.conf"'


def normalize_root_login(word: str) -> str:
    return "prohibit-password" if word == "without-password" else word


class SshConfig:
    """A node's SSH configuration files, and the effective settings of sshd and ssh."""

    def __init__(self, box: Sandbox, target: str) -> None:
        self.box = box
        self.folder = "/etc/ssh" if target.startswith("pve-") else "/etc/openssh"
        self.sshd = box.run("command -v sshd").stdout.strip()

    def change(self, name: str, first: str = "", last: str = "") -> None:
        path = f"{self.folder}/{name}"
        self.box.put(path, first + self.box.read(path).removesuffix("\n") + last)

    def add(self, files: Mapping[str, str]) -> None:
        """Writes files, given as {path relative to the SSH directory: text}."""
        for name, text in files.items():
            self.box.put(f"{self.folder}/{name}", text)

    def query_sshd(self, key: str, where: str = "") -> list[str]:
        return self._read_values(f"{self.sshd} -T {where and f'-C {where}'}", key)

    def query_ssh(self, key: str, host: str = "10.0.0.252") -> list[str]:
        return self._read_values(f"ssh -G root@{host}", key)

    def check_ticket_forwarding(self) -> tuple[bool, bool]:
        """Returns whether sshd accepts the ticket from pve2, and whether ssh sends it there."""
        lists = self.query_sshd("acceptenv", PEER), self.query_ssh("sendenv")
        taken, sent = (any(fnmatchcase(TICKET, word) for word in words) for words in lists)
        return taken, sent

    def _read_values(self, command: str, key: str) -> list[str]:
        lines = [line.split() for line in self.box.run(command).check().stdout.splitlines()]
        return [word for words in lines if words[:1] == [key] for word in words[1:]]


@contextmanager
def open_node(target: str, tables: str = BY_KEY) -> Iterator[tuple[Nodes, SshConfig]]:
    """Yields the first of two nodes, with the OpenSSH version closest to its target's."""
    require_system(target)
    with Nodes(describe_plain_nodes(target, 2, tables=tables), ["pve1"], system=target) as nodes:
        files = SshConfig(nodes["pve1"], target)
        install_nearest(nodes["pve1"], target, files.folder)
        yield nodes, files


def add_drop_ins(files: SshConfig) -> None:
    """Adds drop-in files without final newlines, which sshd reads before and after the stock settings."""
    files.change("sshd_config", 'INCLUDE=sshd_config.d/*.conf\nInclude "more/one.conf" nowhere/*\n', AFTER_MATCH)
    files.add(
        {
            "sshd_config.d/10.conf": "permitrootlogin=yes",
            "sshd_config.d/20.conf": 'AcceptEnv "FIRST" SECOND\nMatch User nobody\n  X11Forwarding no',
            "sshd_config.d/ignored": "PermitRootLogin no",
            "guests.d/a.conf": "acceptenv THIRD\nAllowTcpForwarding no",
            "more/one.conf": f"include {files.folder}/more/two.conf\nmaxstartups 7",
            "more/two.conf": "MaxSessions\t5",
        }
    )


@pytest.mark.weekly
@pytest.mark.parametrize("target", ONE_TARGET_PER_SUITE)
def test_sshd_drop_ins_keep_their_effect(target: str) -> None:
    with open_node(target) as (nodes, files):
        add_drop_ins(files)
        assert files.query_sshd("permitrootlogin") == ["yes"]
        for step in ("ssh", "root-login"):
            nodes.call("pve1", "apply", "--only", step).expect(0)
        assert files.check_ticket_forwarding()[0]
        assert [normalize_root_login(word) for word in files.query_sshd("permitrootlogin")] == ["prohibit-password"]
        assert {"FIRST", "SECOND"} <= set(files.query_sshd("acceptenv", PEER))
        assert files.query_sshd("maxsessions") == ["5"] and files.query_sshd("maxstartups") == ["7:30:7"]
        assert files.query_sshd("x11forwarding", "user=nobody,host=pve2,addr=10.0.0.252") == ["no"]
        assert files.query_sshd("permitrootlogin", GUEST) == ["no"] and "THIRD" in files.query_sshd("acceptenv", GUEST)
        assert files.query_sshd("allowtcpforwarding", GUEST) == ["no"]
        for step in ("ssh", "root-login"):
            assert nodes.call("pve1", "apply", "--only", step).expect(0).changes == 0


@pytest.mark.weekly
@pytest.mark.parametrize("target", ["alt-p11"])
def test_root_login_of_a_drop_in_is_kept_through_create(target: str) -> None:
    """pvecm writes "PermitRootLogin yes" into the main file, which would override the drop-in on some systems."""
    with open_node(target, "") as (nodes, files):
        files.change(
            "sshd_config", "", "\nInclude /etc/ssh/sshd_config.d/*.conf\n" if target.startswith("alt-") else "\n"
        )
        files.add({"sshd_config.d/root.conf": "PERMITROOTLOGIN = prohibit-password"})
        nodes.apply("pve1").expect(0)
        assert "\nPermitRootLogin yes\n" in files.box.read(f"{files.folder}/sshd_config")
        assert [normalize_root_login(word) for word in files.query_sshd("permitrootlogin")] == ["prohibit-password"]
        nodes.verify("pve1").expect(0)
        assert nodes.apply("pve1").expect(0).changes == 0


@pytest.mark.weekly
def test_root_login_is_kept_where_sshd_t_needs_connection_parameters() -> None:
    """In OpenSSH 7.9, a plain `sshd -T` fails if there is any Match block, including the one that admit adds."""
    with open_node("pve-6", "") as (nodes, files):
        files.change("sshd_config", "PermitRootLogin prohibit-password\n", "\nMatch User guest\n  PermitRootLogin no\n")
        assert files.box.run(f"{files.sshd} -T").status == 255
        nodes.apply("pve1").expect(0)
        assert "\nPermitRootLogin yes\n" in files.box.read(f"{files.folder}/sshd_config")
        assert [normalize_root_login(word) for word in files.query_sshd("permitrootlogin", PEER)] == [
            "prohibit-password"
        ]
        nodes.call("pve1", "admit").expect(0)
        nodes.verify("pve1").expect(0)
        nodes.call("pve1", "close").expect(0)


def test_a_broken_drop_in_refuses_the_run() -> None:
    with open_node("alt-p11") as (nodes, files):
        files.change("sshd_config", "Include drop.d/*.conf\n")
        files.add({"drop.d/a.conf": "AcceptEnv SOME\nPermitRoot yes"})
        assert_refused(nodes, "drop.d/a.conf")


def test_an_include_that_sshd_before_8_2_does_not_know_refuses_the_run() -> None:
    with open_node("alt-p8") as (nodes, files):
        files.add({"sshd_config.d/a.conf": "AcceptEnv LC_*\n"})
        stock = files.box.read(f"{files.folder}/sshd_config")
        for line in ("Include sshd_config.d/*.conf", '\tINCLUDE="more/*"', "include = /etc/ssh/more"):
            files.box.put(f"{files.folder}/sshd_config", f"{stock}{line}")
            assert_refused(nodes, "Bad configuration option: Include")


def assert_refused(nodes: Nodes, reason: str) -> None:
    """Asserts that the steps that write sshd_config refuse with sshd's own message and change nothing."""
    before = support.take_snapshot(nodes["pve1"], skip=[support.LOG])
    # Debian's stock files have LC_*: there the step ssh writes nothing.
    for step in ("root-login",) if nodes.system.startswith("pve-") else ("root-login", "ssh"):
        done = nodes.call("pve1", "apply", "--only", step).expect(78)
        assert "the sshd configuration is invalid" in str(done.failures) and reason in done.stdout, str(done)
    assert support.diff_snapshots(before, support.take_snapshot(nodes["pve1"], skip=[support.LOG])) == []


@pytest.mark.parametrize("target", ["alt-p11"])
def test_ssh_client_drop_ins_keep_their_effect(target: str) -> None:
    """The ssh client has supported Include since 7.3 (2016)."""
    with open_node(target) as (nodes, files):
        files.change(
            "ssh_config",
            'INCLUDE ssh_config.d/*.conf "more/one.conf"\n',
            "\nHOST *.example.net other\n  include=hosts.d/*.conf",
        )
        files.add(
            {
                "ssh_config.d/a.conf": "Host far\n  sendenv FAR\n  port=2200",
                "hosts.d/a.conf": 'Port "2222"\nUser Nobody',
                "more/one.conf": "SendEnv ONE\ninclude more/two.conf",
                "more/two.conf": "sendenv TWO",
            }
        )
        nodes.call("pve1", "apply", "--only", "ssh").expect(0)
        assert files.check_ticket_forwarding() == (True, True)
        assert {"ONE", "TWO"} <= set(files.query_ssh("sendenv")) and "FAR" not in files.query_ssh("sendenv")
        assert files.query_ssh("port", "far") == ["2200"] and files.query_ssh("port", "other") == ["2222"]
        assert files.query_ssh("port") == ["22"]
        assert nodes.call("pve1", "apply", "--only", "ssh").expect(0).changes == 0
