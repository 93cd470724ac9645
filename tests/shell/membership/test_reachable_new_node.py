"""Before a join: the members' logins to the new node, its RSA host key, and its addresses on the corosync links."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pytest
from helpers.membership_support import MEMBER, SETTINGS, assert_node_outcomes
from helpers.outcome_tables import Outcome, failing, printing, succeeding
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick


@pytest.fixture
def shell(tmp_path: Path) -> ShellRunner:
    return ShellRunner(tmp_path)


# The lines of "ssh -v", and those that the member adds.
ARRIVED = "debug1: using hostkeyalias: pve1\n"
OFFER = "debug1: Offering public key: /root/.ssh/id_rsa RSA SHA256:member\n"
ACCEPTED = "debug1: Server accepts key: /root/.ssh/id_rsa RSA SHA256:member\n"
DENIED = "root@10.0.0.1: Permission denied (publickey).\npvegen-status 255\n"
KEYS = "pvegen-key 4096 SHA256:member root@pve2 (RSA)\n"
OTHER_PORT = "ssh: connect to host 10.0.0.1 port 2222: Connection refused"


def test_a_rejected_login_passes_only_if_a_key_of_the_cluster_was_offered(shell: ShellRunner) -> None:
    passed, failed, untested = Outcome(), Outcome(1, "", "join.member_login"), Outcome(1, "", "join.login_untested")
    traces = {
        "pvegen-status 0\n": passed,
        ARRIVED + OFFER + DENIED + KEYS: passed,
        ARRIVED + OFFER + "Received disconnect: Too many authentication failures\npvegen-status 255\n" + KEYS: passed,
        ARRIVED + "debug1: Offering RSA public key: /root/.ssh/id_rsa\n" + DENIED + KEYS: passed,
        ARRIVED + "debug1: Offering public key: cert RSA-CERT SHA256:signed\n" + DENIED + KEYS: passed,
        OFFER + ACCEPTED + ARRIVED + OFFER + DENIED + KEYS: passed,  # through a jump host
        OFFER + DENIED + KEYS: failed,  # the jump host denies the login
        f"{OTHER_PORT}\npvegen-status 255\n{KEYS}": failed,
        ARRIVED + "Host key verification failed.\npvegen-status 255\n" + KEYS: failed,
        ARRIVED + OFFER.replace("member", "company") + DENIED + KEYS: failed,
        ARRIVED + OFFER + ACCEPTED + DENIED + KEYS: failed,
        ARRIVED + OFFER + DENIED: untested,
        "Host key verification failed.\n": untested,
    }
    table = {printing("run_on_member", trace): outcome for trace, outcome in traces.items()}
    setup = "member_said='link pve2 0 10.0.0.2'\n" + succeeding("get_rsa_host_key")
    assert_node_outcomes(shell, 'judge_member_logins || stop "$wrong" "$wrong_do"', table, setup=setup)


def test_a_login_that_sshd_closes_is_not_blamed_on_keys(shell: ShellRunner) -> None:
    advice = {
        "Connection reset by 10.0.0.1 port 22": "path.closed_do",
        "Connection closed by 10.0.0.1 port 22": "path.closed_do",
        "Host key verification failed.": "join.member_login_do",
    }
    table = {
        printing("run_on_member", f"{error}\npvegen-status 255\n{KEYS}"): Outcome(1, "", message)
        for error, message in advice.items()
    }
    setup = "member_said='link pve2 0 10.0.0.2'\n" + succeeding("get_rsa_host_key")
    assert_node_outcomes(shell, 'judge_member_logins || stop "$wrong" "$wrong_do"', table, setup=setup)


def test_each_member_logs_in_once_and_a_failure_has_the_words_of_ssh(shell: ShellRunner) -> None:
    setup = f"""phase=need member_said='link pve2 0 10.0.0.2\nlink pve2 1 10.1.0.2\nlink pve3 0 10.0.0.3' blocked=''
        run_on_member() {{
            trace "$1"
            if [ "$1" = "$blocked" ]; then printf '{OTHER_PORT}\\r\\n{KEYS}'; else echo pvegen-status 0; fi
        }}
        {succeeding("get_rsa_host_key", "systemctl")}"""
    closed = Outcome(78, "", "path.refused_do")
    table = {
        "need_member_logins": Outcome(0, "pve2 pve3"),
        "blocked=pve3": Outcome(78, "pve2 pve3", OTHER_PORT),
        printing("run_on_member", f"port 22: Connection refused\npvegen-status 255\n{KEYS}"): closed,
        "provide network bridge": Outcome(),
        "provide change /etc/hosts.allow": Outcome(),
        failing("systemctl"): Outcome(),
    }
    assert_node_outcomes(shell, "need_member_logins", table, setup=setup)


@pytest.mark.needs("ssh-keygen")
def test_a_new_member_needs_the_rsa_host_key_that_proxmox_ve_records(shell: ShellRunner) -> None:
    key = "/etc/ssh/ssh_host_rsa_key"
    shell.get_path("/etc/ssh").mkdir()
    for name, kind in ((key, "rsa"), ("/etc/ssh/other", "rsa"), ("/etc/ssh/ed25519", "ed25519")):
        words = ["-q", "-t", kind, "-b", "1024", "-N", "", "-f", shell.get_path(name)]
        subprocess.run([str(shutil.which("ssh-keygen")), *words], check=True)
    shell.record("ssh-keygen")
    setup = f"""phase=need keys='/etc/ssh/ed25519 {key}' algorithms=ssh-ed25519,rsa-sha2-512
        print_sshd_settings() {{ printf 'hostkey %s\\n' $keys; echo "hostkeyalgorithms $algorithms"; }}"""
    refused = Outcome(78, "", "ssh.rsa_host_key")
    table = {
        "": Outcome(),
        f"keys={key}.pub": Outcome(),
        f"cp -p {key} /etc/ssh/moved; keys=/etc/ssh/moved": Outcome(),
        f"rm {key}.pub": refused,
        f"rm {key}": refused,
        f"cp /etc/ssh/other {key}": refused,
        "keys=/etc/ssh/ed25519": refused,
        "algorithms=ssh-ed25519,rsa-sha2-512-cert-v01@openssh.com": refused,
        f"rm {key}; phase=want": Outcome(1, "", "ssh.rsa_host_key"),
        f"rm {key}; phase=want call=check": Outcome(),
        f"rm {key}; provide change /etc/ssh/sshd_config.d/site.conf": Outcome(),
        f"rm {key}; other_nodes=''": Outcome(),
        f"rm {key}; {MEMBER}": Outcome(),
        "phase=want\n" + failing("print_sshd_settings", "sshd_accepts"): Outcome(1, "", "ssh.rsa_host_key"),
    }
    assert_node_outcomes(shell, "need_rsa_host_key", table, setup=setup)


# This node has 10.0.0.1 on vmbr0. By default, a VPN reaches the member's link address, which is not its main address.
NETWORK = """
theirs=10.99.0.2 main=10.0.0.2 source=10.99.0.1 device=wg0 own_route_device=wg0 subnets=wg0
join_options='--use_ssh 1 --link0 10.0.0.1' wrong='' wrong_do=''
ip() {
    case $* in
        *'address show to 10.0.0.1' | *'address show to 10.5.0.1') echo '2: vmbr0 inet' ;;
        *'route get'*from*) echo "$theirs from 10.0.0.1 dev $own_route_device uid 0" ;;
        *'route get'*) echo "$theirs dev $device src $source uid 0" ;;
        *'route show match'*)
            echo 'default via 10.0.0.254 dev vmbr0 onlink'
            for subnet in $subnets; do echo "10.0.0.0/8 dev $subnet scope link"; done
            ;;
    esac
}
"""
JUDGE = """member_said="ring0 $theirs${line_break}members {\\"pve2\\":{\\"ip\\":\\"$main\\"}}"
judge_link_addresses "$join_options"; [ -z "$wrong" ] || stop "$wrong" "$wrong_do" """


def test_a_link_address_is_refused_only_if_the_node_has_one_in_the_network_of_the_members(shell: ShellRunner) -> None:
    refused = Outcome(1, "", "join.link_network")
    table = {
        "": refused,
        "main=$theirs": refused,
        "subnets=''": refused,  # the VPN has only host addresses
        "subnets='' main=$theirs": Outcome(),  # the VPN routes between the sites' own networks
        "subnets='' join_options='--link0 10.5.0.1'": Outcome(),  # a routed link of its own
        "subnets='' source=10.0.0.1 device=vmbr0 own_route_device=vmbr0": Outcome(),  # through a gateway
        "own_route_device=vmbr0": Outcome(),  # by a routing rule
        "subnets='wg0 vmbr0'": Outcome(),  # two interfaces in one subnet
        "join_options='--link0 10.7.0.1'": Outcome(),  # the link test reports an address that is not active
        "phase=need; provide network bridge": Outcome(),
    }
    assert_node_outcomes(shell, JUDGE, table, setup=NETWORK)


def test_the_advised_join_has_the_address_in_the_network_of_the_members(shell: ShellRunner) -> None:
    assert "pvecm add 10.0.0.2 --use_ssh 1 --link0 10.99.0.1;" in shell.run(SETTINGS + NETWORK + JUDGE).output
