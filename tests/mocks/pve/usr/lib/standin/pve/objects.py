"""Mock of pvesh for HA, notifications and the other objects that PVE stores in section files (objects.toml).

It follows PVE::SectionConfig: createSchema and updateSchema define the required options, check_config the options of
each type, and write_config the file format. Comments name the API modules that differ.
"""

import json
import re
import socket
import subprocess
import tomllib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from . import command, ssh
from .sections import decode_text, encode_text
from .settings import STANDIN, die, failing, nodename, setting, version

USAGE = "pvesh <COMMAND> [ARGS] [OPTIONS]"
Values = dict[str, list[str]]
"""The options of an object. The key "" holds its section type."""
MISSING = "400 Parameter verification failed.\n{}: property is missing and it is not optional\n"


def main(call: str, path: str, words: list[str]) -> bool:
    """Runs a call if its path belongs to one of the collections. Returns whether it does."""
    known = tomllib.loads(Path(__file__).with_name("objects.toml").read_text())
    pve = version(setting("pve-version", "8.4.1"))
    for one in known.values():
        inner = re.sub(r"\{\w+\}", "([^/]+)", one["path"])
        found = re.fullmatch(f"{inner}(?:/([^/]+))?", path)
        if not found or pve < version(one["since"]) or ("until" in one and pve > (*version(one["until"]), 99)):
            continue
        name = found[found.re.groups]
        if call == "delete" and name:
            _delete(
                one, name, command.options(words, {"keep"} if one["file"] == "replication.cfg" else set(), USAGE)[1]
            )
            return True
        if (call == "create" and bool(name) == ("make" in one)) or (call == "set" and name):
            options = _parse_options(one, words, call == "set", pve)
            if "{vnet}" in one["path"] and call == "create":
                # PVE::API2::Network::SDN::Subnets: a new subnet is named after its zone, and records its vnet.
                zone = dict(_read(known["sdn-vnet"]))[found[1]]["zone"][0]
                name, options["vnet"] = f"{zone}-{options.pop('subnet')[0].replace('/', '-')}", [found[1]]
            _change(one, call, name, options, pve)
            return True
    return False


def _parse_options(one: dict[str, Any], words: list[str], changes: bool, pve: tuple[int, ...]) -> Values:
    """Parses --OPTION VALUE pairs. PVE::CLIHandler only accepts the options in the schema."""
    fixed = set(one.get("fixed", [])) - set(one.get("always", [])) if changes else set()
    newer = {key for series, keys in one.get("newer", {}).items() if pve < (int(series),) for key in keys}
    known = {*one["options"], *one.get("constant", {}), "type", "delete" if changes else one["name"]} - fixed - newer
    found: Values = {}
    rest = [command.text(word) for word in words]
    while rest:
        option, value = rest.pop(0).removeprefix("--"), rest.pop(0)
        if option not in known or (option in found and option not in ("delete", *one.get("many", []))):
            die(f"Unknown option: {option}\n400 unable to parse option\n{USAGE}\n")
        found.setdefault(option, []).append(value)
    for needed in one.get("always" if changes else "required", []):
        if needed not in found:
            die(MISSING.format(needed))
    return found


