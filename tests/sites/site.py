"""Creates a site in sandboxes: its switch, servers, nodes and filters."""

from __future__ import annotations

import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path

from helpers.company_ca import get_certificates
from sandbox import Sandbox, Switch
from sandbox.holder import Holder
from sandbox.iso import get_default_system
from sandbox.real_chrony import start_real_chrony
from sandbox.systems import load_system
from sandbox.waiting import wait_until
from scripts.nodes import ANSWERS, PASSWORD, get_root_key, is_quorate

from . import existing, filters, mirror
from .description import (
    CLUSTER,
    DNS_SERVER,
    DOMAIN,
    GATEWAY,
    MIRROR,
    MIRROR_NAME,
    TIME_SERVER,
    WORKSTATION,
    get_mtu,
    get_second_nic,
)
from .spec import SiteSpec

MOCKS = Path(__file__).with_name("mocks")
GUEST = "/etc/pve/local/qemu-server/100.conf"
SERVERS = {"gateway.absent": GATEWAY, "dns.dead": DNS_SERVER, "packages.dead": MIRROR}
"""{condition: the server that is off}"""
DEAD_TIME_SERVERS = f"pool {existing.OLD_TIME_SERVER}"
YEAR_2010 = 1262304000


@contextmanager
def open_site(spec: SiteSpec) -> Iterator[Site]:
    """Provides a site whose nodes are installed, but have never run a script."""
    with ExitStack() as stack:
        yield Site(spec, stack)


