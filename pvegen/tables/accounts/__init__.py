"""Who can log in to a node: [[account]], [[linux_group]], root's keys and password logins."""

from __future__ import annotations

from pvegen.describe.model.declarations import declare_table_array
from pvegen.tables.accounts.model import LOGIN_KEY_EXAMPLE, Account, LinuxGroup, split_login_key
from pvegen.tables.declaration import Declaration, Deferred, Deletion, Planner, Probe, Secrets, TableKeys


class Keys(TableKeys):
    account: tuple[Account, ...] = declare_table_array(Account, "Linux accounts, with their SSH keys and sudo.")
    linux_group: tuple[LinuxGroup, ...] = declare_table_array(LinuxGroup, "Linux groups, for accounts and files.")

    DECLARATION = Declaration(
        deletions=(
            Deletion("account", "undone", example=f'[[account]]\nname = "anna"\nkeys = {LOGIN_KEY_EXAMPLE}'),
            Deletion("linux_group", "stays"),
            Deletion(
                "ssh.root_keys", "undone", name_item=split_login_key, example=f"ssh.root_keys = {LOGIN_KEY_EXAMPLE}"
            ),
            Deletion("ssh.disable_password_login", "undone", example="ssh.disable_password_login = true"),
        ),
        checks=(Deferred(__name__, "checks.check_accounts"),),
        planners=(
            Planner(
                "host",
                Deferred(__name__, "plan.plan_login_steps"),
                undo_steps=("accounts", "root-keys", "password-login"),
            ),
        ),
        further_keys=("ssh.root_keys", "ssh.disable_password_login", "node.ssh.disable_password_login"),
        also_used_by=("exclusive",),
        secrets=Secrets("accounts", Deferred(__name__, "plan.list_account_secrets")),
        probes=(Probe("accounts", is_optional=True), Probe("root_keys", "probe_root_keys", is_optional=True)),
        import_records=Deferred(__name__, "probe.import_records"),
        list_records=Deferred(__name__, "probe.list_records"),
    )