def _change(one: dict[str, Any], call: str, name: str | None, found: Values, pve: tuple[int, ...]) -> None:
    """Creates or updates an object while holding the lock of its file."""
    name = name or found.pop(one["name"])[0]
    kind = found.pop("type", [""])[0]
    with command.lock_file(one["file"].replace("/", "_").replace(".", "_")):
        objects = dict(_read(one))
        if (call == "create") == (name in objects):
            die(f"'{name}' already defined\n" if call == "create" else f"no such object '{name}'\n")
        if call == "create":
            objects[name] = {"": [kind or _get_default_type(one, name)]}
        before = objects[name]
        kind = before[""][0]
        _check(one, name, kind, found if call == "create" else {})
        if one["path"] == "/cluster/ha/rules" and call == "set" and found.get("disable") == ["0"]:
            # PVE::API2::HA::Rules, update_rule.
            del found["disable"]
        for key in _split(found.pop("delete", [])):
            before.pop(key, None)
        for key in found.keys() - {""}:
            if "types" in one and key not in one["types"][kind]:
                die(f"400 Parameter verification failed.\n{key}: unexpected property '{key}'\n")
        for key in one.get("hidden", []):
            if key in found:
                _store_secret(one, name, kind, key, found.pop(key))
        low, high = (version(text) for text in one.get("whole", ["99", "0"]))
        if low <= pve <= (*high, 99):
            before = {"": before[""]}
        objects[name] = before | found
        # PVE::API2::ReplicationConfig checks the target only of a new job.
        if (call, one["path"]) != ("set", "/cluster/replication"):
            _check_references(one, objects[name])
        _connect(one, objects[name])
        command.store(one["file"], "".join(_format_file(one, objects)))


def _store_secret(one: dict[str, Any], name: str, kind: str, key: str, values: list[str]) -> None:
    """Replaces an object's secrets. A webhook's name=NAME without a value keeps it (update_endpoint in proxmox-notify)."""
    private = one | {"file": one["hidden_in"].replace("ID", name)}
    objects = dict(_read(private))
    kept = {old.partition(",")[0]: old for old in objects.get(name, {}).get("secret", [])}
    objects[name] = {"": [kind], key: [kept.get(value, value) for value in values]}
    command.store(private["file"], "".join(_format_file(private, objects)))


def _delete(one: dict[str, Any], name: str, options: dict[str, str]) -> None:
    """Deletes an object. A replication job is only marked, and its next run deletes it (PVE::API2::ReplicationConfig)."""
    with command.lock_file(one["file"].replace("/", "_").replace(".", "_")):
        objects = dict(_read(one))
        if name not in objects:
            die(f"no such object '{name}'\n")
        if one["path"] == "/cluster/replication":
            objects[name]["remove_job"] = ["local" if options.get("keep") == "1" else "full"]
        else:
            del objects[name]
        command.store(one["file"], "".join(_format_file(one, objects)))


def _get_sdn_version() -> int:
    return int(json.loads(command.content("sdn/.running-config") or "{}").get("version", 0))


def _decode_sdn_object(values: Values) -> dict[str, Any]:
    """Returns an object as compile_running_cfg of PVE::Network::SDN stores it."""
    decoded: dict[str, Any] = {}
    for key, texts in values.items():
        if key in ("nodes", "exitnodes"):
            decoded[key] = dict.fromkeys(_split(texts), 1)
        elif key == "dhcp-range":
            decoded[key] = texts
        else:
            decoded[key or "type"] = texts[0] or 1
    return decoded


def _move_vnet_permissions(vnets: dict[str, Any]) -> None:
    """Moves the permissions of VNets that change their zone (migrate_sdn_resource_access in PVE::AccessControl)."""
    active = json.loads(command.content("sdn/.running-config") or "{}").get("vnets", {}).get("ids", {})
    for name in active.keys() & vnets.keys():
        old, new = (f"/sdn/zones/{side[name]['zone']}/{name}" for side in (active, vnets))
        users = command.content("user.cfg")
        if old == new or not re.search(f":{old}[:/]", users):
            continue
        if re.search(f":{new}[:/]", users):
            die(f"ACL migration failed: Destination '{new}' already has permissions configured\n")
        command.store("user.cfg", re.sub(f":{old}(?=[:/])", f":{new}", users))


