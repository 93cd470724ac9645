"""The guess whether another node is in a cluster, when root cannot log in to it."""

from __future__ import annotations

import pytest
from helpers.runtime_support import read_chapters, run_runtime


@pytest.mark.not_quick
@pytest.mark.parametrize(("own_pveproxy", "state"), [("active", "unknown"), ("inactive", "down")])
def test_a_closed_api_port_may_hide_a_member_if_new_nodes_run_pveproxy(own_pveproxy: str, state: str) -> None:
    commands = f"""{read_chapters("creating")}
ssh_to() {{ echo 'Permission denied'; false; }}
timeout() {{ echo 'Connection refused'; false; }}
openssl() {{ false; }}
look_at_unit() {{ unit_active={own_pveproxy}; }}
get_remote_cluster_state 127.0.0.1 pve2"""
    assert run_runtime(commands) == f"{state}\n"
