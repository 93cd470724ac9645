"""Tests that no host step breaks a login, with the real sshd. The other conditions share the mechanism."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from helpers.account_support import make_key
from helpers.site_step_support import HIDDEN_CHANGE, format_hidden_change
from sandbox import Sandbox

from scripts import support
from scripts.files.test_downloaded_files import PATH as DOWNLOADED_PATH
from scripts.files.test_downloaded_files import apply_with_server, format_download
from scripts.files.test_host_files import OTHER_NODE, format_file, install, list_faults
from scripts.login_support import is_key_accepted
from scripts.site_steps.test_site_steps import ONLY, install_script

pytestmark = pytest.mark.sandbox

DROP_INS = "/etc/ssh/sshd_config.d"
SSH = "ssh -F /dev/null -i /root/admin -o BatchMode=yes -o StrictHostKeyChecking=no -o LogLevel=error"
ALLOW_ROOT = format_file(f"{DROP_INS}/10-root.conf", content="AllowUsers root\n")
# The sandbox has no journal, from which the script would learn how the administrator has logged in.
JOURNALCTL = """#!/bin/sh
set -- $(cat /tmp/client)
echo "Accepted {method} for {user} from $1 port $2 ssh2: ED25519 $(ssh-keygen -l -f /root/admin.pub | cut -d ' ' -f 2)"
"""


@pytest.fixture
def box() -> Iterator[Sandbox]:
    with Sandbox(
        "pve-9", "pve1", files={"/etc/hosts": "127.0.0.1 localhost\n10.0.0.251 pve1.example.org pve1\n"}
    ) as node:
        node.run(
            "ssh-keygen -q -t ed25519 -N '' -C admin -f /root/admin && mkdir -p /root/.ssh /etc/ssh/sshd_config.d"
            " && cat /root/admin.pub >>/root/.ssh/authorized_keys && systemctl start ssh"
        ).check()
        yield node


def install_site_step(box: Sandbox, folder: Path, code: str) -> None:
    """Installs a script whose step runs this code in apply, without any function of the runtime."""
    install_script(box, folder, format_hidden_change(code), f"\n{HIDDEN_CHANGE}")


def can_log_in(box: Sandbox, user: str = "root") -> bool:
    return is_key_accepted(box, "/root/admin", user, "10.0.0.251")


def run_over_ssh(box: Sandbox, words: str, user: str = "root", method: str = "publickey") -> tuple[int, str]:
    box.put("/usr/sbin/journalctl", JOURNALCTL.format(method=method, user=user), 0o755)
    sudo = "" if user == "root" else "sudo "
    line = f"rm -f /tmp/client; {SSH} {user}@10.0.0.251 'echo $SSH_CONNECTION >/tmp/client; {sudo}sh {support.PLACE} {words}; exit $?'"
    done = box.run(line, timeout=300)
    return done.status, done.stdout


def test_the_undo_is_refused_and_the_rollback_is_reverted_if_they_lock_out_root(box: Sandbox) -> None:
    box.run(["rmdir", DROP_INS]).check()  # the script then also has a record of the directory
    install(box, ALLOW_ROOT)
    support.apply(box, "--only", "files").expect(0)
    box.put(f"{DROP_INS}/50-backup.conf", "AllowUsers backup\n")
    install(box)
    status, output = run_over_ssh(box, "check --only files")
    assert status == 78 and "# id: condition.foreseen" in output and "allowusers backup" in output
    assert box.run("ls -d /run/pvegen-preview.*").stdout == ""

    store = box.tree(f"{support.STATE}/alone/paths", f"{support.STATE}/alone/written")
    assert list_faults(support.run(box, "rollback").expect(1)) == ["condition.reverted"]
    assert box.tree(f"{support.STATE}/alone/paths", f"{support.STATE}/alone/written") == store
    assert can_log_in(box)

    box.remove(f"{DROP_INS}/50-backup.conf")
    support.apply(box, "--only", "files").expect(0)
    assert not box.exists(f"{DROP_INS}/10-root.conf") and not box.exists(f"{support.STATE}/alone/journal")


def test_an_administrator_who_uses_sudo_is_not_locked_out(box: Sandbox) -> None:
    box.put("/etc/sudoers.d/anna", "anna ALL=(ALL) NOPASSWD: ALL\n", 0o440)
    box.run("useradd -m -p '*' anna && install -D -o anna /root/admin.pub /home/anna/.ssh/authorized_keys").check()
    install(box, ALLOW_ROOT)
    status, output = run_over_ssh(box, "apply --only files", "anna")
    assert status == 78 and "login of anna from 10.0.0.251: allowusers root" in output

    install(box, format_file("/etc/a", content="a\n"), format_file("/home/anna", directory=True, mode="777"))
    status, output = run_over_ssh(box, "apply --only files", "anna")
    assert status == 1 and "# id: condition.reverted" in output and "can change /home/anna" in output
    assert not box.exists("/etc/a") and can_log_in(box, "anna")


def test_a_key_file_outside_the_usual_directories_is_put_back(box: Sandbox) -> None:
    box.put(f"{DROP_INS}/keys.conf", "AuthorizedKeysFile /etc/keys/%u\n")
    box.run("install -D -m 644 /root/admin.pub /etc/keys/root && systemctl restart ssh").check()
    install(box, format_file("/etc/keys/root", content=f"{make_key('other')}\n"))
    status, output = run_over_ssh(box, "apply --only files")
    assert status == 1 and "# id: condition.reverted" in output and "none of /etc/keys/%u" in output
    assert can_log_in(box)


@pytest.mark.weekly
def test_the_migration_tunnel_is_kept_and_a_broken_one_can_be_repaired(box: Sandbox) -> None:
    path = f"{DROP_INS}/10-site.conf"
    install(box, OTHER_NODE, format_file(path, content="AllowTcpForwarding no\n"))
    assert list_faults(support.apply(box, "--only", "files").expect(78)) == ["condition.foreseen"]

    box.put(path, "AllowTcpForwarding no\n")
    failures = support.run(box, "verify", "--only", "files").expect(1).failure_ids
    assert [one for one in failures if one.startswith("condition.")] == [
        "condition.broken|subject=the migration tunnel from pve2"
    ]
    install(box, OTHER_NODE, format_file(path, content="AllowTcpForwarding local\n"))
    support.apply(box, "--only", "files").expect(0)
    assert "condition.broken" not in support.run(box, "verify", "--only", "files").stdout


@pytest.mark.weekly
def test_the_files_of_a_step_in_plain_shell_are_put_back_also_after_a_kill(box: Sandbox, tmp_path: Path) -> None:
    before = box.tree("/etc/ssh")
    harm = f"echo 'DenyUsers root' >{DROP_INS}/deny.conf\nrm /etc/ssh/ssh_config\necho '# x' >>/etc/ssh/sshd_config"
    install_site_step(box, tmp_path, f"{harm}\nsystemctl reload ssh")
    assert list_faults(support.apply(box, *ONLY).expect(1)) == ["condition.reverted"]
    assert box.tree("/etc/ssh") == before and can_log_in(box)

    install_site_step(box, tmp_path, f"{harm}\nkill -9 $$")
    box.run(f"sh {support.PLACE} apply {' '.join(ONLY)}", timeout=300)
    assert box.exists(f"{DROP_INS}/deny.conf")
    assert list_faults(support.apply(box, *ONLY).expect(1)) == ["condition.reverted"]
    assert box.tree("/etc/ssh") == before and can_log_in(box)


def test_the_files_that_a_command_has_changed_are_put_back_in_every_apply(box: Sandbox) -> None:
    before = box.tree("/etc/ssh", "/etc/pam.d")
    harm = f"echo 'AllowGroups ssh' >{DROP_INS}/own.conf; echo '# x' >>/etc/pam.d/sshd; systemctl reload ssh"
    install(box, format_file(f"{DROP_INS}/10-site.conf", content="LoginGraceTime 30\n", run=["sh", "-c", harm]))
    for _ in range(2):
        assert list_faults(support.apply(box, "--only", "files").expect(1)) == ["condition.reverted"]
        assert box.tree("/etc/ssh", "/etc/pam.d") == before and can_log_in(box)


@pytest.mark.weekly
def test_a_change_that_cannot_be_put_back_is_named_with_its_repair(box: Sandbox, tmp_path: Path) -> None:
    install_site_step(box, tmp_path, "chmod -x /usr/sbin/sshd")
    failed = support.apply(box, *ONLY).expect(1)
    assert list_faults(failed) == ["condition.lost"] and "Keep this session open" in failed.stdout


def test_root_login_applies_to_a_single_node_unless_the_run_needs_the_password(box: Sandbox) -> None:
    box.put(f"{DROP_INS}/iso.conf", "PermitRootLogin yes\n")
    install(box, '[ssh]\nroot_login = "prohibit-password"\n')
    status, output = run_over_ssh(box, "apply --only root-login", method="password")
    assert "TODO by hand" in output and "permitrootlogin yes" in box.run("sshd -T").stdout
    status, output = run_over_ssh(box, "apply --only root-login")
    assert status == 0 and "permitrootlogin yes" not in box.run("sshd -T").stdout and can_log_in(box)


@pytest.mark.weekly
def test_a_download_that_locks_root_out_is_put_back(box: Sandbox) -> None:
    box.put(f"{DROP_INS}/keys.conf", f"AuthorizedKeysFile {DOWNLOADED_PATH}\n")
    box.run(f"install -D -m 644 /root/admin.pub {DOWNLOADED_PATH} && systemctl restart ssh").check()
    install(box, format_download("no-key"))
    assert "# id: condition.reverted" in apply_with_server(box, 1)
    assert can_log_in(box)