def reload(_: str, words: list[str]) -> None:
    """Runs `pvesh set /cluster/sdn` (PVE::API2::Network::SDN, reload).

    commit_config increments the version, then each node reloads its network. Failures on the nodes are ignored.
    """
    running: dict[str, Any] = {"version": _get_sdn_version() + 1}
    for kind in ("controllers", "zones", "vnets", "subnets"):
        objects = _read({"file": f"sdn/{kind}.cfg", "name": "id"})
        running[kind] = {"ids": {name: _decode_sdn_object(values) for name, values in objects}}
    if version(setting("pve-version", "8.4.1")) >= (9, 3):
        _move_vnet_permissions(running["vnets"]["ids"])
    command.store("sdn/.running-config", json.dumps(running, separators=(",", ":")))
    for name, known in _members().items():
        words = ["pvesh", "set", f"/nodes/{name}/network"]
        if name == nodename():
            subprocess.run(words, check=False)
        else:
            # PVE::SSHInfo: since pve-cluster 8.0.6, the host key comes from the node's file in /etc/pve.
            keys = command.PVE / "nodes" / name / "ssh_known_hosts"
            host = ["-o", f"HostKeyAlias={name}", "-o", f"UserKnownHostsFile={keys}", "-o", "GlobalKnownHostsFile=none"]
            ssh.call(known["ip"], *(host if keys.exists() else []), *words)


def reload_node(_: str, words: list[str]) -> None:
    """Runs `pvesh set /nodes/NODE/network`, which also applies pending changes (PVE::API2::Network,
    reload_network_config).

    The version is written first. Then PVE::Network::SDN::Dhcp::Dnsmasq, before_regenerate, dies if a zone needs
    dnsmasq and the package is missing. ifreload runs last.
    """
    if failing("network-reload"):
        die("command 'ifreload -a' failed: exit code 1\n")
    waiting = Path("/etc/network/interfaces.new")
    if waiting.exists():
        waiting.rename("/etc/network/interfaces")
    file = Path("/etc/network/interfaces.d/sdn")
    file.parent.mkdir(exist_ok=True)
    version = _get_sdn_version() or ""
    vnets = re.findall(r"^vnet: (\S+)$", command.content("sdn/vnets.cfg"), re.M)
    file.write_text(f"#version:{version}\n" + "".join(f"\nauto {vnet}\niface {vnet}\n" for vnet in vnets))
    if "\tdhcp " in command.content("sdn/zones.cfg") and "\ndnsmasq " not in (STANDIN / "packages").read_text():
        die("cannot reload with missing 'dnsmasq' package\n")
    for vnet in vnets:
        if not Path(f"/sys/class/net/{vnet}").exists():
            subprocess.run(["ip", "link", "add", vnet, "type", "bridge"], check=True)


def _members() -> dict[str, dict[str, str]]:
    """Returns the cluster's nodes, or only this node if it is standalone."""
    known: dict[str, dict[str, str]] = json.loads((command.PVE / ".members").read_text()).get("nodelist", {})
    return known or {nodename(): {"ip": "127.0.0.1"}}


def _check_references(one: dict[str, Any], values: Values) -> None:
    """Dies if an option refers to a missing object, as the API's create and update and the plugins' hooks do."""
    for key in one.get("members", []):
        for name in _split(values.get(key, [])):
            if name.partition(":")[0] not in _members():
                # PVE::API2::ReplicationConfig; PVE::API2::HA::Rules: assert_valid_nodes_param.
                die(f"Target '{name}' does not exist.\n")
    for key, file in one.get("refers", {}).items():
        there = re.findall(r"^(?:(\w+): )?(\S+)$", command.content(file), re.M)
        names = {f"{kind}:{name}" if file == "ha/resources.cfg" else name for kind, name in there}
        for name in set(_split(values.get(key, []))) - names - {"pve", "mail-to-root"}:
            die(f"400 Parameter verification failed.\n{key}: {name} don't exist\n")
    if one["path"] == "/cluster/sdn/vnets":
        if "zone" not in values:
            die("400 Parameter verification failed.\nzone: missing zone\n")
        kind = re.findall(rf"^(\w+): {values['zone'][0]}$", command.content("sdn/zones.cfg"), re.M)[0]
        if (kind == "simple") == ("tag" in values) and kind != "qinq":
            # PVE::Network::SDN::Zones::SimplePlugin and others: vnet_update_hook.
            die("400 Parameter verification failed.\ntag: missing vlan tag, or not allowed\n")


