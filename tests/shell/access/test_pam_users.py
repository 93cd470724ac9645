"""A user of the realm pam needs a Linux account. A missing one is a note, and no failure."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.account_support import declare_account, format_table
from helpers.messages import has_command_message, has_script_message
from helpers.pull_support import TARGETS
from helpers.scripted_workflow_support import make_cached_view
from helpers.shell_runner import ShellRunner

from pvegen.commands.secret_input import _choose_nodes
from pvegen.messages.errors import UserError
from pvegen.tables.access.plan import plan_access_control_step

pytestmark = pytest.mark.not_quick


def test_only_the_accounts_that_getent_lacks_are_named(tmp_path: Path) -> None:
    shell = ShellRunner(tmp_path)
    shell.record("getent")
    result = shell.run(
        'call=verify; note_missing_pam_accounts no-such-a root no-such-b; exit "$((bad + changes_left))"'
    )
    assert result.status == 0
    assert has_script_message(result.stdout, "user.no_account", names="no-such-a@pam, no-such-b@pam")


@pytest.mark.parametrize(("run", "status"), [(":", 0), (":", 124), ("phase=need", 2), ("secret=user/ben@pve", 2)])
def test_no_note_is_printed_without_a_reason(tmp_path: Path, run: str, status: int) -> None:
    shell = ShellRunner(tmp_path)
    shell.mock("getent", f"exit {status}")
    assert shell.run(f"{run}; note_missing_pam_accounts mira").output == ""


def test_only_users_who_need_an_undescribed_account_are_looked_up() -> None:
    names = ("mira@pam", "anna@pam", "robot@pam", "root@pam", "ben@pve")
    tables = "".join(format_table("[[user]]", name=name) for name in names) + declare_account("anna")
    tables += format_table("[[user]]", name="dora@pam", enable=False)
    tables += format_table("[[token]]", user="robot@pam", name="ci", privsep=False)
    assert plan_access_control_step(make_cached_view(tables), TARGETS.load("pve-9"))["pam_accounts"] == ["mira"]


@pytest.mark.parametrize(("account", "key"), [("mira", "secret_of_pam_user"), ("root", "secret_of_root")])
def test_the_secret_command_points_to_the_linux_account(account: str, key: str) -> None:
    with pytest.raises(UserError) as raised:
        _choose_nodes(f"user/{account}@pam", [], False)
    assert has_command_message(str(raised.value), "run", key, account=account)
