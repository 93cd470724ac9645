"""Gets a description of a node, runs its script on the node, and reports the violations."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass

from sandbox import Sandbox
from sandbox.patience import LONGEST
from scripts import support

from . import descriptions
from .compare import OWN_ADDRESSES, find_losses, find_main_interface, find_orphans, find_removed_addresses
from .node import Node
from .plan_check import PlanCheck
from .state import State, read_state
from .switches import DHCPSwitch, IsolatingSwitch
from .trial_result import TrialResult, summarize_output
from .words import NodeSpec, load_additions

PLACE = "/root/pve1.sh"
NOTHING_TO_DO = "Nothing to do|There is nothing for apply to change"
"""The second message appears if a password must be set manually."""
CONFIRM_SECONDS = 50 * LONGEST
"""A network change can take minutes in an emulated machine on a busy host."""
NOT_CONFIRMED = """
(sh {call} --only bridge --confirm manual; touch /run/has-ended) 2>&1 &
until [ -e /run/has-ended ] || [ -e /etc/pvegen-switch/missing ]; do sleep 0.1; done
[ -e /run/has-ended ] || {{ echo {tried}; systemctl stop pvegen-switch; }}
wait
"""
"""Ends a network change after its first test, as the timeout would."""
TRIED = "the new network was on trial"
GATEWAYS = ("10.0.0.1/24", "10.1.0.1/24", "fd00:5::1/64", "fe80::1/64")
KEPT = "Kept for the cluster"
"""The message of a rollback on a member, whose network the other nodes depend on."""
PVE_START_CHANGES = r"/etc/corosync/corosync\.conf|#PermitRootLogin"
"""ALT's example corosync.conf must be removed before pve-cluster starts. An old pve-cluster replaces the sshd line."""
KNOWN_HOSTS = "/etc/pve/priv/known_hosts"
"""This file records the host key of an address, but does not depend on that address."""
NEW_FILTER = "^- chain .* none -> there"
"""Firewall rules that the new files have created remain until the next boot."""
CLUSTER_FILES = "/etc/pve"
"""A rollback never changes these files."""


def run_trial(
    words: NodeSpec,
    build: Callable[[str], str] = descriptions.build_script,
    seconds: int = CONFIRM_SECONDS,
    *,
    with_plan: bool = False,
) -> TrialResult:
    """Boots and tests the node WORDS. build returns the script of a description, and seconds is the confirmation
    timeout.
    """
    node, result = Node(words), TrialResult(words)
    held = [] if node.whole else ["pve-cluster", "pveproxy"]
    with (
        (DHCPSwitch if "dhcp" in node.programs else IsolatingSwitch)(*GATEWAYS) as switch,
        Sandbox(node.system, "pve1", node.nics, switch=switch, files=node.files, held=held, real_network=True) as box,
    ):
        try:
            _Trial(node, box, build, result, ("--confirm-within", str(seconds)), with_plan).run()
        except descriptions.Refused as refused:
            result.end = f"refused on the workstation: {refused}"
    return result


