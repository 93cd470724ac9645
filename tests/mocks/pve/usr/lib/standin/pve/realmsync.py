"""Mock of a realm sync. The setting `directory` stands for the LDAP server: a JSON object of users and their groups."""

import json

from . import command
from .settings import setting
from .usercfg import Users


def sync_realm(path: str, words: list[str]) -> None:
    """`pvesh create /access/domains/REALM/sync --scope both`: update_users and update_groups in PVE::API2::Domains."""
    realm = path.removesuffix("/sync")
    _, found = command.options(words, {"scope", "remove-vanished"}, "pvesh <COMMAND> [ARGS] [OPTIONS]")
    directory = {
        f"{user}@{realm}": [f"{group}-{realm}" for group in groups]
        for user, groups in json.loads(setting("directory", "{}")).items()
    }
    groups = {group for names in directory.values() for group in names}
    with command.lock_file("user_cfg"):
        config = Users(command.content("user.cfg"))
        if "entry" in found.get("remove-vanished", "").split(";"):
            for entries, suffix, kept in ((config.users, "@", directory), (config.groups, "-", groups)):
                for name in [name for name in entries if name.endswith(suffix + realm) and name not in kept]:
                    del entries[name]
        for user in directory:
            config.users.setdefault(user, {"enable": "1"})
        for group in groups:
            members = ",".join(user for user, names in directory.items() if group in names)
            config.groups.setdefault(group, {"comment": ""})["users"] = members
        command.store("user.cfg", str(config))
