"""Somebody who has left the description cannot log in, or the run says so. Each test logs in to the real sshd."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from helpers.account_support import ALL_KEY_OPTIONS, declare_account, format_table, make_key
from helpers.messages import has_script_message
from sandbox import Sandbox

from pvegen.tables.accounts.model import compute_fingerprint
from scripts import plan_support, support
from scripts.login_support import is_key_accepted

pytestmark = pytest.mark.sandbox

HEAD = (
    'format = 3\n[cluster]\nname = "alone"\ntarget = "pve-9"\ndomain = "example.org"\n'
    '[[node]]\nname = "pve1"\naddress = "10.0.0.251/24"\n'
)
HOSTS = "127.0.0.1 localhost\n10.0.0.251 pve1.example.org pve1\n"
CLUSTER_KEYS, SECOND_FILE = "/etc/pve/priv/authorized_keys", "/root/.ssh/authorized_keys2"
STORE, OLD = "/var/lib/pvegen/alone", "/root/old.sh"
ACCOUNTS, ROOT_KEYS = ("--only", "accounts"), ("--only", "root-keys")
RESTART = "systemctl reset-failed ssh; systemctl restart ssh"
RESET = f"""
rm -rf /var/lib/pvegen /var/lib/systemd/linger /etc/sudoers.d/pvegen-* /etc/keys {SECOND_FILE}
rm -f /etc/pve/pvegen-described /etc/pve/pvegen-removals* /usr/local/sbin/pvegen-bundle
for name in $(ls /home); do userdel -f -r "$name"; done
cp /root/sshd_config /etc/ssh/sshd_config && cp /root/keys {CLUSTER_KEYS}
{RESTART}
"""


@pytest.fixture(scope="module")
def node() -> Iterator[Sandbox]:
    with Sandbox("pve-9", "pve1", files={"/etc/hosts": HOSTS}) as box:
        box.run("systemctl start pve-cluster && pvecm updatecerts --force").check()
        box.run("echo 'sudo 1.9.16' >>/var/lib/standin/packages").check()
        box.run(f"cp /etc/ssh/sshd_config /root/sshd_config && cp {CLUSTER_KEYS} /root/keys").check()
        box.run("ssh-keygen -q -t ed25519 -N '' -C anna@laptop -f /root/anna").check()
        yield box


@pytest.fixture
def box(node: Sandbox) -> Sandbox:
    """The node without accounts, keys and records."""
    node.run(RESET).check()
    return node


@pytest.fixture
def key(node: Sandbox) -> str:
    """The public key with which `can_log_in` tries."""
    return node.read("/root/anna.pub").strip()


def describe(box: Sandbox, tables: str = "", path: str = support.PLACE, head: str = HEAD) -> None:
    box.put(path, support.build(head + tables)["pve1"])


def can_log_in(box: Sandbox, user: str) -> bool:
    return is_key_accepted(box, "/root/anna", user, "10.0.0.251")


def configure_sshd(box: Sandbox, first: str = "", last: str = "") -> None:
    box.put("/etc/ssh/sshd_config", f"{first}\n{box.read('/root/sshd_config')}\n{last}\n")
    box.run(RESTART).check()


def add_account(box: Sandbox, name: str, key: str, options: str = "") -> None:
    box.run(f"useradd -m -p '*' {options} {name}").check()
    box.run(f"mkdir /home/{name}/.ssh && echo '{key}' >/home/{name}/.ssh/authorized_keys", user=name).check()


def list_faults(run: support.Run) -> list[str]:
    return [one.split("|")[0] for one in run.failure_ids]


def assert_access_is_named(run: support.Run, name: str) -> None:
    """Asserts that the run has marked the access, and that its summary names it."""
    assert f"    # access: {name}" in run.stdout, run
    assert any(line.startswith("# ") and name in line for line in run.stdout.splitlines()[-2:]), run


@pytest.mark.core
def test_a_person_who_was_taken_over_is_revoked_in_every_key_file(box: Sandbox, key: str) -> None:
    configure_sshd(box, last='Match Address 10.0.0.0/24\nAuthorizedKeysFile .ssh/authorized_keys ".ssh/my office"')
    add_account(box, "anna", key)
    for path in (CLUSTER_KEYS, SECOND_FILE, "/root/.ssh/my office"):
        box.run(f"echo '{key}' >>'{path}'").check()
    describe(box, format_table("[ssh]", root_keys=[key]) + declare_account("anna", keys=[key]))
    part = ("--from", "accounts")
    assert support.run(box, "check", *part).expect(2).stdout.count("# TODO take over") == 3
    support.apply(box, *part).expect(0)
    assert can_log_in(box, "root") and can_log_in(box, "anna")

    describe(box)
    assert_access_is_named(support.run(box, "verify", *ROOT_KEYS).expect(1), "root-key/SHA256:")
    for step in (ROOT_KEYS, ACCOUNTS):
        plan_support.make_plan(box, *step)
        plan_support.apply_plan(box, *step).expect(0)
    assert not can_log_in(box, "root") and not can_log_in(box, "anna")
    assert key not in box.read(SECOND_FILE) and box.read(f"{STORE}/entries") == ""


def describe_key(box: Sandbox, line: str) -> None:
    describe(box, format_table("[ssh]", root_keys=[line]) + declare_account("anna", keys=[line]))


@pytest.mark.weekly
def test_the_options_of_a_key_are_set_changed_and_lifted_and_it_is_still_revoked(box: Sandbox, key: str) -> None:
    part = ("--from", "accounts")
    describe_key(box, f"{ALL_KEY_OPTIONS} {key}")
    support.apply(box, *part).expect(0)
    assert can_log_in(box, "root") and can_log_in(box, "anna")

    describe_key(box, f'from="192.0.2.1" {key}')
    plan_support.make_plan(box, *part)
    plan_support.apply_plan(box, *part).expect(0)
    assert not can_log_in(box, "root") and not can_log_in(box, "anna")

    describe_key(box, key)
    support.apply(box, *part).expect(0)
    assert can_log_in(box, "root") and can_log_in(box, "anna")

    describe(box)
    support.apply(box, "--only", "root-keys").expect(0)
    support.apply(box, *ACCOUNTS).expect(0)
    assert not can_log_in(box, "root") and not can_log_in(box, "anna") and box.read(f"{STORE}/entries") == ""


@pytest.mark.weekly
def test_no_other_line_bypasses_the_options_and_a_rollback_restores_the_earlier_ones(box: Sandbox, key: str) -> None:
    earlier = f'command="true SECRET" {key}\n{key}'
    add_account(box, "anna", earlier)
    box.run(f"echo '{earlier}' >>{CLUSTER_KEYS} && echo '{key}' >{SECOND_FILE}").check()
    part = ("--from", "accounts")
    describe_key(box, f'from="192.0.2.1" {key}')
    run = support.run(box, "verify", *part).expect(1)
    assert list_faults(run) == ["key.options", "key.other_options", "key.options"] and "SECRET" not in run.stdout
    assert_access_is_named(support.apply(box, *part).expect(2), "root-key/SHA256:")
    assert can_log_in(box, "root") and not can_log_in(box, "anna")
    box.remove(SECOND_FILE)
    support.run(box, "verify", *part).expect(0)
    assert not can_log_in(box, "root")
    for step in (ROOT_KEYS, ACCOUNTS):
        assert "SECRET" not in support.run(box, "rollback", *step).expect(0).stdout
    assert box.read("/home/anna/.ssh/authorized_keys") == f"{earlier}\n" and earlier in box.read(CLUSTER_KEYS)


@pytest.mark.weekly
def test_a_key_with_options_is_revoked_from_an_account_that_stays(box: Sandbox, key: str) -> None:
    describe_key(box, f"{ALL_KEY_OPTIONS} {key}")
    support.apply(box, "--from", "accounts").expect(0)
    assert can_log_in(box, "root") and can_log_in(box, "anna")
    describe(box, format_table("[ssh]", root_keys=[make_key("ben")]) + declare_account("anna"))
    support.apply(box, "--from", "accounts").expect(0)
    assert not can_log_in(box, "root") and not can_log_in(box, "anna")
    assert ":options" not in box.read(f"{STORE}/entries")


@pytest.mark.weekly
def test_the_keys_of_the_node_and_of_this_login_get_no_options(box: Sandbox, key: str) -> None:
    box.run(f"echo '{key}' >>{CLUSTER_KEYS}").check()
    before = box.read(CLUSTER_KEYS)
    describe(box, format_table("[ssh]", root_keys=[f'from="192.0.2.1" {key}']))
    options = "-o IdentitiesOnly=yes -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null"
    done = box.run(f"ssh -F /dev/null -i /root/anna {options} 10.0.0.251 sh {support.PLACE} apply --only root-keys")
    assert done.status == 2 and "this login may depend" in done.stdout, done
    describe(box, format_table("[ssh]", root_keys=[key, "no-pty " + box.read("/root/.ssh/id_rsa.pub").strip()]))
    assert "may belong to a node" in support.apply(box, *ROOT_KEYS).stdout
    assert box.read(CLUSTER_KEYS) == before


def test_a_shared_key_file_is_named_and_never_edited(box: Sandbox, key: str) -> None:
    files = "AuthorizedKeysFile .ssh/authorized_keys /etc/keys/%u /etc/keys/team"
    configure_sshd(box, f"{files}\nTrustedUserCAKeys /root/anna.pub")
    describe(box, declare_account("anna", keys=[key]))
    support.apply(box, *ACCOUNTS).expect(0)
    for name in ("anna", "team"):
        box.put(f"/etc/keys/{name}", f"{key}\n", 0o644)
    describe(box, declare_account("anna"))
    applied = support.apply(box, *ACCOUNTS).expect(2)
    assert_access_is_named(applied, "account/anna SHA256:")
    assert "trustedusercakeys /root/anna.pub" in applied.stdout and not applied.failures
    assert key not in box.read("/etc/keys/anna") and key in box.read("/etc/keys/team") and can_log_in(box, "anna")
    assert box.run("stat -c '%U %a' /etc/keys/anna").stdout == "root 644\n"

    # The key of the closed account still logs in as root.
    describe(box)
    assert_access_is_named(support.apply(box, *ACCOUNTS).expect(2), "account/anna SHA256:")
    [failure] = support.run(box, "verify", *ACCOUNTS).expect(1).failure_ids
    assert failure.startswith("key.shared|") and "/etc/keys/team" in failure
    box.put("/etc/keys/team", "", 0o644)
    support.apply(box, *ACCOUNTS).expect(0)
    assert not can_log_in(box, "anna") and not can_log_in(box, "root")


def test_exclusive_root_keys_cover_every_file_and_exceptions_match_the_real_comment(box: Sandbox, key: str) -> None:
    sensors, windows = (make_key(name).rsplit(" ", 1)[0] for name in ("sensors", "windows"))
    excepted = f'{sensors}\ncommand="sensors -j" {sensors} # monitor-sensors\n{windows} CORP\\ben@DESKTOP-1\n'
    box.run(f"cat >>{CLUSTER_KEYS}", stdin=excepted).check()
    box.put(SECOND_FILE, f"{key} token=$ecret\n{make_key('root@pve9 pvegen 1a2b on pve1: pve9 joins')}\n")
    patterns = ["root-key/*monitor-sensors", "root-key/*ben@DESKTOP-1"]
    describe(box, format_table("[exclusive]", tables=["ssh.root_keys"], **{"except": patterns}))
    applied = support.apply(box, *ROOT_KEYS).expect(2)
    assert_access_is_named(applied, "root-key/SHA256:")
    assert can_log_in(box, "root") and "ecret" not in applied.stdout
    plan_support.make_plan(box, *ROOT_KEYS)
    plan_support.apply_plan(box, *ROOT_KEYS).expect(0)
    assert not can_log_in(box, "root")
    assert box.read(CLUSTER_KEYS).endswith(excepted) and box.read(SECOND_FILE).endswith(" joins\n")


def test_a_closed_account_stops_lingering_and_its_processes_are_listed(box: Sandbox) -> None:
    describe(box, declare_account("anna"))
    support.apply(box, *ACCOUNTS).expect(0)
    box.put("/var/lib/systemd/linger/anna", "")
    pid = box.run("setsid sleep 600 >/dev/null 2>&1 & echo $!", user="anna").check().stdout.strip()
    describe(box)
    applied = support.apply(box, *ACCOUNTS).expect(2)
    assert_access_is_named(applied, "account/anna")
    assert f"kill -KILL {pid}\n" in applied.stdout and not box.exists("/var/lib/systemd/linger/anna")
    assert list_faults(support.run(box, "verify", *ACCOUNTS).expect(1)) == ["account.processes"]
    box.run(f"kill -KILL {pid}; while grep -q -s '^State:.[^Z]' /proc/{pid}/status; do sleep 0.1; done").check()
    support.apply(box, *ACCOUNTS).expect(0)
    assert box.read(f"{STORE}/entries") == ""


def test_the_administrators_own_account_is_named_as_remaining_access(box: Sandbox, key: str) -> None:
    describe(box, declare_account("anna", keys=[key], sudo=True))
    support.apply(box, *ACCOUNTS).expect(0)
    describe(box)
    done = box.run(f"sudo -n sh {support.PLACE} apply --only accounts --text", user="anna")
    assert done.status == 2 and "Access remains on pve1 for: account/anna." in done.stdout, done.stdout
    assert can_log_in(box, "anna")


def test_a_plan_names_each_place_where_a_deleted_key_still_gives_access(box: Sandbox, key: str) -> None:
    def plan(tables: str) -> str:
        describe(box, tables)
        box.run(f"sh {support.PLACE} plan /root/keys.plan --from accounts", timeout=300)
        return box.read("/root/keys.plan")

    others = format_table("[ssh]", root_keys=[key]) + format_table("[bundle]", signers=[key])
    describe(box, declare_account("anna", keys=[key]) + others)
    support.apply(box, "--from", "accounts").expect(0)
    add_account(box, "manual", key)
    add_account(box, "expired", key, "-e 1")
    assert has_script_message(plan(others), "key.survives", places="root-keys, account/manual, bundle-signers")
    assert not has_script_message(plan(format_table("[exclusive]", tables=["account"])), "key.survives")


def test_an_older_script_stays_older_after_a_run_that_reverts_nothing(box: Sandbox, key: str) -> None:
    describe(box, declare_account("anna", keys=[key]), OLD)
    describe(box)
    for path in (OLD, support.PLACE):
        support.apply(box, *ACCOUNTS, path=path).expect(0)
    for options in ((), ("--take-back",)):
        support.apply(box, "--only", "host", *options, path=OLD).expect(0)
        assert list_faults(support.apply(box, *ACCOUNTS, path=OLD).expect(78)) == ["need.newest"]
    assert not can_log_in(box, "anna")
    # This step has all that the older script reverts, so the script becomes the newest.
    support.apply(box, *ACCOUNTS, "--take-back", path=OLD).expect(0)
    assert can_log_in(box, "anna") and box.read(f"{STORE}/newest.sh") == box.read(OLD)


def test_an_outdated_script_gives_no_access_back_without_take_back(box: Sandbox, key: str) -> None:
    part = ("--from", "accounts")
    access = format_table("[ssh]", root_keys=[key]) + declare_account("anna", keys=[key], sudo=True)
    for tables in (access, format_table("[ssh]", root_keys=[make_key("ben")]) + declare_account("ben")):
        describe(box, tables)
        support.apply(box, *part).expect(0)
    # The node has never run this script, so it cannot know its age.
    describe(box, access + declare_account("carl"))
    assert has_script_message(plan_support.make_plan(box, *part), "returns.refused")
    refused = plan_support.apply_plan(box, *part).expect(78)
    # Ben's account and key would be revoked, but by the same steps.
    assert refused.failure_ids == ["returns.refused", *["returns.revocation_task"] * 2]
    assert "account/ben" in refused.stdout and not can_log_in(box, "anna") and not can_log_in(box, "root")
    assert all(name in refused.stdout for name in ("account/anna (", "anna/sudo (", "anna/key/", "root-key/"))
    support.apply(box, *part, "--take-back").expect(0)
    assert can_log_in(box, "anna") and can_log_in(box, "root")
    listed = box.run(f"cat /etc/pve/pvegen-removals* {STORE}/removals*").stdout
    assert "accounts ben" in listed and "anna" not in listed and compute_fingerprint(key) not in listed


def test_a_renamed_cluster_is_refused_until_its_records_are_moved(box: Sandbox, key: str) -> None:
    describe(box, format_table("[ssh]", disable_password_login=True) + declare_account("anna", keys=[key]))
    support.apply(box, "--from", "accounts").expect(0)
    describe(box, head=HEAD.replace("alone", "office"))
    refused = support.apply(box, "--only", "host").expect(78)
    assert list_faults(refused) == ["store.renamed"]
    box.run(refused.stdout.split("to the new name: ")[1].splitlines()[0]).check()
    for step in ("accounts", "password-login"):
        support.apply(box, "--only", step).expect(0)
    assert not can_log_in(box, "anna") and box.read("/etc/ssh/sshd_config") == box.read("/root/sshd_config")


@pytest.mark.weekly
def test_a_rollback_restores_expiry_dates_and_takes_nothing_that_it_found(box: Sandbox, key: str) -> None:
    box.run("useradd -m -e 2099-01-01 carl").check()
    add_account(box, "dora", key, "-e 1 -G sudo")
    state = "getent shadow carl dora | cut -d : -f 1,8; id -G -n dora; cat /home/dora/.ssh/authorized_keys"
    before = box.run(state).stdout
    for names in (("carl", "dora"), ("dora",), ("dora", "carl")):
        describe(box, "".join(map(declare_account, names)))
        support.apply(box, *ACCOUNTS, "--take-back").expect(0)
    assert can_log_in(box, "dora") and box.run(state).stdout.splitlines()[0] == before.splitlines()[0]
    support.run(box, "rollback").expect(0)
    assert box.run(state).stdout == before and not can_log_in(box, "dora")


def test_a_rollback_restores_the_shell_and_comment_of_an_account_that_was_closed_meanwhile(box: Sandbox) -> None:
    box.run("useradd -m -s /bin/sh -c Before carl").check()
    before = box.run("getent passwd carl").stdout
    describe(box, declare_account("carl", shell="/bin/bash", comment="Described"))
    support.apply(box, *ACCOUNTS).expect(0)
    assert box.run("getent passwd carl | cut -d : -f 5,7").stdout == "Described:/bin/bash\n"
    describe(box)
    support.apply(box, *ACCOUNTS).expect(0)
    support.run(box, "rollback").expect(0)
    assert box.run("getent passwd carl").stdout == before


@pytest.mark.weekly
def test_a_created_account_does_not_age_out_of_key_logins(box: Sandbox, key: str) -> None:
    box.run("sed -i 's/^PASS_MAX_DAYS.*/PASS_MAX_DAYS 60/' /etc/login.defs").check()
    describe(box, declare_account("anna", keys=[key]))
    support.apply(box, *ACCOUNTS).expect(0)
    box.run("sed -i 's/^PASS_MAX_DAYS.*/PASS_MAX_DAYS 99999/' /etc/login.defs; chage -d 2020-01-01 anna").check()
    assert can_log_in(box, "anna")
    # This is how an earlier release has left the account.
    box.run("chage -M 60 anna").check()
    assert not can_log_in(box, "anna")
    assert list_faults(support.run(box, "verify", *ACCOUNTS).expect(1)) == ["account.ages", "account.blocked"]
    support.apply(box, *ACCOUNTS).expect(0)
    assert can_log_in(box, "anna")


@pytest.mark.parametrize(
    ("first", "last", "command", "cause"),
    [
        ("AuthorizedKeysFile /etc/keys/%u", "", "", "authorizedkeysfile /etc/keys/%u"),
        ("AllowUsers root", "", "", "allowusers root"),
        ("AllowUsers root", "Match Address 10.0.0.0/8\nAllowUsers anna", "", ""),
        ("PubkeyAcceptedKeyTypes rsa-sha2-512", "", "", "pubkeyaccepted"),
        ("RevokedKeys /root/anna.pub", "", "", "revokedkeys /root/anna.pub"),
        ("RevokedKeys /root/krl", "", "ssh-keygen -k -f /root/krl /root/anna.pub", "revokedkeys /root/krl"),
        ("RevokedKeys /root/krl", "", "ssh-keygen -k -f /root/krl /root/.ssh/id_rsa.pub", ""),
        ("UsePAM no", "", "usermod -L anna", "locked"),
        ("", "", "usermod -L anna", ""),
        ("", "", "chage -d 0 anna", "chage -l anna"),
        ("", "", "usermod -s /bin/gone anna", "/bin/gone"),
        ("", "", "chgrp users /home/anna/.ssh && chmod g+w /home/anna/.ssh", "go-w"),
        ("", "", "chmod g+w /home/anna/.ssh", ""),
    ],
)
def test_verify_agrees_with_sshd_on_a_described_key(
    box: Sandbox, key: str, first: str, last: str, command: str, cause: str
) -> None:
    add_account(box, "anna", key)
    box.run(command or "true").check()
    configure_sshd(box, first, last)
    describe(box, declare_account("anna", keys=[key]))
    assert can_log_in(box, "anna") == (not cause)
    assert cause in support.run(box, "verify", *ACCOUNTS).expect(1 if cause else 0).stdout


def test_verify_names_a_match_block_that_allows_passwords(box: Sandbox) -> None:
    box.run("useradd -m ben && echo ben:example | chpasswd").check()
    configure_sshd(box, last="Match User ben Address 192.168.7.0/24\nPasswordAuthentication yes")
    describe(box, format_table("[ssh]", disable_password_login=True))
    support.apply(box, "--only", "password-login").expect(0)
    [failure] = support.run(box, "verify", "--only", "password-login").expect(1).failures
    assert "ben from 192.168.7.0" in failure
    box.run(f"rm {STORE}/entries").check()
    assert "# TODO take over" in support.run(box, "check", "--only", "password-login").expect(2).stdout
