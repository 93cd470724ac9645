"""all_nodes.sh has a member authorize the key of a joining node, once that node knows the member's host keys."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.all_nodes_support import run_all_nodes

pytestmark = pytest.mark.not_quick

ROOT_KEY, HOST_KEY = "ssh-rsa AAAAroot", "ssh-ed25519 AAAAhost"
# The files root-key and known-hosts are on pve2, which joins. The files host-key and authorized are on the member pve1.
NODES = f"""
host_keys_program=HOST-KEYS known_hosts_program=KNOWN-HOSTS keys_program='' admit_program=ADMIT
format_same_command() {{ :; }}
follow_script() {{ echo "$1 $2 $3 $4" >>runs; echo '{ROOT_KEY}' >root-key; }}
on_node() {{
    case $* in
        'pve2 test -s '*) test -s root-key ;;
        pve2*id_rsa.pub) cat root-key ;;
        pve2*KNOWN-HOSTS) cat >known-hosts ;;
        pve1*HOST-KEYS) cat host-key ;;
        pve1*ADMIT) head -n 1 >authorized && echo pvegen-open && cat ;;
    esac
}}
"""
ADMIT = f"{NODES}admit_key pve2 pve1; revoke_admitted_key 300"


@pytest.mark.parametrize(("root_key", "runs"), [(ROOT_KEY, ""), ("", "pve2 apply --only trust\n")])
def test_a_missing_root_key_is_created_before_it_is_authorized(tmp_path: Path, root_key: str, runs: str) -> None:
    done = run_all_nodes(tmp_path, ADMIT, {"root-key": root_key, "host-key": HOST_KEY, "runs": ""})
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")
    assert (tmp_path / "runs").read_text() == runs
    assert (tmp_path / "known-hosts").read_text() == f"pve1 {HOST_KEY}\n"
    assert (tmp_path / "authorized").read_text() == f"{ROOT_KEY}\n"


def test_no_key_is_authorized_if_the_host_keys_of_the_member_cannot_be_read(tmp_path: Path) -> None:
    done = run_all_nodes(tmp_path, ADMIT, {"root-key": ROOT_KEY})
    assert "the host keys of pve1 cannot be read: cat: host-key" in done.stdout
    assert not (tmp_path / "known-hosts").exists()
    assert not (tmp_path / "authorized").exists()


def test_a_key_whose_removal_is_not_confirmed_is_reported(tmp_path: Path) -> None:
    commands = "exec 5</dev/null; admitting_member=pve1; timeout() { return 124; }; revoke_admitted_key 3"
    assert "pve1 removes the temporary key" in run_all_nodes(tmp_path, commands).stdout