def _split(values: list[str]) -> list[str]:
    return [part for value in values for part in value.split(",") if part]


def _get_default_type(one: dict[str, Any], name: str) -> str:
    """Returns the section type when no option gives it. PVE::HA::Resources takes it from the ID."""
    if one["name"] == "sid":
        return name.partition(":")[0]
    return str(one.get("sections", [one["name"]])[0])


def _check(one: dict[str, Any], name: str, kind: str, found: Values) -> None:
    """Checks the type-specific required options of a new object, and that its guest exists."""
    for needed in one.get("needs", {}).get(kind, []) if found else []:
        if needed not in found:
            die(MISSING.format(needed))
    guest = (
        name.partition(":")[2]
        if one["name"] == "sid"
        else name.partition("-")[0]
        if one["path"] == "/cluster/replication"
        else ""
    )
    if guest and not list(command.PVE.glob(f"nodes/*/*/{guest}.conf")):
        # PVE::API2::HA::Resources: service_is_configured; PVE::API2::ReplicationConfig: check_guest_exists.
        die(f"resource '{name}' does not exist in cluster\n")


def _connect(one: dict[str, Any], values: Values) -> None:
    """Dies if a metric server is unreachable (PVE::API2::Cluster::MetricServer, test_connection)."""
    if one["path"] != "/cluster/metrics/server" or values.get("disable") == ["1"]:
        return
    spoken = [*values.get("proto", []), *values.get("influxdbproto", []), *values.get("otel-protocol", [])]
    if {*spoken} & {"tcp", "http", "https"}:
        try:
            socket.create_connection((values["server"][0], int(values["port"][0])), 1).close()
        except OSError as error:
            die(f"tcp connect to {values['server'][0]} failed: {error}\n")


def _read(one: dict[str, Any]) -> Iterator[tuple[str, Values]]:
    """Yields all objects in the collection's file, including those of other collections."""
    for part in command.content(one["file"]).split("\n\n"):
        head, *lines = part.strip("\n").split("\n")
        kind, _, name = head.rpartition(": ")
        if name:
            values: Values = {"": [kind]}
            for line in lines:
                key, _, value = line.strip().partition(" ")
                values.setdefault(key, []).append(decode_text(value) if one.get("text") == "percent" else value)
            yield (f"{kind}:{name}" if one["name"] == "sid" else name), values


def _format_file(one: dict[str, Any], objects: dict[str, Values]) -> Iterator[str]:
    """Yields the lines of the file. Lists that are sets are written in random order."""
    for name, values in objects.items():
        kind = values[""][0]
        yield f"{name}\n" if one["path"].startswith("/cluster/mapping/") else f"{kind}: {name.rpartition(':')[2]}\n"
        for key in sorted(values.keys() - {""}):
            lines = [_format_value(one, key, value) for value in values[key]]
            if key in one.get("sets", []):
                command.CHANCE.shuffle(lines)
                lines = (
                    [",".join(command.CHANCE.sample(line.split(","), line.count(",") + 1)) for line in lines]
                    if key not in one.get("many", [])
                    else lines
                )
            yield from (f"\t{key} {line}\n" for line in lines if line != "\0")
        yield "\n"


def _format_value(one: dict[str, Any], key: str, value: str) -> str:
    """Returns a value as it is stored. Some files lose non-ASCII characters (facts-api: "Values")."""
    if key in one.get("switches", []) and one["file"] == "notifications.cfg":
        return "true" if value in ("1", "true") else "false"
    if key in ("comment", "description", "alias") and not value.isascii():
        if one.get("text") == "refused":
            die("Wide character in subroutine entry\n")
        if one.get("text") == "lost":
            return "\0"
    return encode_text(value) if one.get("text") == "percent" and key == "comment" else value
