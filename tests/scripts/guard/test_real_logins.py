"""The logins that are tried after a host step, and the evidence of a running login, with real sshd, ssh and PAM."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from helpers.account_support import declare_account, format_table, make_key
from sandbox import Sandbox

from scripts import support
from scripts.files.test_host_files import OTHER_NODE, format_file, install, list_faults
from scripts.login_support import OPTIONS, is_key_accepted
from scripts.nodes import Nodes, describe_plain_nodes, get_node_address
from scripts.site_steps.test_site_steps import ONLY, install_script
from scripts.workstation import SSHWorkstation

pytestmark = pytest.mark.sandbox

ADDRESS = get_node_address(1)
DROP_IN = "/etc/ssh/sshd_config.d/20-site.conf"
PAM_TYPO = format_file("/etc/pam.d/sshd", content="account required pam_acess.so\nsession required pam_permit.so\n")
MOTD = format_file("/etc/motd", content="hello\n")
FILES = ("--only", "files")
# The sandbox has no journal. This prints what the real sshd has logged, the newest line first.
JOURNALCTL = "#!/bin/sh\ntr -d '\\r' </run/standin/log/sshd | tac\n"


@pytest.fixture
def box() -> Iterator[Sandbox]:
    """A running node whose root can log in to itself as Proxmox VE does, and with the key /root/admin."""
    with Sandbox(
        "pve-9", "pve1", files={"/etc/hosts": f"127.0.0.1 localhost\n{ADDRESS} pve1.example.org pve1\n"}
    ) as node:
        node.put("/usr/sbin/journalctl", JOURNALCTL, 0o755)
        node.run(
            "systemctl start pve-cluster && pvecm updatecerts && mkdir -p /etc/ssh/sshd_config.d"
            " && ssh-keygen -q -t rsa -b 1024 -N '' -C admin -f /root/admin"
            " && cat /root/admin.pub >>/root/.ssh/authorized_keys && systemctl restart ssh"
        ).check()
        yield node


def run_over_ssh(box: Sandbox, command: str, options: str = "") -> tuple[int, str]:
    """Runs a command as an administrator does. SCRIPT stands for the node's script."""
    command = command.replace("SCRIPT", f"sh {support.PLACE}")
    done = box.run(f"ssh {OPTIONS} -i /root/admin {options} root@{ADDRESS} '{command}; exit $?'", timeout=300)
    return done.status, done.stdout


def configure_sshd(box: Sandbox, settings: str) -> None:
    box.put("/etc/ssh/sshd_config.d/10-own.conf", settings)
    box.run("systemctl restart ssh").check()


def count_logins(box: Sandbox) -> int:
    return box.read("/run/standin/log/sshd").count("Accepted publickey")


class Site:
    """One node and a workstation."""

    def __init__(self, nodes: Nodes, folder: Path) -> None:
        self.box, self.workstation = nodes["pve1"], SSHWorkstation(nodes, folder)
        self.box.run("systemctl start ssh").check()

    def apply(self, tables: str, step: str = "files") -> subprocess.CompletedProcess[str]:
        (self.workstation.folder / "cluster.toml").write_text(describe_plain_nodes("pve-9", 1, tables=tables))
        self.workstation.pvegen("build", "--no-lint").check_returncode()
        return self.workstation.pvegen("run", "apply", "--", "--only", step)

    def fail_new_logins(self) -> None:
        """Makes only the workstation's test logins fail, as a locked SSH agent would from the middle of a run."""
        wrapper = self.workstation.folder / "bin/ssh"
        refusal = 'case $* in *"echo pvegen-login"?) echo "agent refused operation" >&2; exit 255 ;; esac\n'
        wrapper.write_text(wrapper.read_text().replace("exec ", f"{refusal}exec "))


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    with Nodes(describe_plain_nodes("pve-9", 1)) as nodes:
        yield Site(nodes, tmp_path)


def test_a_step_that_locks_out_the_workstation_is_put_back(site: Site) -> None:
    before = site.box.tree("/etc/pam.d")
    done = site.apply(PAM_TYPO)
    assert done.returncode == 1 and "Connection closed by" in done.stdout, done.stdout
    assert "Put back: /etc/pam.d/sshd" in done.stdout and "It works again" in done.stdout
    assert site.box.tree("/etc/pam.d") == before
    assert site.box.read("/run/standin/log/sshd").count("by PAM account configuration") == 1


@pytest.mark.weekly
def test_only_a_run_that_changes_something_logs_in_again(site: Site) -> None:
    counts = [count_logins(site.box)]
    for _ in range(2):
        assert site.apply(MOTD).returncode == 0
        counts.append(count_logins(site.box))
    assert (counts[1] - counts[0]) - (counts[2] - counts[1]) == 1


