"""Sets a site up as its manual says, and does nothing about a problem unless the output advises it."""

from __future__ import annotations

import re
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from sandbox import Result

from . import access, alarms, mirror, obstacles, rules
from .obstacles import Obstacle
from .rules import Run, Violation
from .site import Site, open_site
from .spec import SiteSpec
from .state import list_final_faults, read_states, watch_quorum

MAXIMUM_ATTEMPTS = 10


@dataclass
class SiteResult:
    """The outcome of a set-up. `followed` names the obstacles whose advice was followed, and `log` has all output."""

    spec: SiteSpec
    violations: list[Violation] = field(default_factory=list)
    followed: list[str] = field(default_factory=list)
    log: list[str] = field(default_factory=list)


class DeadEnd(Exception):
    """The output leaves the administrator with nothing else to try."""


def set_up_site(spec: SiteSpec) -> SiteResult:
    """Creates the site, sets it up, and judges each run."""
    with open_site(spec) as site:
        return Administrator(site).set_up()


class Administrator:
    """Works on the workstation, or visits the consoles in the order of the description."""

    def __init__(self, site: Site) -> None:
        self._site = site
        self._result = SiteResult(site.spec)
        self._obstacles = obstacles.list_obstacles(site.spec)
        self._console = ""

    def set_up(self) -> SiteResult:
        dead_end = ""
        earlier_faults = self._list_update_faults()
        try:
            if self._site.spec.has("access.ssh"):
                access.prepare_workstation(self._site)
                self._repeat_until_done("pvegen apply", list(self._site.nodes))
            else:
                self._visit_consoles()
        except DeadEnd as reason:
            dead_end = str(reason)
        unnamed = [obstacle.name for obstacle in self._obstacles if not obstacle.is_recurring]
        states = read_states(self._site)
        for name, faults in list_final_faults(self._site).items():
            states[name] = replace(states[name], missing=[*states[name].missing, *faults])
        self._result.violations += rules.judge_end(states, unnamed, dead_end)
        self._result.violations += rules.judge_sources(earlier_faults, self._list_update_faults())
        return self._result

    def _list_update_faults(self) -> dict[str, set[str]]:
        """Returns {node: the faults of its own `apt-get update`}, if the description has repositories."""
        site = self._site
        if site.spec.has("packages.none"):
            return {}
        return {name: mirror.list_update_faults(node, site.spec) for name, node in site.running.items()}

    def _visit_consoles(self) -> None:
        first = self._site.first
        for name in self._site.nodes:
            if name in self._site.off:
                raise DeadEnd(f"nothing advises starting {name}")
            command = f"sh {name}.sh apply --ask"
            if self._site.spec.has("join.api") and name != first:
                output = self._type(first, f"sh {first}.sh fingerprint").stdout
                command += " --fingerprint " + re.findall(r"[0-9A-F:]{95}", output)[0]
            self._console = name
            self._repeat_until_done(command, [name])
        # The earlier nodes have not yet tested their connections to the later ones, and lack a later time server.
        action = "apply --ask" if "time.none" in self._result.followed else "verify"
        for name in list(self._site.nodes)[:-1]:
            self._console = name
            self._repeat_until_done(f"sh {name}.sh {action}", [name])

    def _repeat_until_done(self, command: str, nodes: Sequence[str]) -> None:
        """Repeats the command until it succeeds and warns of no obstacle."""
        for _ in range(MAXIMUM_ATTEMPTS):
            run = self._run(command, nodes)
            if run.status == 0 and not run.causes:
                return
            has_acted = False
            for obstacle in obstacles.find_named_obstacles(run.output, self._obstacles):
                has_acted |= self._remove(obstacle, run.output)
            if not has_acted:
                raise DeadEnd(f"no advice helps with: {', '.join(run.causes) or 'the failure'}")
        raise DeadEnd("the advice goes in circles")

    def _run(self, command: str, nodes: Sequence[str]) -> Run:
        before = read_states(self._site)
        with watch_quorum(self._site) as seconds_without_quorum:
            done = self._type(self._console, command)
        output = done.stdout + done.stderr
        causes = [obstacle.name for obstacle in obstacles.find_named_obstacles(output, self._obstacles)]
        run = Run(
            done.status,
            [name for name in nodes if name in before],
            before,
            read_states(self._site),
            output=output,
            causes=causes,
            false_alarms=alarms.find_false_alarms(output, self._site.spec, self._obstacles),
            is_cause_late=any(map(self._appears_on_new_network, causes)),
            seconds_without_quorum=seconds_without_quorum,
        )
        self._result.violations += [*rules.judge_job(run), *rules.judge_members(run)]
        return run

    def _appears_on_new_network(self, cause: str) -> bool:
        has_moved = self._site.spec.has("network.moved") and self._console == self._site.last
        is_local = cause in ("names.installer", "clock.reset", "dpkg.interrupted")
        is_local |= cause.startswith(("sshd.", "resolver."))
        is_on_new_link = (
            cause in ("filter.udp", "cable.filtered", "cable.unplugged") and self._site.spec["link"] != "none"
        )
        return cause == "mtu.jumbo-dropped" or is_on_new_link or (has_moved and not is_local)

    def _type(self, console: str, command: str) -> Result:
        """Types a command at a node's console, or without one on the workstation."""
        if console:
            done = access.run_at_console(self._site, console, command)
        else:
            done = access.run_on_workstation(self._site, command)
        self._result.log.append(f"{console or 'workstation'}# {command}\n{done.stdout}{done.stderr}[{done.status}]")
        return done

    def _remove(self, obstacle: Obstacle, output: str) -> bool:
        """Follows the output's advice for the obstacle, and returns whether there is any."""
        instructions = obstacles.find_advice(output, obstacle)
        if not instructions or obstacle not in self._obstacles:
            return False
        self._result.followed.append(obstacle.name)
        for instruction in instructions:
            self._follow(obstacle, instruction)
        if not obstacle.is_recurring:
            self._obstacles.remove(obstacle)
        return True

    def _follow(self, obstacle: Obstacle, instruction: Mapping[str, str]) -> None:
        if "step" in instruction:
            command = instruction["step"]
            self._repeat_until_done(command, [] if "--only" in command else re.findall(r"--node (\S+)", command))
        elif "command" in instruction:
            site = self._site
            places = {"first": [site.first], "last": [site.last], "edited": [site.edited], "all": list(site.running)}
            for name in places[obstacle.place]:
                self._edit_file(name, instruction)
                self._type_advice(name, instruction["command"])
            for name in site.members if instruction.get("on_members") else ():
                self._type_advice(name, instruction["on_members"])
                site.wait_for_quorum()
        elif "files" in instruction:
            self._rename_last_node(**instruction)
        else:
            self._result.log.append(f"The administrator repairs {obstacle.name}.")
            self._site.repair(obstacle.name)

    def _edit_file(self, name: str, instruction: Mapping[str, str]) -> None:
        if "line" in instruction:
            self._type_advice(name, f"sed -i {instruction['line']}d {instruction['path']}")
        elif "lines" in instruction:
            self._type_advice(name, f"cat >>{instruction['path']} <<'END'\n{instruction['lines']}\nEND")

    def _type_advice(self, name: str, command: str) -> None:
        now = self._site.nodes[name].run(f"date -u -d @{time.time():.0f} '+%F %T'").stdout.strip()
        # The worst moment to type a time without seconds is the end of a minute.
        command = command.replace("YYYY-MM-DD hh:mm:ss", now).replace("YYYY-MM-DD hh:mm", f"{now} 59 seconds ago")
        done = self._type(name, command)
        # timedatectl cannot pause a time service that it does not know, but sets the clock all the same.
        if done.status != 0 and "NTP not supported" not in done.stdout:
            raise DeadEnd(f"the advised command fails: {command}")

    def _rename_last_node(self, old: str, new: str, files: str) -> None:
        self._type_advice(self._site.last, rf"sed -i 's/\b{old}\b/{new}/g' {files.replace(' and ', ' ')}")
        node = self._site.nodes[self._site.last]
        hostname = node.read("/etc/hostname").strip()
        self._site.power_off(self._site.last)
        node.hostname = hostname
        self._site.boot(self._site.last)
