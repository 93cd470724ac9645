"""Which logins between nodes are tried before a host step."""

import pytest
from helpers.runtime_support import run_runtime


@pytest.mark.parametrize(("peers", "working"), [("pve2", ["pve2,to,main"]), ("", [])])
def test_a_stopped_sshd_excuses_only_the_login_to_this_node(peers: str, working: list[str]) -> None:
    commands = f"""
        node=pve1 other_nodes=pve2=10.0.0.2 changes=0
        list_peers() {{ echo {peers}; }}
        find_sshd_unit() {{ :; }}
        list_node_logins() {{ echo "$1,to,main"; }}
        try_node_login() {{ true; }}
        find_working_logins
        echo "$working_logins"
    """
    assert run_runtime(commands).split() == working
