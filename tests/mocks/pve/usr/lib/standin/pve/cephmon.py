"""The `ceph` command: a model of what Ceph's monitors and manager know. tests/contracts/in_lab/test_ceph.py states its behaviour.

The model is a JSON file: $CEPH_MOCK, or a file in /etc/pve, where every node sees it. The module imports nothing of the
other mocks, so tests without a sandbox can run it as a program. `ceph mock add|start|stop DAEMON` replaces the daemons,
and `ceph mock remove mon.NAME` the repair of the monitor map.
Every pool has one copy on each host, and data moves at once. Each OSD holds 1 GiB, and has the class hdd unless
`ceph mock class HOST CLASS` has given its host another.
"""

import json
import os
import re
import sys
import time
from pathlib import Path
from typing import Any, NoReturn

STATE = Path(os.environ.get("CEPH_MOCK", "/etc/pve/ceph/mock.json"))
ENOENT, EBUSY, EINVAL, ENOTEMPTY = 2, 16, 22, 39
PERMANENT_FLAGS = ["sortbitwise", "recovery_deletes", "purged_snapdirs", "pglog_hardlimit"]
OSD_KIB = 1 << 20
RULES = [{"name": "replicated_rule", "domain": "host", "class": ""}, {"name": "by_osd", "domain": "osd", "class": ""}]
MANAGER_COMMANDS = (["osd", "purge"], ["osd", "safe-to-destroy"])
Item = dict[str, Any]


class CephError(Exception):
    """A command has failed: the message and the exit status."""


def fail(status: int, message: str) -> NoReturn:
    raise CephError(message, status)


def get_monitor_address(node: str) -> str:
    """Node pveN has the address 10.0.0.1N, as in the lab."""
    return f"10.0.0.1{node[3:]}"


