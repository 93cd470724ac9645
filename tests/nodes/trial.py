"""Has a node described, runs its script there, and says what does not hold."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass

from sandbox import Sandbox
from sandbox.patience import LONGEST
from scripts import support

from . import described
from .cables import Apart, Leasing
from .compare import OWN_ADDRESSES, given_up, home, lost, orphans
from .node import Node
from .planned import PlanCheck
from .state import State, state
from .told import Told, said
from .words import Words, additions

PLACE = "/root/pve1.sh"
NOTHING_TO_DO = "Nothing to do|There is nothing for apply to change"
"""The latter where a password is left to people."""
TO_SWITCH = 50 * LONGEST
"""An emulated machine on a busy host takes minutes to switch."""
NOT_CONFIRMED = """
(sh {call} --only bridge --confirm manual; touch /run/has-ended) 2>&1 &
until [ -e /run/has-ended ] || [ -e /etc/pvegen-switch/missing ]; do sleep 0.1; done
[ -e /run/has-ended ] || {{ echo {tried}; systemctl stop pvegen-switch; }}
wait
"""
"""Ends a switch after its first test, as when its time is over."""
TRIED = "the new network was on trial"
GATEWAYS = ("10.0.0.1/24", "10.1.0.1/24", "fd00:5::1/64", "fe80::1/64")
KEPT = "Kept for the cluster"
"""What a rollback says on a member, whose network the others need as it is."""
BY_ITS_START = r"/etc/corosync/corosync\.conf|#PermitRootLogin"
"""ALT's package has an example there, which has to go before pve-cluster starts; an old one puts a line of its own in the other's place."""
OF_KEYS = "/etc/pve/priv/known_hosts"
"""Says whose key was at an address; nothing there needs that address."""
NEW_FILTER = "^- chain .* none -> there"
"""Rules of the firewall that the new files have made stay until the next boot."""
OF_THE_CLUSTER = "/etc/pve"
"""What no way back touches."""


def trial(
    words: Words, build: Callable[[str], str] = described.script, seconds: int = TO_SWITCH, *, with_plan: bool = False
) -> Told:
    """Boots the node WORDS and tries it; build: gives the script of a description; seconds: what a switch has."""
    node, told = Node(words), Told(words)
    held = [] if node.whole else ["pve-cluster", "pveproxy"]
    with (
        (Leasing if "dhcp" in node.programs else Apart)(*GATEWAYS) as switch,
        Sandbox(node.system, "pve1", node.nics, switch=switch, files=node.files, held=held, real_network=True) as box,
    ):
        try:
            _Trial(node, box, build, told, ("--confirm-within", str(seconds)), with_plan).run()
        except described.Refused as refused:
            told.end = f"refused on the desk: {refused}"
    return told


@dataclass
class _Trial:
    node: Node
    box: Sandbox
    build: Callable[[str], str]
    told: Told
    in_time: tuple[str, str]
    with_plan: bool

    def run(self) -> None:
        for path, text in self.node.pve.items():
            self.box.put(path, text)
        self.box.run(self.node.shell("edit"), timeout=120).check()
        booted = state(self.box)
        self.told.log.append(self.box.run("cat /etc/network/interfaces; ip -br address; ip route").stdout)
        if home(booted) == "":
            self.told.end = "the generator's fault: no address after the boot"
            self.told.add("the generator makes nodes that run", "no address after the boot")
            return
        self.box.run(self.node.shell("running")).check()
        before = state(self.box)
        description, asked = self.described()
        changes = "|".join([*(form.changes for form in self.node.words.forms if form.changes), BY_ITS_START, asked])
        self.told.log.append(description)
        self.box.put(PLACE, self.build(description), 0o755)
        plan = PlanCheck(self.box, self.told, self.call) if self.with_plan else None
        if not all(form.confirms for form in self.node.words.forms):
            self.try_in_vain(before)
        disk = support.picture(self.box, skip=[support.LOG])
        status, text = self.call("apply", *self.in_time, *(plan.apply_options if plan else ()))
        if plan:
            plan.compare_with_apply(status, text, disk)
        if status == 78:
            self.refused(before, text)
            for change in support.untouched(disk, support.picture(self.box, skip=[support.LOG])):
                self.told.add("a refusal changes nothing", str(change)[:200])
            return
        if status:
            self.told.end = f"stopped part way: {said(text)}"
            self.told.add("apply goes through or refuses", f"{status}: {said(text)}")
        else:
            self.told.end = "went through"
            remarks = "".join(re.findall(r"# also: .*", text))
            named = [re.escape(form.told) for form in self.node.words.forms if form.told and form.told in remarks]
            self.nothing_names_the_old_address(before, remarks)
            changes = "|".join([changes, *self.heed(remarks)])
            self.applied(booted, before, "|".join([changes, *named]))
        self.taken_back(booted if self.node.reboots and not status else before, changes)

    def try_in_vain(self, before: State) -> None:
        """Has the new network come up, and taken back, for nobody confirms it."""
        call = " ".join([PLACE, "apply", *self.in_time])
        said_there = self.box.run(NOT_CONFIRMED.format(call=call, tried=TRIED), timeout=500).stdout
        self.told.log.append(f"--- not confirmed\n{said_there}")
        if TRIED in said_there or "the old one is restored" in said_there:
            left = "|".join([*(form.changes for form in self.node.words.forms if form.changes), NEW_FILTER])
            self.compare(before, left, "a switch that is taken back restores: ", restored=True)

    def heed(self, remarks: str) -> list[str]:
        """Does what the script's REMARKS ask for; gives expressions for what that has changed."""
        asked = [form.heeded for form in self.node.words.forms if form.heeded and form.heeded.remark in remarks]
        for one in asked:
            self.box.run(self.node.fill(one.by)).check()
        return [one.changes for one in asked]

    def call(self, *words: str) -> tuple[int, str]:
        """Runs the script; gives its exit status and what it says."""
        # A node that is described without nic may have no bridge step.
        step = "bridge" if "\nstep_bridge()" in self.box.read(PLACE) else "address"
        only = [] if self.node.whole else ["--only", step]
        done = self.box.run_file(PLACE, *words, *only, timeout=500)
        self.told.log.append(f"--- {words[0]}: {done.status}\n{done.stdout}{done.stderr}")
        return done.status, done.stdout + done.stderr

    def described(self) -> tuple[str, str]:
        """The description, and an expression for what it may change beside what it has to."""
        if not self.node.imported:
            return self.node.description, "$^"
        try:
            text = described.imported(self.box)
            self.box.put(PLACE, self.build(text), 0o755)
        except described.Refused as refused:
            self.told.add("a node can be imported, and what is imported built", str(refused)[:300])
            raise
        self.nothing_to_do("an imported node has nothing to do")
        addition = additions()[self.node.words.way]
        return described.merged(text, addition.description), addition.changes

    def nothing_to_do(self, rule: str) -> None:
        status, text = self.call("check")
        if not re.search(NOTHING_TO_DO, text):
            self.told.add(rule, f"{status}: {said(text)}")

    def compare(self, was: State, changes: str, about: str = "", *, restored: bool = False) -> None:
        """Compares a state with that of now; what was noticed before is not said again."""
        known = {violation.found for violation in self.told.violations}
        for violation in lost(was, state(self.box), restored=restored):
            if not re.search(changes, violation.found) and violation.found not in known:
                self.told.add(about + violation.rule, violation.found)

    def refused(self, before: State, text: str) -> None:
        self.told.end = f"refused: {said(text)}"
        self.compare(before, "$^", "a refusal changes nothing: ", restored=True)
        if not re.search(r"eth\d|br\d|pve\d|/etc/|\d+[.]\d+[.]\d+", self.told.end):
            self.told.add("a refusal names what is in the way", self.told.end)

    def nothing_names_the_old_address(self, before: State, remarks: str) -> None:
        """The node's own name gets the new one by a later step: where that has not run, /etc/hosts is passed over."""
        for address in given_up(before, state(self.box)) & set(OWN_ADDRESSES):
            for path in self.box.run(f"grep -r -l -s -I -E '^[^#]*\\<{re.escape(address)}\\>' /etc").stdout.split():
                if path not in remarks and path != OF_KEYS and (self.node.whole or path != "/etc/hosts"):
                    self.told.add("a file that names an address which is gone is told", f"{path}: {address}")

    def nothing_waits_in_vain(self, was: State) -> None:
        for orphan in orphans(was, state(self.box)):
            self.told.add("nothing waits for an address that is gone", orphan)

    def applied(self, booted: State, before: State, changes: str) -> None:
        self.compare(before, changes)
        self.nothing_waits_in_vain(before)
        if self.box.run("ping -c 1 -W 2 10.0.0.1").status:
            self.told.add("the gateway is reached", "no answer after apply")
        way_out = self.box.run("ip route get 10.0.0.1").stdout
        if home(before) != home(state(self.box)) and not any(f"src {own} " in way_out for own in OWN_ADDRESSES):
            self.told.add("where the address moves, the node speaks from it", way_out.splitlines()[0])
        if self.box.run("ip -4 -o address show | grep -v ' valid_lft forever' && ! pgrep dhc").status == 0:
            self.told.add("an address that ends has a client that renews it", "it is gone when the lease ends")
        self.nothing_to_do("a second apply has nothing to do")
        if self.node.reboots:
            self.box.reboot()
            self.compare(booted, changes, "after a reboot: ")
            self.nothing_waits_in_vain(booted)
            self.nothing_to_do("after a reboot there is nothing to do")

    def taken_back(self, was: State, changes: str) -> None:
        status, text = self.call("rollback", *self.in_time)
        if status:
            self.told.add("rollback succeeds", f"{status}: {said(text)}")
        if KEPT in text:
            return
        self.compare(was, f"{OF_THE_CLUSTER}|{changes}", "rollback restores: ", restored=True)