@pytest.mark.weekly
def test_a_move_of_the_port_is_put_back_and_explained(site: Site) -> None:
    done = site.apply(format_file(DROP_IN, content="Port 2222\n"))
    assert done.returncode == 1 and "Connection refused" in done.stdout, done.stdout
    assert "moved sshd to port 2222" in done.stdout and not site.box.exists(DROP_IN)
    assert site.apply(format_file(DROP_IN, content="Port 22\nPort 2222\n")).returncode == 0


@pytest.mark.weekly
def test_a_member_can_add_a_port_but_must_keep_port_22(box: Sandbox) -> None:
    install(box, OTHER_NODE, format_file(DROP_IN, content="Port 2222\n"))
    assert "members must keep port 22" in support.apply(box, *FILES).expect(78).stdout
    install(box, OTHER_NODE, format_file(DROP_IN, content="Port 22\nPort 2222\n"))
    support.apply(box, *FILES).expect(0)


@pytest.mark.weekly
def test_a_login_that_fails_on_the_workstation_restores_no_access(site: Site) -> None:
    rule, keys = "/etc/sudoers.d/bob", "/home/bob/.ssh/authorized_keys"
    site.box.put(rule, "bob ALL=(ALL) NOPASSWD: ALL\n", 0o440)
    assert site.apply(declare_account("bob", keys=[make_key("bob")]), "accounts").returncode == 0
    site.fail_new_logins()

    done = site.apply("", "accounts")
    assert done.returncode == 1 and "The cause may be on the workstation" in done.stdout, done.stdout
    assert "agent refused operation" in done.stdout and "Not put back: account/bob" in done.stdout
    assert "AAAA" not in site.box.read(keys) and site.box.run("getent shadow bob").stdout.split(":")[7] == "1"

    done = site.apply(format_file(rule, absent=True) + format_file("/etc/site", content="x\n"))
    assert done.returncode == 1 and f"Not put back: {rule}" in done.stdout, done.stdout
    assert not site.box.exists(rule) and not site.box.exists("/etc/site")
    # The original is still recorded.
    support.run(site.box, "rollback", "--only", "files", path="/root/pve1.sh").expect(0)
    assert site.box.exists(rule)


@pytest.mark.weekly
def test_a_node_without_peers_guards_the_logins_to_its_own_addresses(box: Sandbox) -> None:
    box.run("ip address add 10.10.10.251/24 dev lo").check()
    box.put("/etc/pve/datacenter.cfg", "migration: secure,network=10.10.10.0/24\n")
    hardening = format_file(DROP_IN, content="AllowUsers root@10.0.0.0/24\n")
    install(box, OTHER_NODE, hardening)
    failed = support.apply(box, *FILES).expect(1)
    assert list_faults(failed) == ["condition.reverted"] and "to pve1 over 10.10.10.0/24" in failed.stdout
    assert not box.exists(DROP_IN)

    # A single node never logs in to itself.
    install(box, hardening)
    logins = count_logins(box)
    support.apply(box, *FILES).expect(0)
    assert count_logins(box) == logins


@pytest.mark.weekly
def test_the_logins_are_tried_for_a_step_that_was_killed(box: Sandbox) -> None:
    harm = "echo 'account required pam_deny.so' >>/etc/pam.d/sshd; kill -9 $(ps -o ppid= -p $PPID)"
    before = box.tree("/etc/pam.d")
    install(box, OTHER_NODE, format_file("/etc/site", content="x\n", run=["sh", "-c", harm]))
    box.run(f"sh {support.PLACE} apply --only files", timeout=300)
    assert box.tree("/etc/pam.d") != before
    assert list_faults(support.apply(box, *FILES).expect(1)) == ["condition.reverted"]
    assert box.tree("/etc/pam.d") == before


@pytest.mark.weekly
def test_damage_that_cannot_be_put_back_fails_each_apply_until_it_is_repaired(box: Sandbox) -> None:
    box.put("/srv/gate", "#!/bin/sh\n", 0o755)
    box.run("echo 'account required pam_exec.so /srv/gate' >>/etc/pam.d/sshd").check()
    install(box, OTHER_NODE, format_file("/etc/site", content="x\n", run=["chmod", "-x", "/srv/gate"]))
    assert list_faults(support.apply(box, *FILES).expect(1)) == ["condition.lost"]
    assert list_faults(support.apply(box, *FILES).expect(1)) == ["condition.still_lost"]
    box.run("chmod +x /srv/gate").check()
    support.apply(box, *FILES).expect(0)
    assert not box.exists(f"{support.STATE}/alone/damage/files")


