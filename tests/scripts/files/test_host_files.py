"""Tests [[file]] on a node: writing, plans, secrets, the validation by the real sshd and visudo, and the undo."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest
from sandbox import Sandbox
from sandbox.iso import install_sudo

from scripts import support

pytestmark = pytest.mark.sandbox

HEAD = """
format = 3
[cluster]
name = "alone"
target = "{target}"
domain = "example.org"
[[node]]
name = "pve1"
address = "10.0.0.251/24"
"""
OTHER_NODE = '[[node]]\nname = "pve2"\naddress = "10.0.0.252/24"\n'
BINARY = "\0\1\r\nno final newline"
UNIT = "[Service]\nExecStart=sleep 1000\n"
SECRET = b"hunter-two swordfish\r\n\0\xff\n\n"
DROP_IN = "/etc/ssh/sshd_config.d/10-site.conf"


def format_file(path: str, **keys: str | bool | list[str]) -> str:
    return "[[file]]\n" + "".join(f"{key} = {json.dumps(value)}\n" for key, value in {"path": path, **keys}.items())


def install(box: Sandbox, *tables: str, target: str = "pve-9") -> None:
    box.put(support.PLACE, support.build(HEAD.format(target=target) + "".join(tables))["pve1"])


def run(box: Sandbox, *words: str, step: str = "files") -> support.Run:
    return support.run(box, *words, "--only", step)


def list_faults(done: support.Run) -> list[str]:
    return sorted(fault.partition("|")[0] for fault in done.failure_ids)


def read_attributes(box: Sandbox, *paths: str) -> list[str]:
    return box.run(["stat", "-c", "%a %U:%G", *paths]).check().stdout.splitlines()


@pytest.fixture(scope="module")
def node() -> Iterator[Sandbox]:
    with Sandbox("pve-9:iso-lvm", "pve1") as box:
        install_sudo(box)
        yield box


@pytest.fixture
def box(node: Sandbox) -> Sandbox:
    node.remove(support.STATE)
    node.forget_calls()
    return node


def test_files_are_written_as_planned_and_restored_when_they_leave_the_description(box: Sandbox) -> None:
    box.put("/etc/site.conf", "old-value swordfish\n", 0o600)
    box.put("/etc/systemd/system/fan.service", "[Service]\n")
    box.run("systemctl start fan && install -d -o daemon /srv/home && mkdir -m 2750 /srv/data").check()
    before = box.tree("/etc/site.conf", "/etc/systemd/system", "/srv", "/opt")
    kept = format_file("/etc/site.conf", content="limit 5\r\nlast", mode="644", reload="cron")
    install(
        box,
        kept,
        format_file("/opt/new/rom", content=BINARY, owner="daemon", group="4", mode="4750", secret=False),
        format_file("/srv/home/.profile", content="", owner="daemon"),
        format_file("/srv/data", directory=True, mode="755"),
        format_file("/srv/mount/point", directory=True, owner="daemon"),
        format_file("/etc/systemd/system/fan.service", content=UNIT, reload="fan"),
    )
    planned = run(box, "plan", "/root/plan").expect(2)
    assert "\n+limit 5?\n+last\n" in box.read("/root/plan")
    applied = run(box, "apply", "--plan", "/root/plan").expect(0)
    assert "old-value" not in planned.stdout + box.read("/root/plan") + applied.stdout
    assert (box.read("/etc/site.conf"), box.read("/opt/new/rom")) == ("limit 5\r\nlast", BINARY)
    assert read_attributes(box, "/etc/site.conf", "/opt/new/rom", "/srv/data", "/srv/mount/point") == [
        "644 root:root", "4750 daemon:adm", "755 root:root", "755 daemon:root",
    ]  # fmt: skip
    reloads = [["systemctl", "daemon-reload"], ["systemctl", "try-restart", "fan"]]
    assert support.list_unit_changes(box)[-3:] == [*reloads, ["systemctl", "reload-or-try-restart", "cron"]]
    run(box, "verify").expect(0)

    install(box, kept.replace("limit 5", "limit 6"))
    box.forget_calls()
    assert "-limit 5?\n" in run(box, "apply").expect(0).stdout
    assert support.list_unit_changes(box)[:2] == reloads
    install(box)
    run(box, "apply").expect(0)
    assert box.tree("/etc/site.conf", "/etc/systemd/system", "/srv", "/opt") == before


def test_restart_restarts_the_unit_and_a_reload_that_stops_it_fails(box: Sandbox) -> None:
    box.put("/etc/systemd/system/agent.service", f"{UNIT}ExecReload=systemctl stop agent\n")
    box.run("systemctl start agent").check()
    install(box, format_file("/etc/default/agent", content="a\n", restart="agent"))
    run(box, "apply").expect(0)
    assert support.list_unit_changes(box)[-1] == ["systemctl", "try-restart", "agent"]

    install(box, format_file("/etc/default/agent", content="b\n", reload="agent"))
    assert run(box, "apply").expect(1).failure_ids == ["files.reload_stopped|unit=agent"]


@pytest.mark.parametrize("keys", [("reload", "restart"), ("restart", "reload", "restart")], ids="-".join)
def test_the_undo_follows_the_last_description_of_an_unchanged_file(box: Sandbox, keys: tuple[str, ...]) -> None:
    box.put("/etc/systemd/system/relay.service", f"[Unit]\nStartLimitBurst=100\n{UNIT}")
    box.run("systemctl start relay").check()
    plain, secret = format_file("/etc/a", content="a\n"), format_file("/etc/b", secret=True)
    for key in keys:
        install(box, f'{plain}{key} = "relay"\n{secret}{key} = "relay"\n')
        run(box, "apply", "--take-back").expect(0)
        if not box.exists("/etc/b"):
            box.put("/root/secret", SECRET)
            support.run(box, "secret", "file/etc/b", "--data-file", "/root/secret").expect(0)
    install(box)
    box.forget_calls()
    run(box, "apply").expect(0)
    assert support.list_unit_changes(box) == [["systemctl", "daemon-reload"], ["systemctl", "try-restart", "relay"]]


@pytest.mark.weekly
def test_a_path_changes_between_file_and_directory_once_its_entries_are_undone(box: Sandbox) -> None:
    as_directory, as_file = format_file("/etc/site/deep/a", content="a\n"), format_file("/etc/site", content="b\n")
    for present, wanted, fault in (
        (as_directory, as_file, "file.not_plain"),
        (as_file, as_directory, "files.no_directory"),
    ):
        install(box, present)
        run(box, "apply", "--take-back").expect(0)
        install(box, wanted)
        assert list_faults(run(box, "check", "--take-back").expect(78)) == [fault]
        install(box)
        run(box, "apply", "--take-back").expect(0)
        assert not box.exists("/etc/site")


def test_unsafe_places_and_manual_edits_are_refused(box: Sandbox) -> None:
    private = format_file("/etc/private.conf", content="a\n", mode="600", secret=False)
    install(box, private)
    run(box, "apply").expect(0)
    box.put("/etc/private.conf", "edited-value swordfish\n")
    box.run(
        "ln -s /etc/pve /opt/link && ln -s /etc/shadow /opt/file && install -d -o daemon /opt/user /opt/user/a"
    ).check()
    install(
        box,
        private,
        *(format_file(path, content="x") for path in ("/opt/link/user.cfg", "/opt/file", "/opt/user/a/b")),
        format_file("/opt/link", directory=True).replace("/opt/link", "/etc/motd.link"),
        format_file("/opt/owned", content="x", owner="nemo"),
    )
    box.run("ln -s /opt /etc/motd.link").check()
    refused = run(box, "apply").expect(78)
    assert list_faults(refused) == [
        "file.by_hand", "file.not_plain", "file.open_place", "files.linked", "files.no_directory", "files.no_owner",
    ]  # fmt: skip
    rolled_back = run(box, "rollback").expect(1)
    assert list_faults(rolled_back) == ["rollback.left"] and box.read("/etc/private.conf") == "edited-value swordfish\n"
    assert "edited-value" not in refused.stdout + rolled_back.stdout


def test_secret_is_written_byte_for_byte_and_appears_nowhere_else(box: Sandbox) -> None:
    path = "/etc/relay/password"
    box.put(path, "from the package\n")
    install(box, format_file(path, secret=True))
    assert list_faults(run(box, "verify").expect(1)) == ["secret.missing"]
    words = ("secret", f"file{path}", "--data-file", "/dev/stdin")
    assert list_faults(support.run(box, *words, stdin=bytes((1 << 20) + 1)).expect(78)) == ["files.no_data"]
    output = support.run(box, *words, stdin=SECRET).expect(0).stdout
    assert (box.root.read(path), read_attributes(box, path)) == (SECRET, ["600 root:root"])
    install(box, format_file(path, secret=True, mode="640", group="adm"))
    output += run(box, "apply").expect(0).stdout
    assert (box.root.read(path), read_attributes(box, path)) == (SECRET, ["640 root:adm"])
    assert (
        "hunter" not in output
        and box.run("grep -r -l hunter-two /var/lib/pvegen /var/log /run /etc/relay").stdout == f"{path}\n"
    )
    run(box, "rollback").expect(0)
    assert (box.read(path), read_attributes(box, path)) == ("from the package\n", ["644 root:root"])


def test_sshd_and_sudo_test_their_files_before_any_is_installed(box: Sandbox) -> None:
    rules = format_file("/etc/sudoers.d/ops", content="%adm ALL=(ALL) ALL\n")
    install(box, format_file(DROP_IN, content="NoSuchOption yes\n"), rules.replace("(ALL)", "(ALL"))
    refused = run(box, "apply").expect(78)
    assert list_faults(refused) == ["files.rejected"] * 2 and f"{DROP_IN}: line 1" in refused.stdout
    lockout = "AllowUsers anna\nPort 2222\nHostKey /etc/ssh/ssh_host_ed25519_key\nPasswordAuthentication no\n"
    install(box, OTHER_NODE, format_file(DROP_IN, content=lockout), format_file(f"{DROP_IN}.off", content=""))
    refused = run(box, "apply").expect(78)
    assert list_faults(refused) == ["files.locks_out", "files.no_key", "files.not_read"]
    assert all(f" {setting} " in refused.stdout for setting in ("allowusers", "listenaddress", "hostkey"))
    assert not box.exists(DROP_IN) and not box.exists("/etc/sudoers.d/ops")

    install(box, format_file(DROP_IN, content="MaxAuthTries 4\n"), rules)
    run(box, "apply").expect(0)
    assert ["systemctl", "reload-or-try-restart", "ssh"] in box.calls("systemctl")
    assert "maxauthtries 4\n" in box.run("sshd -T && visudo -c").check().stdout
    assert box.run("ls -d /run/pvegen-preview.*").stdout == ""
    run(box, "rollback").expect(0)


@pytest.mark.weekly
def test_alt_has_its_own_sshd_directory_and_needs_an_include() -> None:
    path = "/etc/openssh/sshd_config.d/10-site.conf"
    with Sandbox("alt-p11", "pve1") as box:
        install(box, format_file(path, content="MaxAuthTries 4\n"), target="alt-p11")
        config = box.run("grep -v -i ^include /etc/openssh/sshd_config").check().stdout
        box.put("/etc/openssh/sshd_config", config)
        assert list_faults(run(box, "apply").expect(78)) == ["files.not_read"]
        box.put("/etc/openssh/sshd_config", f"  Include sshd_config.d/*.conf\n{config}")
        run(box, "apply").expect(0)
        assert ["systemctl", "reload-or-try-restart", "sshd"] in box.calls("systemctl")
        run(box, "rollback").expect(0)
        assert not box.exists(path)


@pytest.mark.weekly
def test_an_account_of_the_same_run_may_own_a_file_in_its_home(box: Sandbox) -> None:
    account = '[[account]]\nname = "anna"\nneeds_password = false\n'
    install(box, account, format_file("/home/anna/.vimrc", content="set number", owner="anna", group="anna"))
    assert list_faults(run(box, "check").expect(78)) == ["files.no_owner"]
    support.run(box, "plan", "/root/plan", "--from", "accounts").expect(2)
    support.apply(box, "--plan", "/root/plan", "--from", "accounts").expect(0)
    assert read_attributes(box, "/home/anna/.vimrc") == ["644 anna:anna"]
    support.run(box, "rollback").expect(0)
    assert not box.exists("/home/anna/.vimrc")
