"""Access control of Proxmox VE: realms, roles, groups, users, tokens, pools and permissions."""

from pvegen.describe.model.declarations import declare_table_array
from pvegen.tables.access.model import Acl, Group, Pool, Realm, Role, Token, User
from pvegen.tables.keys import Deletion, Outline, TableKeys


class Keys(TableKeys):
    realm: tuple[Realm, ...] = declare_table_array(
        Realm, "Authentication realms, in addition to the built-in `pam` and `pve`."
    )
    role: tuple[Role, ...] = declare_table_array(Role, "Custom roles.")
    group: tuple[Group, ...] = declare_table_array(Group, "Groups of users with the same permissions.")
    user: tuple[User, ...] = declare_table_array(User, "Users: people and programs that log in.")
    token: tuple[Token, ...] = declare_table_array(Token, "API tokens.")
    pool: tuple[Pool, ...] = declare_table_array(Pool, "Resource pools: guests and storages that share permissions.")
    acl: tuple[Acl, ...] = declare_table_array(Acl, "Permissions.")

    OUTLINE = Outline(
        deletions=(
            Deletion("realm", fate="exclusive"),
            Deletion("role", fate="exclusive"),
            Deletion("group", fate="exclusive"),
            Deletion("user", fate="exclusive"),
            Deletion("token", fate="exclusive"),
            Deletion("pool", fate="exclusive"),
            Deletion("acl", fate="exclusive"),
        ),
    )
