"""Mock of the commands that remove users, permissions, pools, realms and jobs, with what each deletes besides."""

from collections.abc import Iterator
from contextlib import contextmanager

from . import command, sections
from .settings import die
from .usercfg import Users

USAGE = "pvesh <COMMAND> [ARGS] [OPTIONS]"


@contextmanager
def _edit_user_cfg(what: str) -> Iterator[Users]:
    with command.lock_file("user_cfg", f"{what} failed: "):
        users = Users(command.content("user.cfg"))
        yield users
        command.store("user.cfg", str(users))


def _drop_lines(path: str, start: str) -> None:
    if text := command.content(path):
        command.store(path, "".join(line for line in text.splitlines(True) if not line.startswith(start)))


def _drop_permissions(users: Users, path: str) -> None:
    users.acls = {key: value for key, value in users.acls.items() if not f"{key[0]}/".startswith(f"{path}/")}


def delete_user(_: str, words: list[str]) -> None:
    """PVE::API2::User, delete_user. The secrets of the user's tokens stay in priv/token.cfg."""
    name = command.text(words[0])
    with _edit_user_cfg("delete user") as users:
        users.users.pop(name, None)
        users.tokens = {token: one for token, one in users.tokens.items() if not token.startswith(f"{name}!")}
        for group in users.groups.values():
            group["users"] = ",".join(member for member in group["users"].split(",") if member != name)
    if name.endswith("@pve"):
        _drop_lines("priv/shadow.cfg", name.removesuffix("@pve") + ":")


def delete_token(words: list[str]) -> None:
    """PVE::API2::User, remove_token."""
    user, name = map(command.text, words)
    with _edit_user_cfg("deleting token") as users:
        if users.tokens.pop(f"{user}!{name}", None) is None:
            die(f"no such token '{name}' for user '{user}'\n")
    _drop_lines("priv/token.cfg", f"{user}!{name} ")


def delete_group(_: str, words: list[str]) -> None:
    """PVE::API2::Group, delete_group."""
    with _edit_user_cfg("delete group") as users:
        if users.groups.pop(words[0], None) is None:
            die(f"delete group failed: group '{words[0]}' does not exist\n")


def delete_role(_: str, words: list[str]) -> None:
    """PVE::API2::Role, delete_role. The permissions with that role stay in the file."""
    with _edit_user_cfg("delete role") as users:
        if users.roles.pop(words[0], None) is None:
            die(f"delete role failed: role '{words[0]}' does not exist\n")


def delete_pool(name: str, words: list[str]) -> None:
    """PVE::API2::Pool, delete_pool."""
    if "/" in name:
        die(f"No 'delete' handler defined for '/pools/{name}'\n", 2)
    name = name or command.options(words, {"poolid"}, USAGE)[1]["poolid"]
    with _edit_user_cfg("delete pool") as users:
        pool = users.pools.pop(name, None)
        if pool is None:
            die(f"delete pool failed: pool '{name}' does not exist\n")
        elif pool["vms"] or pool["storage"] or any(other.startswith(f"{name}/") for other in users.pools):
            die(f"delete pool failed: pool '{name}' is not empty\n")
        elif "/" not in name:  # delete_pool_acl in PVE::AccessControl does not find those of a nested pool
            _drop_permissions(users, f"/pool/{name}")


def remove_storage_access(name: str) -> None:
    """PVE::AccessControl, remove_storage_access."""
    present = Users(command.content("user.cfg"))
    if not present.pools and not any(path.startswith(f"/storage/{name}") for path, _, _ in present.acls):
        return
    with _edit_user_cfg("access permissions cleanup") as users:
        _drop_permissions(users, f"/storage/{name}")
        for pool in users.pools.values():
            pool["storage"] = ",".join(member for member in pool["storage"].split(",") if member != name)


def _delete_section(file: str, name: str, missing: str) -> None:
    with command.lock_file(file.replace(".", "_")):
        found = sections.read(command.content(file))
        if found.pop(name, None) is None:
            die(missing)
        command.store(file, sections.format_sections(found, file.removesuffix(".cfg"), command.CHANCE))


def delete_realm(name: str, _: list[str]) -> None:
    """PVE::API2::Domains, delete; on_delete_hook in PVE::Auth::LDAP. The realm's users and sync jobs stay."""
    _delete_section("domains.cfg", name, f"delete auth server failed: authentication domain '{name}' does not exist\n")
    (command.PVE / f"priv/realm/{name}.pw").unlink(missing_ok=True)


def delete_job(name: str, _: list[str]) -> None:
    """delete_job in PVE::API2::Backup and PVE::API2::Jobs::RealmSync."""
    _delete_section("jobs.cfg", name, f"400 Parameter verification failed.\nid: No such job '{name}'\n")
