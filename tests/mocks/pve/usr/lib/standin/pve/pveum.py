"""Mock of pveum: users, groups, roles, ACLs and tokens in /etc/pve/user.cfg (facts-cluster 4, facts-tried 3 and 5)."""

import uuid

from . import command, removal
from .settings import die, era, say
from .usercfg import Users

FILE = "user.cfg"
USAGE = "pveum <COMMAND> [ARGS] [OPTIONS]"
USER = {"groups", "comment", "email", "firstname", "lastname", "expire", "enable", "append", "password"}
# The built-in roles, by the major version that has added them (PVE/AccessControl.pm: create_roles).
BUILT_IN = {
    4: """Administrator NoAccess PVEAdmin PVEAuditor PVEDatastoreAdmin PVEDatastoreUser PVEPoolAdmin PVESysAdmin
        PVETemplateUser PVEUserAdmin PVEVMAdmin PVEVMUser""",
    6: "PVESDNAdmin",
    7: "PVEPoolUser PVESDNUser",
    8: "PVEMappingAdmin PVEMappingUser",
}
LONG = {
    "user add": "useradd",
    "user modify": "usermod",
    "group add": "groupadd",
    "role add": "roleadd",
    "acl modify": "aclmod",
}


def main(words: list[str]) -> None:
    """Runs one pveum command."""
    calls = {
        "useradd": _user, "usermod": _user, "groupadd": _group, "groupmod": _group,
        "roleadd": _role, "rolemod": _role, "aclmod": _acl, "acldel": _acl, "passwd": _passwd,
        "userdel": removal.delete_user, "groupdel": removal.delete_group, "roledel": removal.delete_role,
    }  # fmt: skip
    if words[:3] == ["user", "token", "remove"]:
        removal.delete_token(words[3:])
        return
    if words[:2] == ["user", "token"]:
        _token(words[2], words[3:])
        return
    name = LONG.get(" ".join(words[:2]), "")
    name, rest = (name, words[2:]) if name else (words[0] if words else "", words[1:])
    if name not in calls:
        die(f"ERROR: unknown command '{' '.join(words)}'\n{USAGE}\n")
    calls[name](name, rest)


def _update_user_cfg(what: str, change: object) -> None:
    """Reads user.cfg under its lock, applies CHANGE, and rewrites the file."""
    with command.lock_file("user_cfg", f"{what} failed: "):
        users = Users(command.content(FILE))
        change(users)  # type: ignore[operator]
        command.store(FILE, str(users))


def _user(call: str, words: list[str]) -> None:
    (name,), found = command.options(words, USER, USAGE)

    def change(users: Users) -> None:
        if call == "useradd" and name in users.users:
            die(f"create user failed: user '{name}' already exists\n", 2)
        if call == "usermod" and name not in users.users:
            die(f"update user failed: user '{name}' does not exist\n")
        groups = found.pop("groups", None)
        users.users.setdefault(name, {"enable": "1"}).update({key: value.strip(" ") for key, value in found.items()})
        if groups is not None:
            for group in filter(None, groups.split(",")):
                if group not in users.groups:
                    die(f"{'create' if call == 'useradd' else 'update'} user failed: no such group '{group}'\n", 2)
            for group, one in users.groups.items():
                members = [user for user in one["users"].split(",") if user not in ("", name)]
                one["users"] = ",".join([*members, name] if group in groups.split(",") else members)

    _update_user_cfg("create user" if call == "useradd" else "update user", change)


def _group(call: str, words: list[str]) -> None:
    (name,), found = command.options(words, {"comment"}, USAGE)

    def change(users: Users) -> None:
        if call == "groupadd" and name in users.groups:
            die(f"create group failed: group '{name}' already exists\n")
        users.groups.setdefault(name, {"users": "", "comment": ""}).update(found)

    _update_user_cfg("create group", change)


def _role(call: str, words: list[str]) -> None:
    (name,), found = command.options(words, {"privs"}, USAGE)

    def change(users: Users) -> None:
        if call == "roleadd" and name in users.roles:
            die(f"create role failed: role '{name}' already exists\n")
        # Without --privs a role is emptied.
        users.roles[name] = found.get("privs", "")

    _update_user_cfg("create role", change)


def _is_built_in(role: str) -> bool:
    return any(role in names.split() for major, names in BUILT_IN.items() if major <= era()[0])


def _acl(call: str, words: list[str]) -> None:
    (path,), found = command.options(words, {"users", "groups", "tokens", "roles", "propagate"}, USAGE)

    def change(users: Users) -> None:
        for key, at in (("users", ""), ("groups", "@"), ("tokens", "")):
            for who in filter(None, found.get(key, "").split(",")):
                if who not in getattr(users, key):
                    die(f"ACL update failed: {key[:-1]} '{who}' does not exist\n")
                for role in found["roles"].split(","):
                    if role not in users.roles and not _is_built_in(role):
                        die(f"ACL update failed: role '{role}' does not exist\n")
                    if call == "acldel":
                        users.acls.pop((path, at + who, role), None)
                    elif who != "root@pam":
                        # ACL entries for root@pam are silently dropped.
                        users.acls[path, at + who, role] = found.get("propagate", "1")

    _update_user_cfg("ACL update", change)


def _passwd(_: str, words: list[str]) -> None:
    first, second = command.secret_line(), command.secret_line()
    if first != second:
        die("passwords do not match\n", 25)
    if len(first) < 8:
        die("400 Parameter verification failed.\npassword: value must be at least 8 characters long\n", 25)
    name = command.text(words[0]).rpartition("@")[0]
    lines = [line for line in command.content("priv/shadow.cfg").splitlines() if not line.startswith(f"{name}:")]
    command.store("priv/shadow.cfg", "".join(f"{line}\n" for line in [*lines, f"{name}:$5$salt$hash{len(first)}:"]))


def _token(call: str, words: list[str]) -> None:
    (user, name), found = command.options(words, {"privsep", "expire", "comment", "output-format"}, USAGE)
    full, value, form = f"{user}!{name}", str(uuid.uuid4()), found.pop("output-format", "text")

    def change(users: Users) -> None:
        if user not in users.users:
            die(f"no such user ('{user}')\n")
        if call == "add" and full in users.tokens:
            die("400 Parameter verification failed.\ntokenid: Token already exists.\n")
        users.tokens.setdefault(full, {"privsep": "1", "expire": "0", "comment": ""}).update(found)

    _update_user_cfg(f"{call} token", change)
    if call == "add":
        command.store("priv/token.cfg", command.content("priv/token.cfg") + f"{full} {value}\n")
        if form == "json":
            say(f'{{"full-tokenid":"{full}","info":{{"privsep":"{found.get("privsep", 1)}"}},"value":"{value}"}}')
        else:
            say(f"│ full-tokenid │ {full} │\n│ value        │ {value} │")
