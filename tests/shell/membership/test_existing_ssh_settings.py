"""The advice on a site's own sshd settings and filters names their place, and leads to a join."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import write_files
from helpers.messages import has_script_message
from helpers.runtime_support import read_chapters, run_runtime

pytestmark = pytest.mark.not_quick

ADVISED_BLOCK = "Match User root Address 10.0.0.252\n    PermitRootLogin prohibit-password\n"


@pytest.mark.parametrize("awk", AWKS)
def test_admit_overrides_the_advised_match_block_and_no_other(awk: str) -> None:
    config = f"Match Address 10.9.0.0/24\n PermitRootLogin no\n{ADVISED_BLOCK}"
    commands = f"printf '{config}' | print_admitting_config"
    output = run_runtime(f"sshd_unit=ssh\n{read_chapters('admission')}{commands}", awk=awk)
    blocks = output.split("Match ")[1:]
    assert [block.split("PermitRootLogin ")[1].split()[0] for block in blocks] == ["no", "yes", "yes"]


def test_the_lines_that_block_root_are_named(tmp_path: Path) -> None:
    write_files(
        tmp_path, {"config": "#DenyUsers x\nPort 22\nDenyUsers root\n", "config.d/a.conf": " allowusers=anna\n"}
    )
    commands = f"""sshd_config={tmp_path}/config other_nodes=pve2=10.0.0.252 root_policy=yes sshd_unit=ssh phase=need
        list_root_login_blockers() {{ echo 'allowusers anna;denyusers root'; }}
        need_failed() {{ echo "$6"; }}
        need_root_let_in"""
    found = run_runtime(read_chapters("root-login") + commands).replace(f"{tmp_path}/", "")
    assert found.splitlines() == ["config:3:DenyUsers root", "config.d/a.conf:1: allowusers=anna"]


@pytest.mark.parametrize(
    ("answers", "state", "key"), [(True, "closed", "path.refused_do"), (False, "blocked", "api.silent_do")]
)
def test_a_refused_api_port_may_be_filtered(answers: bool, state: str, key: str) -> None:
    commands = f"""phase=want member_print=AA join_member=pve1 join_address=10.0.0.251 shown_print=''
        shows_certificate() {{ false; }}
        answers_ping() {{ {str(answers).lower()}; }}
        get_port_state() {{ echo {state}; }}
        is_right_member || echo "$wrong_do" """
    assert has_script_message(run_runtime(read_chapters("join-by-api", "network-path") + commands), key)
