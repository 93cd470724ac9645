"""A join replaces /etc/pve. The requirements cannot examine it while pmxcfs is down, so the join does that again."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.guard_support import run_during_apply
from helpers.library_support import write_files

# pmxcfs runs now, and the member accepts this node.
MOCKS = "".join(
    f"{function}() {{ :; }}\n"
    for function in (
        "before_pvecm", "pmxcfs_is_up", "ask_member", "is_right_member", "ask_password", "ask_by_api", "judge_member",
        "warn_of_foreign_storages", "lock_join", "lock_by_api", "stop_for_unsafe_links",
    )
)  # fmt: skip


@pytest.mark.parametrize("function", ["join_cluster", "join_by_api"])
def test_a_node_joins_only_if_it_still_has_no_guests(tmp_path: Path, function: str) -> None:
    def join() -> list[str]:
        commands = f"{MOCKS}limit_unit=1 limit_ssh=1\nadd_node() {{ echo joined; }}\n{function}"
        return run_during_apply(tmp_path, commands, "joining", "join-by-api")

    write_files(tmp_path / "pve", {"datacenter.cfg": "keyboard: de\n"})
    assert join() == ["joined"]
    write_files(tmp_path / "pve", {"nodes/pve1/qemu-server/100.conf": "memory: 512\n"})
    assert join() == [f"stop joining would delete configuration from {tmp_path}/pve"]


@pytest.mark.parametrize(
    ("links", "is_accepted"),
    [("ring0 10.0.0.1\nring1 fd00::a", True), ("ring0 known", True), ("ring0 known\nring1 unknown", False)],
)
def test_a_node_joins_only_if_it_resolves_the_names_of_the_corosync_links(
    tmp_path: Path, links: str, is_accepted: bool
) -> None:
    commands = f"""getent() {{ [ "$2" = known ]; }}
member_said='{links}'
find_unresolved_link || echo none"""
    assert run_during_apply(tmp_path, commands, "joining") == ["none" if is_accepted else "unknown"]


def test_the_numbers_of_destroyed_guests_are_no_loss_but_an_unknown_file_is(tmp_path: Path) -> None:
    lost = ["./multipath-overrides.conf", "./multipath.cfg", "./virtual-guest/unknown"]
    write_files(tmp_path / "pve", dict.fromkeys([*lost, "virtual-guest/used-guest-ids"], "100\n"))
    assert run_during_apply(tmp_path, "list_data_lost_by_join | sort", "joining") == lost


def test_the_remains_of_a_deleted_user_or_realm_are_no_loss(tmp_path: Path) -> None:
    realms = "pam: pam\n\tcomment Linux PAM standard authentication\n\npve: pve\n\tcomment Proxmox VE\n\n"
    root = "user:root@pam:1:0::::::\n"
    remains = {"priv/token.cfg": "tool@pve!api 1234\n", "priv/tfa.cfg": "{}", "domains.cfg": realms, "user.cfg": root}
    write_files(tmp_path / "pve", remains)
    assert run_during_apply(tmp_path, "list_data_lost_by_join; echo end", "joining") == ["end"]

    settings = {
        "priv/tfa.cfg": '{"users":{"root@pam":{"totp":[]}}}',
        "domains.cfg": f"{realms}openid: sso\n\tclient-key secret\n",
        "user.cfg": f"{root}token:root@pam!api:0:0::\n",
    }
    write_files(tmp_path / "pve", settings)
    lost = ["domains.cfg", "priv/tfa.cfg", "user.cfg:token:root@pam!api:0:0::"]
    assert run_during_apply(tmp_path, "list_data_lost_by_join | sort", "joining") == lost
