"""/etc/pve/firewall/cluster.fw, as `pvesh` changes it (PVE::Firewall, save_clusterfw_conf; facts-tried 5 and 7).

New rules are inserted at the top. `enable 2` is stored as a timestamp, and counts as enabled for 60 seconds. The
mock firewall only drops pings, and only on the node that enables it (enable_host_firewall accepts no pings).
"""

import re
import time
from pathlib import Path

from . import command
from .settings import die

FILE = "firewall/cluster.fw"
PINGS = Path("/proc/sys/net/ipv4/icmp_echo_ignore_all")
USAGE = "pvesh <COMMAND> [ARGS] [OPTIONS]"
# PVE::Firewall, parse_fw_rule: all other lines are ignored, and dropped by the next change.
READABLE = re.compile(r"\|?\S+\s+\S+(\s+(-i|-p|--?(proto|dport|sport|source|dest|log|icmp-type)) \S+)*\s*")
RULE = {"type", "action", "source", "dest", "proto", "dport", "sport", "enable", "comment"}


class Rules:
    """The content of cluster.fw: options, IP sets, rules and security groups."""

    def __init__(self, text: str) -> None:
        self.options: dict[str, str] = {}
        self.sets: dict[str, list[str]] = {}
        self.groups: dict[str, list[str]] = {"": []}
        kind, name = "", ""
        for line in filter(None, text.splitlines()):
            if head := re.match(r"\[(\w+)(?: (\S+))?\]", line):
                kind, name = head[1].upper(), head[2] or ""
                if kind == "IPSET":
                    self.sets[name] = []
                elif kind == "GROUP":
                    self.groups[name] = []
            elif kind == "OPTIONS":
                key, value = line.split(": ")
                self.options[key] = value
            elif kind == "IPSET":
                self.sets[name].append(line)
            elif READABLE.fullmatch(line):
                self.groups[name].append(line)

    def __str__(self) -> str:
        options = list(self.options.items())
        command.CHANCE.shuffle(options)
        parts = [("[OPTIONS]", [f"{key}: {value}" for key, value in options])] if options else []
        parts += [(f"[IPSET {name}]", sorted(members)) for name, members in sorted(self.sets.items())]
        parts += [("[RULES]", self.groups[""])] if self.groups[""] else []
        parts += [(f"[group {name}]", rules) for name, rules in sorted(self.groups.items()) if name]
        return "".join(f"{head}\n\n" + "".join(f"{line}\n" for line in lines) + "\n" for head, lines in parts)


def _format_rule(found: dict[str, str]) -> str:
    words = [found["type"].upper(), found["action"]]
    for key, option in (("source", "source"), ("dest", "dest"), ("proto", "p"), ("dport", "dport"), ("sport", "sport")):
        words += [f"-{option}", found[key]] if key in found else []
    return ("" if found.get("enable") == "1" else "|") + " ".join(words)


def handle_call(path: str, words: list[str], call: str) -> None:
    """Handles an API call below /cluster/firewall/."""
    _, found = command.options(words, RULE | {"name", "group", "cidr", "policy_in", "policy_out", "delete"}, USAGE)
    table, *name = path.split("/")
    with command.lock_file("clusterfw"):
        rules = Rules(command.content(FILE))
        if table == "options":
            value = found.get("enable")
            for key in found.pop("delete", "").split(","):
                rules.options.pop(key, None)
            rules.options |= found | ({"enable": str(int(time.time()))} if value == "2" else {})
            PINGS.write_text(str(int(rules.options.get("enable", "0") != "0")))
        elif table == "ipset" and not name:
            if found["name"] in rules.sets:
                die(f"400 Parameter verification failed.\nname: IPSet '{found['name']}' already exists\n")
            rules.sets[found["name"]] = []
        elif table == "ipset":
            if found["cidr"] in rules.sets[name[0]]:
                die(f"400 Parameter verification failed.\ncidr: address '{found['cidr']}' already exists\n")
            rules.sets[name[0]].append(found["cidr"])
        elif table == "groups" and not name:
            rules.groups[found["group"]] = []
        elif call == "delete":
            del rules.groups[name[0]][int(name[1])]
        else:
            rules.groups[name[0] if name else ""].insert(0, _format_rule(found))
        command.store(FILE, str(rules))


def new(path: str, words: list[str]) -> None:
    """`pvesh create`."""
    handle_call(path, words, "create")


def change(path: str, words: list[str]) -> None:
    """`pvesh set`."""
    handle_call(path, words, "set")


def delete(path: str, words: list[str]) -> None:
    """`pvesh delete`."""
    handle_call(path, words, "delete")
