"""Helpers for cluster tests: short descriptions, sandboxes on one switch, and queries of the nodes' state."""

from __future__ import annotations

import functools
import re
import subprocess
import tempfile
import time
from collections.abc import Mapping, Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from sandbox import Sandbox, Saved, Switch, make_once
from sandbox.machine import Machine
from sandbox.patience import LONGEST
from sandbox.systems import load_system

from . import support
from .support import Run

GATEWAY = "10.0.0.1"
PASSWORD = "secret"
ANSWERS = {"(yes/no": "yes", "assword": PASSWORD}
"""The answers to ssh's prompts for the host key and the password."""
LIMITS = {
    name: seconds * LONGEST
    for name, seconds in {"unit": 10, "network": 8, "quorum": 15, "join": 60, "api": 15, "ssh": 10}.items()
}
"""The scripts' time limits, which only a hang reaches. A test that waits for a timeout sets a short one."""
TARGETS = ("alt-p8", "alt-p11")


def get_node_address(number: int) -> str:
    """Returns the address of a node, without prefix length. Nodes are numbered from 1."""
    return f"10.0.0.{250 + number}"


def describe_nodes(
    target: str = "alt-p8",
    nodes: int | Sequence[str] = 2,
    *,
    network: str = "",
    tables: str = "",
    limits: Mapping[str, int] | None = None,
    cluster: str = "",
) -> str:
    """Returns a description. nodes is a count, or extra lines for each node's table; tables holds complete tables.

    Each node gets its default address and the NIC eth0, unless its own lines set them.
    """
    lines = ["format = 3", "[cluster]", 'name = "mypve"', f'target = "{target}"', 'domain = "example.org"', cluster]
    lines += [] if "timezone" in cluster else ['timezone = "UTC"']
    lines += ["[network]", f'gateway = "{GATEWAY}"', network, "[limits]"]
    lines += [f"{name} = {value}" for name, value in {**LIMITS, **(limits or {})}.items()]
    lines += [tables]
    for number, own in enumerate([""] * nodes if isinstance(nodes, int) else nodes, 1):
        lines += ["[[node]]", f'name = "pve{number}"']
        table = own.partition("[[")[0]
        lines += [] if re.search(r"^address =", table, re.M) else [f'address = "{get_node_address(number)}/24"']
        lines += [] if re.search(r"^nic =", table, re.M) else ['nic = "eth0"']
        lines += [own]
    return "\n".join(line for line in lines if line) + "\n"


def describe_plain_nodes(target: str = "alt-p8", nodes: int | Sequence[str] = 2, **options: Any) -> str:
    """Works like `describe_nodes`, for nodes that keep their network. Their runs take a fraction of the time."""
    return support.remove_nic(describe_nodes(target, nodes, **options))


description = describe_nodes
plain_description = describe_plain_nodes


@functools.cache
def get_root_key(name: str, bits: int = 1024) -> tuple[str, str]:
    """Returns root's private and public key for the node. The key is short, because the script's takes seconds to
    generate.
    """
    return make_once(f"root's key on {name}, {bits} bits", functools.partial(_generate_key, name, bits))


def _generate_key(name: str, bits: int) -> tuple[str, str]:
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "key")
        words = ["ssh-keygen", "-q", "-t", "rsa", "-b", str(bits), "-N", "", "-C", f"root@{name}", "-f", str(path)]
        subprocess.run(words, check=True)
        return path.read_text(), Path(f"{path}.pub").read_text()