class Site:
    """A running site. `nodes` has its nodes by their described names, and `off` names those that are powered off."""

    def __init__(self, spec: SiteSpec, stack: ExitStack) -> None:
        self.spec = spec
        names = list(spec.addresses)
        self.first, self.last = names[0], names[-1]
        self.edited = self.first if spec["edited"] == "first" else self.last
        self.off: set[str] = set()
        self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        addresses = [f"{address}/24" for address in (WORKSTATION, *SERVERS.values())]
        self.switch = stack.enter_context(Switch(*addresses))
        self._filters = filters.BETWEEN_NODES.keys() & spec.conditions
        self._start_servers(stack)
        self._is_plugged = not spec.has("cable.unplugged")
        self.nodes = {name: stack.enter_context(self._make_node(name)) for name in names}
        for name in names:
            self._prepare_node(name)
        self._prepare_members()
        existing.edit_corosync(self.nodes[self.first], spec)
        existing.edit_node(self.nodes[self.edited], spec)
        if spec.has("member.off"):
            self.power_off(names[1])
            wait_until(lambda: not is_quorate(self.nodes[self.first]), "the loss of quorum")
        self._configure_ports()

    @property
    def running(self) -> dict[str, Sandbox]:
        return {name: node for name, node in self.nodes.items() if name not in self.off}

    @property
    def members(self) -> dict[str, Sandbox]:
        return {name: node for name, node in self.running.items() if node.exists("/etc/corosync/authkey")}

    def wait_for_quorum(self) -> None:
        wait_until(lambda: all(map(is_quorate, self.members.values())), "quorum")

    def repair(self, condition: str) -> None:
        """Ends a condition for which the advice has no command."""
        if condition in SERVERS:
            self.switch.ip(f"address add {SERVERS[condition]}/24 dev sw0")
        elif condition == "time.none":
            self.spec = self.spec.replace(condition, "time.server")
        elif condition == "time.dead":
            for node in self.nodes.values():
                node.setting("dead-time-servers", DEAD_TIME_SERVERS)
        elif condition == "cable.unplugged":
            self._is_plugged = True
            self._configure_ports()
        elif condition == "resolver.generated":
            existing.regenerate_resolv_conf(self.nodes[self.edited])
        elif condition == "packages.expired":
            mirror.get_snapshot(self.spec).publish(self.folder / "mirror")
        elif condition == "packages.silent":
            self.spec = self.spec.replace(condition, "packages.mirror")
            filters.load_rules(self.switch.enter(), filters.list_server_rules(self.spec))
        elif condition == "packages.environment-proxy":
            self.spec = self.spec.replace(condition, "packages.proxy")
        elif condition == "member.off":
            [name] = self.off
            self.boot(name)
            self.wait_for_quorum()
        else:
            self._filters.remove(condition)
            self._configure_ports()

    def power_off(self, name: str) -> None:
        self.off.add(name)
        self.nodes[name].run(["/usr/lib/standin/shutdown"])
        self.nodes[name].power_off()

    def boot(self, name: str) -> None:
        self.nodes[name].boot()
        self.off.remove(name)
        # A renamed sandbox has other MAC addresses, unlike a real node.
        self.switch.ip("neighbour flush dev sw0")
        for node in self.running.values():
            node.run("ip neighbour flush all").check()
        self._configure_ports()

    def _start_servers(self, stack: ExitStack) -> None:
        folder = self.folder / "mirror"
        if self.spec["packages"] != "none":
            mirror.get_snapshot(self.spec, is_expired=self.spec.has("packages.expired")).publish(folder)
        certificate = self.folder / "mirror.pem"
        certificate.write_text(get_certificates(MIRROR).server)
        arguments = [DNS_SERVER, MIRROR, MIRROR_NAME, str(folder), str(certificate)]
        program = [sys.executable, "-IS", str(MOCKS / "servers.py"), *arguments]
        stack.enter_context(closing(Holder([*self.switch.enter(), *program])))
        for condition in SERVERS.keys() & self.spec.conditions:
            self.switch.ip(f"address delete {SERVERS[condition]}/24 dev sw0")
        filters.load_rules(self.switch.enter(), filters.list_server_rules(self.spec))

    def _make_node(self, name: str) -> Sandbox:
        system = get_default_system(self.spec["target"])
        hostname, address = name, self.spec.addresses[name]
        gateway = None if self.spec.has("gateway.none") else GATEWAY
        if name == self.last and self.spec.has("names.installer"):
            hostname = "pve"
        if name == self.last and self.spec.has("network.moved"):
            address, gateway = "192.168.100.2", None
        private_key, public_key = get_root_key(name)
        files: dict[str, str | tuple[bytes, int]] = {
            "/root/.ssh/id_rsa": (private_key.encode(), 0o600),
            "/root/.ssh/id_rsa.pub": public_key,
        }
        if self.spec.has("target.pve-.*"):
            files["/etc/resolv.conf"] = f"search {DOMAIN}\nnameserver {GATEWAY}\n"
        nics = load_system(system).build_default_nics(f"{address}/24")
        if self.spec.link_addresses:
            nics[get_second_nic(self.spec)] = []
        return Sandbox(system, hostname, nics, switch=self.switch, gateway=gateway, root_password=PASSWORD, files=files)

    def _prepare_node(self, name: str) -> None:
        node = self.nodes[name]
        node.run("cat >>/root/.ssh/authorized_keys", stdin=get_root_key("workstation")[1]).check()
        self._prepare_time_service(node)
        if self.spec.has("packages.(?!none).*|dpkg.interrupted"):
            mirror.prepare_apt(node, self.spec)
        if name == self.last and self.spec.has("dpkg.interrupted"):
            mirror.add_package(node, "editor", "2", "unpacked")
        if name == self.last and self.spec["clock"] != "right":
            offset = 3600 if self.spec["clock"] == "ahead" else YEAR_2010 - int(time.time())
            node.setting("clock-offset", f"{offset}\n")
            node.put("/usr/sbin/date", (MOCKS / "date").read_text(), 0o755)
        if name == self.first == node.hostname and node.exists("/etc/pve/local"):
            node.run(f"echo 'name: web' >{GUEST}").check()

    def _prepare_time_service(self, node: Sandbox) -> None:
        dead_server = TIME_SERVER if self.spec.has("time.dead") else ""
        node.setting("dead-time-servers", f"{DEAD_TIME_SERVERS} {dead_server}")
        if self.spec.has("time.inaccurate"):
            node.setting("inaccurate-time-servers", TIME_SERVER)
        if self.spec.has("time.node"):
            start_real_chrony(node)

    def _prepare_members(self) -> None:
        first = self.nodes[self.first]
        if self.spec.has("member.clone"):
            self.nodes[self.last].put("/etc/machine-id", first.read("/etc/machine-id"))
        if self.spec.has("member.(alone|off|pair)"):
            first.run(["pvecm", "create", CLUSTER]).check()
            self.wait_for_quorum()
        if self.spec.has("member.(off|pair)"):
            second = list(self.nodes)[1]
            self.nodes[second].run(f"pvecm add {self.spec.addresses[self.first]} --use_ssh 1", answers=ANSWERS).check()
            self.wait_for_quorum()

    def _configure_ports(self) -> None:
        """Sets the MTUs, filters and cables. A node has no program that would show the rules in its namespace."""
        self.switch.set_port_mtu(get_mtu(self.spec))
        for name, node in self.running.items():
            # Otherwise several TCP segments travel as one packet of any size.
            node.run(["ip", "link", "set", next(iter(node.nics)), "gso_max_segs", "1"]).check()
            rules = filters.list_node_rules(self.spec, name, self._filters)
            filters.load_rules(["nsenter", "-t", str(node.pid), "-n"], rules)
        if self.spec.link_addresses:
            self.switch.cable(self.nodes[self.last].hostname, get_second_nic(self.spec), plugged=self._is_plugged)
