"""Mock of pvesh for API calls that have no dedicated command: realms, pools, options, jobs and the firewall."""

from collections.abc import Callable

from . import (
    acme,
    command,
    datacenter,
    firewall,
    localdisks,
    objects,
    pruning,
    pvesm,
    pveum,
    realmsync,
    removal,
    sections,
)  # fmt: skip
from .settings import die, setting
from .usercfg import Users

USAGE = "pvesh <COMMAND> [ARGS] [OPTIONS]"
REALM = {
    "realm", "type", "comment", "default", "domain", "server1", "server2", "port", "mode", "secure", "verify", "base_dn",
    "user_attr", "bind_dn", "filter", "case-sensitive", "issuer-url", "client-id", "username-claim", "autocreate", "scopes",
    "groups-claim", "client-key", "delete", "tfa", "capath", "cert", "certkey", "sslversion", "user_classes",
    "group_classes", "group_dn", "group_filter", "group_name_attr", "sync_attributes", "sync-defaults-options",
    "acr-values", "audiences", "groups-autocreate", "groups-overwrite", "prompt", "query-userinfo",
}  # fmt: skip
OWN_REALMS = {"pam": "Linux PAM standard authentication", "pve": "Proxmox VE authentication server"}


def main(words: list[str]) -> None:
    """Runs one pvesh command."""
    if len(words) < 2:
        die(f"ERROR: not enough arguments\n{USAGE}\n")
    call, path, rest = words[0], words[1], words[2:]
    if call == "get" and path.endswith("/prunebackups"):
        pruning.print_dry_run(path, rest)
        return
    for (wanted, prefix), handler in CALLS.items():
        if call == wanted and (path == prefix or (prefix.endswith("/") and path.startswith(prefix))):
            handler(path.removeprefix(prefix), rest)
            return
    if not objects.main(call, path, rest):
        die(f"No '{call}' handler defined for '{path}'\n", 2)


def _update_realms(change: Callable[[dict[str, sections.Section]], None], what: str) -> None:
    with command.lock_file("domains_cfg", f"{what} failed: "):
        realms = sections.read(command.content("domains.cfg"))
        for name, comment in OWN_REALMS.items():
            realms.setdefault(name, {"": name, "comment": comment})
        change(realms)
        command.store("domains.cfg", sections.format_sections(realms, "domains", command.CHANCE))


def _new_realm(_: str, words: list[str]) -> None:
    _, found = command.options(words, REALM, USAGE)
    name = found.pop("realm")

    def change(realms: dict[str, sections.Section]) -> None:
        if name in realms:
            die(f"add auth server failed: domain '{name}' already exists\n")
        realms[name] = {"": found.pop("type")} | found
        _clear_other_defaults(realms, name)

    _update_realms(change, "add auth server")


def _set_realm(name: str, words: list[str]) -> None:
    _, found = command.options(words, REALM - {"realm", "type", "username-claim"}, USAGE)

    def change(realms: dict[str, sections.Section]) -> None:
        if name not in realms:
            die(f"update auth server failed: domain '{name}' does not exist\n")
        for key in found.pop("delete", "").split(","):
            if key:
                realms[name].pop(key, None)
        realms[name].update(found)
        _clear_other_defaults(realms, name)

    _update_realms(change, "update auth server")


def _clear_other_defaults(realms: dict[str, sections.Section], name: str) -> None:
    """Clears the default flag of all other realms if this realm is the default."""
    if realms[name].get("default") == "1":
        for other, realm in realms.items():
            if other != name:
                realm.pop("default", None)


def _new_pool(_: str, words: list[str]) -> None:
    _save_pool("", words, is_new=True)


def _save_pool(name: str, words: list[str], is_new: bool = False) -> None:
    """Creates or updates a pool (PVE::API2::Pool). A nested pool needs --poolid instead of a path, and its parent."""
    if "/" in name:
        die(f"No 'set' handler defined for '/pools/{name}'\n", 2)
    _, found = command.options(words, {"poolid", "comment", "storage", "vms", "delete"}, USAGE)
    name = name or found.pop("poolid")
    with command.lock_file("user_cfg", "update pools failed: "):
        users = Users(command.content("user.cfg"))
        if is_new and name in users.pools:
            die(f"create pool failed: pool '{name}' already exists\n")
        outer = name.rpartition("/")[0]
        if is_new and outer and outer not in users.pools:
            die(f"create pool failed: parent '{outer}' of pool '{name}' does not exist\n")
        if not is_new and name not in users.pools:
            die(f"update pools failed: pool '{name}' does not exist\n")
        pool = users.pools.setdefault(name, {"comment": "", "vms": "", "storage": ""})
        members = list(filter(None, pool["storage"].split(",")))
        removes = found.pop("delete", "0") == "1"
        for storage in filter(None, found.pop("storage", "").split(",")):
            if (storage in members) != removes:
                die(f"update pools failed: Storage '{storage}' is {'not' if removes else 'already'} a pool member\n")
            members = [other for other in members if other != storage] if removes else [*members, storage]
        pool.update(found, storage=",".join(members))
        command.store("user.cfg", str(users))


CALLS: dict[tuple[str, str], Callable[[str, list[str]], None]] = {
    ("create", "/access/domains"): _new_realm,
    ("create", "/access/domains/"): realmsync.sync_realm,
    ("set", "/access/domains/"): _set_realm,
    ("create", "/cluster/jobs/realm-sync/"): datacenter.new_sync,
    ("set", "/cluster/jobs/realm-sync/"): datacenter.set_sync,
    ("set", "/access/users/"): lambda name, words: pveum.main(["usermod", name, *words]),
    ("set", "/storage/"): lambda name, words: pvesm.main(["set", name, *words]),
    ("create", "/pools"): _new_pool,
    ("set", "/pools"): _save_pool,
    ("set", "/pools/"): _save_pool,
    ("set", "/cluster/options"): datacenter.set_options,
    ("create", "/cluster/backup"): datacenter.new_job,
    ("set", "/cluster/backup/"): datacenter.set_job,
    ("get", "/version"): lambda _name, _words: print("version", setting("pve-version").partition("/")[0]),
    ("get", "/cluster/acme/meta"): acme.print_meta,
    ("create", "/cluster/acme/account"): acme.register_account,
    ("set", "/cluster/sdn"): objects.reload,
    ("create", "/nodes/"): localdisks.create_pool,
    ("set", "/nodes/"): objects.reload_node,
    ("create", "/cluster/firewall/"): firewall.new,
    ("set", "/cluster/firewall/"): firewall.change,
    ("delete", "/cluster/firewall/"): firewall.delete,
    ("delete", "/access/domains/"): removal.delete_realm,
    ("delete", "/cluster/backup/"): removal.delete_job,
    ("delete", "/cluster/jobs/realm-sync/"): removal.delete_job,
    ("delete", "/pools"): removal.delete_pool,
    ("delete", "/pools/"): removal.delete_pool,
}