class Nodes:
    """The sandboxes pve1, pve2, ... of one description on one switch, each with its script at /root/NAME.sh.

    names: the nodes to create, all by default.
    key: whether root has a key pair before the script generates one.
    saved: the result of an earlier `save`, from which the nodes resume.
    more_nics: {name: addresses} of the NICs other than eth0. If neither these nor the description name a NIC, the
    nodes have the default NICs of their system.
    switch: the switch that they are plugged into, a plain one by default.
    options: passed to every Sandbox.
    """

    def __init__(
        self,
        text: str,
        names: Sequence[str] = (),
        *,
        key: bool = True,
        saved: Mapping[str, Saved] | None = None,
        more_nics: Mapping[str, Sequence[str]] | None = None,
        switch: Switch | None = None,
        **options: Any,
    ) -> None:
        self.text, self.scripts = text, support.build(text)
        self.system = support.get_target(text)
        self.node: dict[str, Sandbox] = {}
        self._names = names or list(self.scripts)
        self._key = key
        self.switch = switch or Switch(f"{GATEWAY}/24")
        self._more_nics = dict(more_nics or {})
        self._saved = dict(saved or {})
        self._options = {"root_password": PASSWORD, "gateway": GATEWAY, **options}
        self._stack = ExitStack()

    def __enter__(self) -> Nodes:
        with ExitStack() as stack:
            stack.enter_context(self.switch)
            self._stack = stack
            self.serve_dns()
            for name in self._names:
                self.add(name)
            self._stack = stack.pop_all()
        return self

    def __exit__(self, *why: Any) -> None:
        self._stack.__exit__(*why)

    def add(self, name: str, **options: Any) -> Sandbox:
        """Adds a node to the switch."""
        number = int(name.removeprefix("pve"))
        saved = self._saved.pop(name, None)
        nics = self._build_nics(f"{get_node_address(number)}/24")
        absent = [
            place
            for other, place in support.get_other_nodes(self.text, name).items()
            if other not in {*self._names, *self.node}
        ]
        for other in self.node.values():
            other.mark_reachable(get_node_address(number))
        made = {"system": self.system, "nics": nics, "absent": absent, **self._options, **options, "saved": saved}
        box = Sandbox(hostname=name, switch=self.switch, **made)
        self.node[name] = self._stack.enter_context(box)
        box.put(f"/root/{name}.sh", self.scripts[name])
        if self._key and saved is None:
            private, public = get_root_key(name)
            if box.exists("/etc/pve/priv/authorized_keys"):  # it has only the key that is replaced here
                box.put("/etc/pve/priv/authorized_keys", public, 0o600)
            box.put("/root/.ssh/id_rsa", private, 0o600)
            box.put("/root/.ssh/id_rsa.pub", public)
        return box

    def _build_nics(self, address: str) -> Mapping[str, Sequence[str]]:
        if self._more_nics or '"eth0"' in self.text:
            return {"eth0": [address], **self._more_nics}
        return load_system(self._options.get("system", self.system)).build_default_nics(address)

    @property
    def ssh_dir(self) -> str:
        """The directory of the SSH configuration on the nodes."""
        return load_system(self.system).settings["ssh-dir"]

    def serve_dns(self) -> None:
        """Makes the switch respond as each of the described DNS servers."""
        self.switch.serve_dns(*map(str, support.load_view(self.text).description.network.nameservers or ()))

    def save(self) -> dict[str, Saved]:
        """Shuts down all nodes and returns the state from which other sandboxes can resume."""
        return {name: box.save() for name, box in self.node.items()}

    def __getitem__(self, name: str) -> Sandbox:
        return self.node[name]

    def rebuild(self, text: str) -> None:
        """Builds the scripts of another description and copies them to the nodes."""
        self.text, self.scripts = text, support.build(text)
        self.serve_dns()
        for name, box in self.node.items():
            box.put(f"/root/{name}.sh", self.scripts[name])

    def call(self, name: str, *words: str, **options: Any) -> Run:
        """Runs a node's script on that node. The options are passed to support.run."""
        options.setdefault("tap", words[:1] in (("apply",), ("check",), ("verify",)) and "answers" not in options)
        return support.run(self.node[name], *words, path=f"/root/{name}.sh", **options)

    def apply(self, name: str, *words: str, **options: Any) -> Run:
        return self.call(name, "apply", *words, **options)

    def verify(self, name: str) -> Run:
        return self.call(name, "verify")

    def prepare(self, name: str, **options: Any) -> None:
        """Applies a joining node's script up to the join, where it stops because it cannot log in to the member."""
        done = self.apply(name, **options)
        assert done.status == 1 and "cannot log in to" in get_bail_reason(done), str(done)

    def join(self, name: str, member: str = "pve1", **options: Any) -> Run:
        """Runs admit on the member, joins with a password on a terminal, and returns the result of that apply."""
        self.call(member, "admit", **options).expect(0)
        return self.apply(name, answers=ANSWERS, **options).expect(0)

    def form(self, shell: str = "dash") -> None:
        """Joins all nodes to the cluster one by one, running the scripts in SHELL. Then runs close on the first
        node.
        """
        first, *others = self.node
        self.apply(first, shell=shell).expect(0)
        for name in others:
            self.prepare(name, shell=shell)
            self.join(name, first, shell=shell)
        self.call(first, "close", shell=shell).expect(0)

    def assert_healthy(self, shell: str = "dash") -> None:
        """Asserts that all nodes are quorate and see each other, have no leftovers, pass verify and have nothing to
        do.
        """
        self.agree()
        for name, box in self.node.items():
            assert list_leftover_files(box) == [], name
            support.assert_converged(box, shell, f"/root/{name}.sh")

    def agree(self) -> None:
        """Asserts that each node is quorate and sees exactly these nodes. Waits briefly, in case of a network
        change.
        """
        wanted = {name: (dict.fromkeys(self.node, True), True) for name in self.node}
        end = time.monotonic() + 15 * LONGEST
        while (found := {name: (read_members(box), is_quorate(box)) for name, box in self.node.items()}) != wanted:
            assert time.monotonic() < end, found
            time.sleep(0.1)
        self.wait_for_replication()

    def wait_for_replication(self) -> None:
        """Waits until all nodes have stored the last change of /etc/pve. A write returns before the others have it."""
        end = time.monotonic() + 15 * LONGEST
        while len(versions := {box.read("/etc/pve/.version") for box in self.node.values()}) > 1:
            assert time.monotonic() < end, versions
            time.sleep(0.1)

    def roll_back(self, shell: str = "dash") -> None:
        """Rolls back all nodes in reverse order. Asserts that they stay in the cluster and that apply and verify
        pass.
        """
        for name in reversed(self.node):
            assert "pvecm delnode" in self.call(name, "rollback", shell=shell).expect(0).stdout
        for name in self.node:
            self.agree()
            self.apply(name, shell=shell).expect(0)
            self.call(name, "verify", shell=shell).expect(0)


