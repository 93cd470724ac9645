"""Who can log in to a node: [[account]], [[linux_group]], root's keys and password logins."""

from pvegen.describe.model.declarations import declare_table_array
from pvegen.tables.accounts.model import LOGIN_KEY_EXAMPLE, Account, LinuxGroup, split_login_key
from pvegen.tables.keys import Deletion, Outline, TableKeys, UndoStep


class Keys(TableKeys):
    account: tuple[Account, ...] = declare_table_array(Account, "Linux accounts, with their SSH keys and sudo.")
    linux_group: tuple[LinuxGroup, ...] = declare_table_array(LinuxGroup, "Linux groups, for accounts and files.")

    OUTLINE = Outline(
        deletions=(
            Deletion("account", fate="undone", example=f'[[account]]\nname = "anna"\nkeys = {LOGIN_KEY_EXAMPLE}'),
            Deletion("linux_group", fate="stays"),
            Deletion(
                "ssh.root_keys",
                fate="undone",
                name_item=split_login_key,
                example=f"ssh.root_keys = {LOGIN_KEY_EXAMPLE}",
            ),
            Deletion("ssh.disable_password_login", fate="undone", example="ssh.disable_password_login = true"),
        ),
        undo_steps=(
            UndoStep(stage="host", name="accounts"),
            UndoStep(stage="host", name="root-keys"),
            UndoStep(stage="host", name="password-login"),
        ),
        further_keys=("ssh.root_keys", "ssh.disable_password_login", "node.ssh.disable_password_login"),
        also_used_by=("exclusive",),
    )