@dataclass
class _Trial:
    node: Node
    box: Sandbox
    build: Callable[[str], str]
    result: TrialResult
    in_time: tuple[str, str]
    with_plan: bool

    def run(self) -> None:
        for path, text in self.node.pve.items():
            self.box.put(path, text)
        self.box.run(self.node.shell("edit"), timeout=120).check()
        booted = read_state(self.box)
        self.result.log.append(self.box.run("cat /etc/network/interfaces; ip -br address; ip route").stdout)
        if find_main_interface(booted) == "":
            self.result.end = "the generator's fault: no address after the boot"
            self.result.add("the generator makes nodes that run", "no address after the boot")
            return
        self.box.run(self.node.shell("running")).check()
        before = read_state(self.box)
        description, asked = self.get_description()
        changes = "|".join(
            [*(form.changes for form in self.node.words.forms if form.changes), PVE_START_CHANGES, asked]
        )
        self.result.log.append(description)
        self.box.put(PLACE, self.build(description), 0o755)
        plan = PlanCheck(self.box, self.result, self.call) if self.with_plan else None
        if not all(form.confirms for form in self.node.words.forms):
            self.apply_unconfirmed(before)
        disk = support.take_snapshot(self.box, skip=[support.LOG])
        status, text = self.call("apply", *self.in_time, *(plan.apply_options if plan else ()))
        if plan:
            plan.compare_with_apply(status, text, disk)
        if status == 78:
            self.check_refusal(before, text)
            for change in support.diff_snapshots(disk, support.take_snapshot(self.box, skip=[support.LOG])):
                self.result.add("a refusal changes nothing", str(change)[:200])
            return
        has_stopped = status not in (0, 2)  # 2: a manual task is left
        if has_stopped:
            self.result.end = f"stopped part way: {summarize_output(text)}"
            self.result.add("apply goes through or refuses", f"{status}: {summarize_output(text)}")
        else:
            self.result.end = "went through"
            remarks = "".join(re.findall(r"# also: .*", text))
            named = [re.escape(form.told) for form in self.node.words.forms if form.told and form.told in remarks]
            self.check_old_address_references(before, remarks)
            changes = "|".join([changes, *self.follow_advice(remarks)])
            self.check_applied(booted, before, "|".join([changes, *named]))
        self.check_rollback(booted if self.node.reboots and not has_stopped else before, changes)

    def apply_unconfirmed(self, before: State) -> None:
        """Brings up the new network without confirming it, so that it is reverted."""
        call = " ".join([PLACE, "apply", *self.in_time])
        output = self.box.run(NOT_CONFIRMED.format(call=call, tried=TRIED), timeout=500).stdout
        self.result.log.append(f"--- not confirmed\n{output}")
        if TRIED in output or "the old one is restored" in output:
            left = "|".join([*(form.changes for form in self.node.words.forms if form.changes), NEW_FILTER])
            self.compare(before, left, "a switch that is taken back restores: ", restored=True)

    def follow_advice(self, remarks: str) -> list[str]:
        """Follows the advice in the script's REMARKS, and returns regexes for the resulting changes."""
        asked = [form.heeded for form in self.node.words.forms if form.heeded and form.heeded.remark in remarks]
        for one in asked:
            self.box.run(self.node.fill(one.by)).check()
        return [one.changes for one in asked]

    def call(self, *words: str) -> tuple[int, str]:
        """Runs the script, and returns its exit status and output."""
        # A node that is described without nic may have no bridge step.
        step = "bridge" if "\nstep_bridge()" in self.box.read(PLACE) else "address"
        only = [] if self.node.whole else ["--only", step]
        done = self.box.run_file(PLACE, *words, *only, timeout=500)
        self.result.log.append(f"--- {words[0]}: {done.status}\n{done.stdout}{done.stderr}")
        return done.status, done.stdout + done.stderr

    def get_description(self) -> tuple[str, str]:
        """Returns the description, and a regex for the additional changes that it may make."""
        if not self.node.imported:
            return self.node.description, "$^"
        try:
            text = descriptions.import_description(self.box)
            self.box.put(PLACE, self.build(text), 0o755)
        except descriptions.Refused as refused:
            self.result.add("a node can be imported, and what is imported built", str(refused)[:300])
            raise
        self.check_nothing_to_do("an imported node has nothing to do")
        addition = load_additions()[self.node.words.way]
        return descriptions.merge_addition(text, addition.description), addition.changes

    def check_nothing_to_do(self, rule: str) -> None:
        status, text = self.call("check")
        if not re.search(NOTHING_TO_DO, text):
            self.result.add(rule, f"{status}: {summarize_output(text)}")

    def compare(self, was: State, changes: str, about: str = "", *, restored: bool = False) -> None:
        """Compares a state with the current one. Violations that are already known are not reported again."""
        known = {violation.found for violation in self.result.violations}
        for violation in find_losses(was, read_state(self.box), restored=restored):
            if not re.search(changes, violation.found) and violation.found not in known:
                self.result.add(about + violation.rule, violation.found)

    def check_refusal(self, before: State, text: str) -> None:
        self.result.end = f"refused: {summarize_output(text)}"
        self.compare(before, "$^", "a refusal changes nothing: ", restored=True)
        if not re.search(r"eth\d|br\d|pve\d|/etc/|\d+[.]\d+[.]\d+", self.result.end):
            self.result.add("a refusal names what is in the way", self.result.end)

    def check_old_address_references(self, before: State, remarks: str) -> None:
        """Checks that files with a removed address are reported. /etc/hosts is skipped if its later step has not
        run.
        """
        for address in find_removed_addresses(before, read_state(self.box)) & set(OWN_ADDRESSES):
            for path in self.box.run(f"grep -r -l -s -I -E '^[^#]*\\<{re.escape(address)}\\>' /etc").stdout.split():
                if path not in remarks and path != KNOWN_HOSTS and (self.node.whole or path != "/etc/hosts"):
                    self.result.add("a file that names an address which is gone is told", f"{path}: {address}")

    def check_orphans(self, was: State) -> None:
        for orphan in find_orphans(was, read_state(self.box)):
            self.result.add("nothing waits for an address that is gone", orphan)

    def check_applied(self, booted: State, before: State, changes: str) -> None:
        self.compare(before, changes)
        self.check_orphans(before)
        if self.box.run("ping -c 1 -W 2 10.0.0.1").status:
            self.result.add("the gateway is reached", "no answer after apply")
        route = self.box.run("ip route get 10.0.0.1").stdout
        if find_main_interface(before) != find_main_interface(read_state(self.box)) and not any(
            f"src {own} " in route for own in OWN_ADDRESSES
        ):
            self.result.add("where the address moves, the node speaks from it", route.splitlines()[0])
        if self.box.run("ip -4 -o address show | grep -v ' valid_lft forever' && ! pgrep dhc").status == 0:
            self.result.add("an address that ends has a client that renews it", "it is gone when the lease ends")
        self.check_nothing_to_do("a second apply has nothing to do")
        if self.node.reboots:
            self.box.reboot()
            self.compare(booted, changes, "after a reboot: ")
            self.check_orphans(booted)
            self.check_nothing_to_do("after a reboot there is nothing to do")

    def check_rollback(self, was: State, changes: str) -> None:
        status, text = self.call("rollback", *self.in_time)
        if status:
            self.result.add("rollback succeeds", f"{status}: {summarize_output(text)}")
        if KEPT in text:
            return
        self.compare(was, f"{CLUSTER_FILES}|{changes}", "rollback restores: ", restored=True)