@pytest.mark.weekly
def test_a_site_step_that_changes_nothing_makes_no_login(box: Sandbox, tmp_path: Path) -> None:
    install_script(box, tmp_path, "true\n", f"\n{OTHER_NODE}")
    support.apply(box, *ONLY).expect(0)
    assert count_logins(box) == 0


@pytest.mark.weekly
@pytest.mark.parametrize(
    ("tables", "options", "cause"),
    [
        (format_file(DROP_IN, content="Match LocalPort 2222\n  PermitRootLogin no\n"), "-p 2222", "permitrootlogin no"),
        (format_file(DROP_IN, content="RequiredRSASize 3072\n"), "", "requiredrsasize 3072"),
        (format_file("/etc/nsswitch.conf", content="passwd: file\ngroup: files\nhosts: files\n"), "", "does not exist"),
        (OTHER_NODE + format_file("/etc/ssh/ssh_config.d/a.conf", content="ClientAliveInterval 9\n"), "", "Bad config"),
    ],
    ids=["second-port", "short-key", "nsswitch", "client-configuration"],
)
def test_a_run_by_hand_does_not_lock_out_its_login(box: Sandbox, tables: str, options: str, cause: str) -> None:
    configure_sshd(box, "Port 22\nPort 2222\n")
    box.put("/etc/ssh/ssh_config", "Include /etc/ssh/ssh_config.d/*.conf\n")
    install(box, tables)
    status, output = run_over_ssh(box, "SCRIPT apply --only files", options)
    assert status in (1, 78) and cause in output, output
    assert run_over_ssh(box, "ssh -G localhost", options)[0] == 0


@pytest.mark.weekly
@pytest.mark.parametrize(
    ("settings", "setup", "options"),
    [
        ("Port 22\nPort 2222\nMatch LocalPort 22\n  AllowUsers root@10.0.9.*\n", "true", "-p 2222"),
        ("AllowGroups admins@example.org\n", "echo 'admins@example.org:x:5000:root' >>/etc/group", ""),
        (
            "",
            "cd /root && ssh-keygen -q -t ed25519 -N '' -f ca && ssh-keygen -q -s ca -I anna -n root admin.pub"
            " && sed 's/^/cert-authority /' ca.pub >/etc/pve/priv/authorized_keys",
            "",
        ),
    ],
    ids=["second-port", "domain-group", "certificate"],
)
def test_an_unusual_login_is_predicted_to_work(box: Sandbox, settings: str, setup: str, options: str) -> None:
    box.run(setup).check()
    configure_sshd(box, settings)
    install(box, MOTD)
    status, output = run_over_ssh(box, "SCRIPT apply --only files && SCRIPT verify --only files", options)
    assert status == 0 and f"the SSH login of root from {ADDRESS} works" in output, output


@pytest.mark.weekly
def test_a_running_login_overrules_the_prediction_and_is_still_guarded(box: Sandbox) -> None:
    """The prediction takes a space for the end of a group's name."""
    box.run("echo 'domain admins:x:5000:root' >>/etc/group").check()
    configure_sshd(box, "DenyGroups domain\n")
    install(box, format_file(DROP_IN, content="LoginGraceTime 30\n"))
    status, output = run_over_ssh(box, "SCRIPT apply --only files && SCRIPT verify --only files")
    assert status == 0 and "could not be confirmed: denygroups domain" in output, output

    harm = f"echo 'DenyUsers root' >>{DROP_IN}"
    install(box, format_file(DROP_IN, content="LoginGraceTime 40\n", run=["sh", "-c", harm]))
    status, output = run_over_ssh(box, "SCRIPT apply --only files")
    assert status == 1 and "# id: condition.reverted" in output and "denygroups" not in output, output
    assert is_key_accepted(box, "/root/admin", "root", ADDRESS)


@pytest.mark.weekly
def test_verify_fails_if_passwords_are_disabled_and_every_key_has_a_forced_command(box: Sandbox) -> None:
    anna, bob = make_key("anna"), make_key("bob")
    box.run(
        "cat >>/etc/pve/priv/authorized_keys", stdin=f'no-pty,command="echo \\"no, thanks\\"" {anna}\n{bob}\n'
    ).check()
    for keys, faults in (([anna], ["ssh.only_forced_commands"]), ([anna, bob], []), ([f'command="x" {anna}'], [])):
        install(box, format_table("[ssh]", root_keys=keys, disable_password_login=True))
        if keys == [anna]:
            support.apply(box, "--only", "password-login").expect(0)
        assert list_faults(support.run(box, "verify", "--only", "password-login")) == faults