def get_bail_reason(done: Run) -> str:
    """Returns the reason on the "Bail out!" line, or an empty string if there is none."""
    found = re.search(r"^Bail out! (.*)$", done.stdout, re.M)
    return found[1] if found else ""


def read_members(box: Sandbox) -> dict[str, bool]:
    """Returns {name: online} of the nodes that a member sees in /etc/pve/.members."""
    text = box.read("/etc/pve/.members")
    return {name: online == "1" for name, online in re.findall(r'"([^"]+)": \{ "id": \d+, "online": (\d)', text)}


def is_quorate(box: Sandbox) -> bool:
    return '"quorate": 1' in box.read("/etc/pve/.members")


def get_pve_ssh_options(box: Machine, name: str) -> list[str]:
    """Returns the ssh options that PVE uses for a node. Since pve-cluster 8.0.6, each host key has its own file."""
    file = f"/etc/pve/nodes/{name}/ssh_known_hosts"
    words = [f"HostKeyAlias={name}", f"UserKnownHostsFile={file}", "GlobalKnownHostsFile=none"]
    return [word for one in words for word in ("-o", one)] if box.exists(file) else []


def read_root_login_settings(box: Sandbox) -> tuple[str, str]:
    """Returns PermitRootLogin and PasswordAuthentication for root, as the running sshd reports them."""
    file = "tr '\\0' ' ' </proc/$(cat /run/sshd.pid)/cmdline | grep -o -e '-f [^ ]*'"
    text = box.run(f"sshd -T $({file}) -C user=root,host=localhost,addr=127.0.0.1").check().stdout
    found = dict(line.split(" ", 1) for line in text.splitlines() if " " in line)
    return found["permitrootlogin"].replace("without-password", "prohibit-password"), found["passwordauthentication"]


def list_leftover_files(box: Sandbox) -> list[str]:
    """Returns the temporary files of pvegen that remain on the node's disk."""
    return [path for path in box.changes() if re.search(r"\.pvegen$|\.(new|next)$", path)]