class Ceph:
    """The cluster. mons, mgrs, mdss: {host: whether it runs}; hosts: the CRUSH buckets; classes: {host: device class}."""

    def __init__(self) -> None:
        empty = {"mons": {}, "mgrs": {}, "osds": [], "hosts": [], "pools": [], "flags": [], "nearfull": 0.85}
        self.loaded = STATE.read_text() if STATE.exists() else json.dumps(empty)
        self.state = {"mdss": {}, "file_systems": [], "rules": list(RULES), "classes": {}} | json.loads(self.loaded)
        self.mdss, self.file_systems, self.rules = self.state["mdss"], self.state["file_systems"], self.state["rules"]
        self.mons, self.mgrs, self.osds = self.state["mons"], self.state["mgrs"], self.state["osds"]
        self.hosts, self.pools, self.flags = self.state["hosts"], self.state["pools"], self.state["flags"]
        # A manager's key stays until it is deleted, and its last report until another manager is active.
        self.keys = self.state.setdefault("keys", [f"mgr.{name}" for name in self.mgrs])
        self.state["reported_pgs"] = self.count_pgs()
        self.loaded = json.dumps(self.state)

    def save(self) -> None:
        if (text := json.dumps(self.state)) != self.loaded:
            STATE.write_text(text)

    # The model

    def has_quorum(self, without: str = "") -> bool:
        return sum(up for name, up in self.mons.items() if name != without) > len(self.mons) / 2

    def has_manager(self) -> bool:
        return any(self.mgrs.values())

    def find_osd(self, word: str) -> Item:
        found = [osd for osd in self.osds if str(osd["id"]) == word.removeprefix("osd.")]
        return found[0] if found else fail(ENOENT, f"Error ENOENT: {word} does not exist")

    def find_pool(self, name: str) -> Item:
        found = [pool for pool in self.pools if pool["pool_name"] == name]
        return found[0] if found else fail(ENOENT, f"Error ENOENT: unrecognized pool '{name}'")

    def register_osd(self, uuid: str) -> Item:
        """`osd new`: the OSD has no host until it first starts."""
        number = min(set(range(len(self.osds) + 1)) - {osd["id"] for osd in self.osds})
        self.osds.append({"id": number, "uuid": uuid, "host": None, "up": False, "in": True})
        return self.find_osd(str(number))

    def start_osd(self, osd: Item, host: str) -> None:
        osd.update(up=True, host=osd["host"] or host)
        if osd["host"] not in self.hosts:
            self.hosts.append(osd["host"])

    def create_pool(self, name: str, pg_num: int = 32, *, erasure: bool = False) -> None:
        pool = {"pool_name": name, "type": 3 if erasure else 1, "size": 3, "min_size": 2, "pg_num": pg_num}
        self.pools.append(pool | {"pool": len(self.pools) + 1, "crush_rule": 0, "application": "", "full": False})
        self.pools[-1].update(autoscale_mode="on", stored=0, tags={})

    def get_class(self, osd: Item) -> str:
        return str(self.state["classes"].get(osd["host"], "hdd"))

    def list_unusable_osds(self, pool: Item) -> tuple[Item, ...]:
        """Returns the OSDs that the pool's CRUSH rule does not select."""
        wanted = self.rules[pool["crush_rule"]]["class"]
        return tuple(osd for osd in self.osds if wanted and self.get_class(osd) != wanted)

    def assign_mds(self) -> list[tuple[str, str, str]]:
        """Returns (name, state, file system) for each running metadata server. The first ones serve the file systems."""
        running = [name for name, up in self.mdss.items() if up]
        found = [(name, "up:standby", "") for name in running[len(self.file_systems) :]]
        for name, fs in zip(running, self.file_systems, strict=False):
            is_active = "active" in self.get_pg_state(self.find_pool(fs["metadata"]))
            found.append((name, "up:active" if is_active else "up:creating", fs["name"]))
        return found

    def count_hosts(self, *conditions: str, without: tuple[Item, ...] = ()) -> int:
        return len(
            {
                osd["host"]
                for osd in self.osds
                if osd not in without and all(osd[name] for name in ("host", *conditions))
            }
        )

    def get_pg_state(self, pool: Item) -> str:
        """An OSD that is out keeps its copies while no other host can take them."""
        hosts = self.count_hosts("up", without=self.list_unusable_osds(pool))
        if hosts < pool["min_size"]:
            return "undersized+peered" if hosts else "stale+undersized+peered" if self.hosts else "unknown"
        if hosts < pool["size"] or any(osd["host"] and osd["in"] and not osd["up"] for osd in self.osds):
            return "active+undersized"
        return "active+clean" if self.count_hosts("in") >= pool["size"] else "active+clean+remapped"

    def count_pgs(self) -> dict[str, int]:
        if not self.has_manager():
            return dict(self.state.get("reported_pgs", {}))
        counts: dict[str, int] = {}
        for pool in self.pools:
            state = self.get_pg_state(pool)
            counts[state] = counts.get(state, 0) + pool["pg_num"]
        return counts

    def list_checks(self) -> dict[str, str]:
        """OSDMap::check_health, PGMap::get_health_checks, HealthMonitor::check_leader_health."""
        osds = sum(1 for osd in self.osds if osd["host"] and osd["in"] and not osd["up"])
        mons = sum(not up for up in self.mons.values())
        inactive = sum(count for state, count in self.count_pgs().items() if "active" not in state)
        checks = {
            "MON_DOWN": mons and f"{mons}/{len(self.mons)} mons down",
            "MGR_DOWN": not self.has_manager() and "no active mgr",
            "OSD_DOWN": osds and f"{osds} osds down",
            "OSDMAP_FLAGS": self.flags and f"{','.join(self.flags)} flag(s) set",
            "PG_AVAILABILITY": inactive and f"Reduced data availability: {inactive} pgs inactive",
            "OBJECT_UNFOUND": self.state.get("unfound") and f"{self.state['unfound']} objects unfound",
            "POOL_FULL": any(pool["full"] for pool in self.pools) and "1 pool(s) full",
            "TOO_FEW_OSDS": len(self.osds) < 3 and f"OSD count {len(self.osds)} < osd_pool_default_size 3",
            "OSD_OUT_OF_ORDER_FULL": self.state["nearfull"] > 0.9 and "full ratio(s) out of order",
        }
        return {code: str(message) for code, message in checks.items() if message}

    # Commands that read. Each returns its output as text and as JSON; None where no script asks for that form.

    def show_status(self) -> tuple[str, Any]:
        checks = {
            code: {"severity": "HEALTH_ERR" if code == "OSD_OUT_OF_ORDER_FULL" else "HEALTH_WARN", "summary": {"message": message}, "muted": False}
            for code, message in self.list_checks().items()
        }  # fmt: skip
        rating = min((check["severity"] for check in checks.values()), default="HEALTH_OK")
        pgs = self.count_pgs()
        by_state = {"pgs_by_state": [{"state_name": state, "count": count} for state, count in pgs.items()]}
        return f"  cluster:\n    health: {rating}", {
            "health": {"status": rating, "checks": checks, "mutes": []},
            "quorum_names": [name for name, up in self.mons.items() if up],
            "monmap": {"num_mons": len(self.mons)},
            "osdmap": {"num_osds": len(self.osds), **{f"num_{key}_osds": sum(osd[key] for osd in self.osds) for key in ("up", "in")}},
            "pgmap": by_state | {"num_pgs": sum(pgs.values()), "num_pools": len(self.pools)},
            "mgrmap": {"available": self.has_manager(), "num_standbys": max(0, sum(self.mgrs.values()) - 1)},
        }  # fmt: skip

    def show_health(self) -> tuple[str, Any]:
        health = self.show_status()[1]["health"]
        checks = self.list_checks()
        details = "".join(f"\n[WRN] {code}: {message}" for code, message in checks.items())
        return f"{health['status']} {'; '.join(checks.values())}".strip() + details, health

    def show_pools(self) -> tuple[str, Any]:
        return "\n".join(
            f"pool {pool['pool']} '{pool['pool_name']}' {'erasure profile default' if pool['type'] == 3 else 'replicated'}"
            f" size {pool['size']} min_size {pool['min_size']} crush_rule {pool['crush_rule']} object_hash rjenkins"
            f" pg_num {pool['pg_num']} autoscale_mode {pool['autoscale_mode']} flags hashpspool stripe_width 0{pool['application'] and ' application ' + pool['application']}"
            for pool in self.pools
        ), self.pools

    def show_osd_map(self) -> tuple[str, Any]:
        flags = ",".join([*self.flags, *PERMANENT_FLAGS])
        lines = [f"flags {flags}", "require_osd_release reef", self.show_pools()[0], f"max_osd {len(self.osds)}"]
        for osd in self.osds:
            state = "exists,up" if osd["up"] else "exists" if osd["host"] else "exists,new"
            marks = f"{'up  ' if osd['up'] else 'down'} {'in ' if osd['in'] else 'out'} weight {int(osd['in'])}"
            lines.append(
                f"osd.{osd['id']} {marks} up_from 5 up_thru 0 down_at 0 last_clean_interval [0,0) {state} {osd['uuid']}"
            )
        osds = [
            {"osd": osd["id"], "uuid": osd["uuid"], "up": int(osd["up"]), "in": int(osd["in"])} for osd in self.osds
        ]
        return "\n".join(lines), {
            "flags": flags,
            "flags_set": sorted(flags.split(",")),
            "pools": self.pools,
            "osds": osds,
        }

    def show_osd_tree(self) -> tuple[str, Any]:
        lines = ["ID  CLASS  WEIGHT   TYPE NAME      STATUS  REWEIGHT  PRI-AFF", "-1         0.01767  root default"]
        nodes: list[Item] = [
            {"id": -1, "name": "default", "type": "root", "children": [-2 - n for n in range(len(self.hosts))]}
        ]
        stray: list[Item] = []
        for number, host in enumerate([*self.hosts, None]):
            osds = [osd for osd in self.osds if osd["host"] == host]
            if host:
                lines.append(f"{-2 - number}         0.00589      host {host}")
                nodes.append({"id": -2 - number, "name": host, "type": "host", "children": [osd["id"] for osd in osds]})
            for osd in osds:
                name, status = f"osd.{osd['id']}", "up" if osd["up"] else "down"
                lines.append(
                    f" {osd['id']}  {self.get_class(osd) + '  0.00589' if host else '0'}  {name}  {status}  {'1.00000' if osd['in'] else 0}  1.00000"
                )
                (nodes if host else stray).append(
                    {"id": osd["id"], "name": name, "type": "osd", "status": status, "reweight": int(osd["in"])}
                    | {"device_class": self.get_class(osd), "crush_weight": 0.00589}
                )
        return "\n".join(lines), {"nodes": nodes, "stray": stray}

    def show_osd_usage(self) -> tuple[str, Any]:
        tree = self.show_osd_tree()[1]
        for node in tree["nodes"]:
            if node["type"] == "osd":
                osd = self.find_osd(node["name"])
                shares = (
                    pool["stored"] * pool["size"] // 1024 // (len(self.osds) - len(unusable))
                    for pool in self.pools
                    if osd not in (unusable := self.list_unusable_osds(pool))
                )
                node.update(kb=OSD_KIB, kb_used=sum(shares))
        return "", tree

    def show_pool_usage(self) -> tuple[str, Any]:
        pools = [(pool["pool_name"], pool["stored"]) for pool in self.pools]
        return "", {
            "pools": [{"name": name, "stats": {"stored": size, "objects": -(-size >> 22)}} for name, size in pools]
        }

    def show_applications(self, name: str) -> tuple[str, Any]:
        pool = self.find_pool(name)
        return "", {pool["application"]: pool["tags"]} if pool["application"] else {}

    def show_file_systems(self) -> tuple[str, Any]:
        lines = [
            "name: {name}, metadata pool: {metadata}, data pools: [{data} ]".format(**fs) for fs in self.file_systems
        ]
        found = [
            {
                "name": fs["name"],
                "metadata_pool": fs["metadata"],
                "metadata_pool_id": self.find_pool(fs["metadata"])["pool"],
                "data_pools": [fs["data"]],
            }
            for fs in self.file_systems
        ]
        return "\n".join(lines) or "No filesystems enabled", found

    def show_fs_map(self) -> tuple[str, Any]:
        def list_servers(fs: str) -> list[Item]:
            return [{"name": name, "state": state} for name, state, owner in self.assign_mds() if owner == fs]

        maps = [
            {"info": {f"gid_{mds['name']}": mds for mds in list_servers(fs["name"])}, "fs_name": fs["name"]}
            for fs in self.file_systems
        ]
        return "", {"standbys": list_servers(""), "filesystems": [{"mdsmap": one} for one in maps]}

    def show_osds_of(self, host: str) -> tuple[str, Any]:
        if host not in self.hosts:
            fail(ENOENT, f'Error ENOENT: "{host}" does not exist')
        numbers = [osd["id"] for osd in self.osds if osd["host"] == host]
        return "\n".join(map(str, numbers)), numbers

    def show_osd_metadata(self, word: str) -> tuple[str, Any]:
        """An OSD sends its metadata when it starts (OSDMonitor::load_metadata)."""
        osd = self.find_osd(word)
        metadata = {"id": osd["id"], **({"hostname": osd["host"]} if osd["host"] else {})}
        return json.dumps(metadata, indent=4), metadata

    def show_rules(self) -> tuple[str, Any]:
        def make_rule(number: int, rule: Item) -> Item:
            steps = [
                {"op": "take", "item": -1, "item_name": f"default~{rule['class']}".rstrip("~")},
                {"op": "chooseleaf_firstn", "num": 0, "type": rule["domain"]},
                {"op": "emit"},
            ]
            return {"rule_id": number, "rule_name": rule["name"], "type": 1, "steps": steps}

        rules = [make_rule(number, rule) for number, rule in enumerate(self.rules)]
        return json.dumps(rules, indent=4), rules

    def show_monitors(self) -> tuple[str, Any]:
        mons = [{"rank": rank, "name": name, "ip": get_monitor_address(name)} for rank, name in enumerate(self.mons)]
        lines = ["{rank}: [v2:{ip}:3300/0,v1:{ip}:6789/0] mon.{name}".format(**mon) for mon in mons]
        return "\n".join(["epoch 3", *lines]), {"mons": [{"rank": mon["rank"], "name": mon["name"]} for mon in mons]}

    def show_nodes(self) -> tuple[str, Any]:
        osds = {host: numbers for host in self.hosts if (numbers := self.show_osds_of(host)[1])}
        managers = {name: [name] for name, up in self.mgrs.items() if up}
        nodes = {"mon": {name: [name] for name in self.mons}, "osd": osds, "mgr": managers}
        if servers := self.assign_mds():
            nodes["mds"] = {name: [name] for name, _, _ in servers}
        return json.dumps(nodes, indent=4), nodes

    def show_key(self, entity: str) -> tuple[str, Any]:
        return ("mock", None) if entity in self.keys else fail(ENOENT, f"Error ENOENT: don't have {entity}")

    def check_osds_may_stop(self, words: str) -> None:
        """DaemonServer::_check_offlines_pgs."""
        hosts = self.count_hosts("up", without=tuple(map(self.find_osd, words.split())))
        if count := sum(pool["pg_num"] for pool in self.pools if hosts < pool["min_size"]):
            fail(EBUSY, f"Error EBUSY: unsafe to stop osd(s) at this time ({count} PGs are or would become offline)")

    def check_monitor_may_stop(self, name: str) -> None:
        if not self.has_quorum(without=name):
            fail(EBUSY, f"Error EBUSY: not enough monitors would be available after stopping mons [{name}]")

    def check_mds_may_stop(self, words: str) -> None:
        """MDSMonitor::preprocess_command."""
        if sum(up for name, up in self.mdss.items() if name not in words.split()) < len(self.file_systems):
            fail(EBUSY, "Error EBUSY: insufficent standby MDS daemons to stop active gids")

    def check_osd_is_empty(self, word: str) -> None:
        osd = self.find_osd(word)
        if any(osd["in"] or self.count_hosts("in") < pool["size"] for pool in self.pools):
            fail(EBUSY, f"Error EBUSY: OSD(s) {osd['id']} have pgs currently mapped to them.")

    # Commands that change

    def set_flag(self, verb: str, flag: str) -> None:
        names = ["pauserd", "pausewr"] if flag == "pause" else [flag]
        self.flags[:] = [name for name in self.flags if name not in names] + (names if verb == "set" else [])

    def create_rule(self, name: str, domain: str, device_class: str | None) -> None:
        """An existing rule of that name counts as success, whatever it selects."""
        if any(rule["name"] == name for rule in self.rules):
            return
        if device_class and device_class not in map(self.get_class, self.osds):
            fail(EINVAL, f"Error EINVAL: device class {device_class} does not exist")
        self.rules.append({"name": name, "domain": domain, "class": device_class or ""})

    def set_pool(self, name: str, key: str, value: str) -> None:
        """OSDMonitor::prepare_command_pool_set, with the osd_pool_default_min_size of pveceph."""
        pool = self.find_pool(name)
        if key == "size":
            pool.update(size=int(value), min_size=min(2, int(value)))
        elif key == "min_size" and int(value) > pool["size"]:
            fail(EINVAL, f"Error EINVAL: pool min_size must be between 1 and size, which is set to {pool['size']}")
        elif key == "min_size":
            pool[key] = int(value)
        elif key == "crush_rule":
            pool[key] = [rule["name"] for rule in self.rules].index(value)
        else:
            pool["autoscale_mode"] = value

    def create_file_system(self, name: str, metadata: str, data: str) -> None:
        for role, pool in (("metadata", metadata), ("data", data)):
            self.find_pool(pool).update(application="cephfs", tags={role: name})
        self.file_systems.append({"name": name, "metadata": metadata, "data": data})

    def remove_file_system(self, name: str) -> None:
        self.file_systems[:] = [fs for fs in self.file_systems if fs["name"] != name]

    def mark_osds(self, mark: str, words: str) -> None:
        for osd in map(self.find_osd, words.split()):
            osd.update({"up": False} if mark == "down" else {"in": mark == "in"})

    def purge_osd(self, word: str) -> None:
        if self.find_osd(word)["up"]:
            fail(EBUSY, f"Error EBUSY: osd.{word} is not `down`.")
        self.osds.remove(self.find_osd(word))

    def remove_host(self, host: str) -> None:
        if self.show_osds_of(host)[1]:
            fail(ENOTEMPTY, "Error ENOTEMPTY: (39) Directory not empty")
        self.hosts.remove(host)

    def delete_key(self, entity: str) -> None:
        self.keys[:] = [key for key in self.keys if key != entity]

    def control_daemon(self, verb: str, kind: str, name: str, host: str | None) -> None:
        if kind == "mgr" and verb != "stop" and f"mgr.{name}" not in self.keys:
            self.keys.append(f"mgr.{name}")
        if kind != "osd":
            self.state[f"{kind}s"][name] = verb != "stop"
        elif verb == "stop":
            self.find_osd(name)["up"] = False
        else:
            self.start_osd(self.register_osd(f"uuid-{name}") if verb == "add" else self.find_osd(name), host or "")

    def run(self, command: str) -> Any:
        """Runs a command without its global options."""
        commands: dict[str, Any] = {
            "status|-s": self.show_status,
            "health detail": self.show_health,
            "osd dump": self.show_osd_map,
            r"osd metadata (\S+)": self.show_osd_metadata,
            "osd tree": self.show_osd_tree,
            r"osd ls-tree (\S+)": self.show_osds_of,
            "osd pool ls detail": self.show_pools,
            "osd crush rule dump": self.show_rules,
            "mon dump": self.show_monitors,
            "node ls": self.show_nodes,
            "osd ok-to-stop (.+)": self.check_osds_may_stop,
            r"mon ok-to-stop (\S+)": self.check_monitor_may_stop,
            r"osd safe-to-destroy (\S+)": self.check_osd_is_empty,
            r"osd (set|unset) (\S+)": self.set_flag,
            "osd (in|out|down) (.+)": self.mark_osds,
            r"osd new (\S+)": lambda uuid: (str(self.register_osd(uuid)["id"]), None),
            r"osd purge (\S+) --yes-i-really-mean-it": self.purge_osd,
            r"osd crush remove (\S+)": self.remove_host,
            r"mon remove (\S+)": self.mons.__delitem__,
            r"osd set-nearfull-ratio (\S+)": lambda ratio: self.state.update(nearfull=float(ratio)),
            r"osd pool create (\S+) (\d+)(?: \d+ (erasure))?": lambda name, pgs, kind: self.create_pool(name, int(pgs), erasure=bool(kind)),
            r"osd pool rm (\S+) \1 --yes-i-really-really-mean-it": lambda name: self.pools.remove(self.find_pool(name)),
            r"osd pool set (\S+) (size|min_size|crush_rule|pg_autoscale_mode) (\S+)": self.set_pool,
            r"osd crush rule create-replicated (\S+) default (\S+)(?: (\S+))?": self.create_rule,
            r"osd pool application get (\S+)": self.show_applications,
            "osd df tree": self.show_osd_usage,
            "df": self.show_pool_usage,
            "fs ls": self.show_file_systems,
            "fs dump": self.show_fs_map,
            r"fs new (\S+) (\S+) (\S+)": self.create_file_system,
            r"fs fail \S+": lambda: None,
            r"auth print-key (\S+)": self.show_key,
            r"auth del (\S+)": self.delete_key,
            r"mock unfound (\d+)": lambda count: self.state.update(unfound=int(count)),
            r"mock remove mon\.(\S+)": self.mons.__delitem__,
            r"fs rm (\S+) --yes-i-really-mean-it": self.remove_file_system,
            "mds metadata": lambda: ("", [{"name": name, "hostname": name} for name, _, _ in self.assign_mds()]),
            "mds ok-to-stop (.+)": self.check_mds_may_stop,
            r"mock class (\S+) (\S+)": self.state["classes"].__setitem__,
            r"osd pool application enable (\S+) (\S+)": lambda name, kind: self.find_pool(name).update(application=kind),
            r"mock (add|start|stop) (mon|mgr|mds|osd)\.(\S+)(?: (\S+))?": self.control_daemon,
            r"mock pool (\S+) (full|crush_rule|stored) (\d+)": lambda name, key, value: self.find_pool(name).update({key: int(value)}),
        }  # fmt: skip
        if not command.startswith("mock ") and not self.has_quorum():
            fail(1, "timed out")
        for pattern, function in commands.items():
            if found := re.fullmatch(pattern, command):
                return function(*found.groups())
        return fail(EINVAL, "Error EINVAL: invalid command")


def main(words: list[str]) -> int:
    """Runs one call of `ceph` and returns its exit status."""
    options = {"-c": os.environ.get("CEPH_CONF", "/etc/ceph/ceph.conf"), "--format": "plain", "--connect-timeout": ""}
    rest, command = iter(words), []
    for word in rest:
        if word in options:
            options[word] = next(rest)
        else:
            command.append(word)
    try:
        if command[:1] != ["mock"] and not Path(options["-c"]).exists():
            fail(
                1,
                "Error initializing cluster client: ObjectNotFound('RADOS object not found (error calling conf_read_file)')",
            )
        ceph = Ceph()
        # The client waits silently until a manager can take these commands.
        while command[:2] in MANAGER_COMMANDS and ceph.has_quorum() and not ceph.has_manager():
            time.sleep(0.2)
            ceph = Ceph()
        output = ceph.run(" ".join(command))
    except CephError as error:
        print(error.args[0], file=sys.stderr)
        return int(error.args[1])
    ceph.save()
    if output:
        print("\n" + json.dumps(output[1], separators=(",", ":")) if options["--format"] == "json" else output[0])
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
