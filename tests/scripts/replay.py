"""Replays a recording to `pvegen apply`, `apply --ask` or all_nodes.sh. No node script runs, and nothing connects."""

from __future__ import annotations

import contextlib
import io
import tarfile
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

import pytest
from helpers import workstation
from helpers.all_nodes_support import render_functions
from helpers.recordings import NODES, SECRET, RecordedRun, load_recording
from helpers.scripted_ssh_support import NO_ROUTE, Call, ScriptedSsh, fail, succeed, type_answers
from helpers.scripted_workflow_support import Site
from sandbox.machine import Machine

from pvegen.commands import secret_input
from pvegen.commands.workflow.application import Application, Approval
from pvegen.messages import errors
from pvegen.remote.ssh import CommandResult

FOLDER = "/root/replay"
"""The working directory in the sandbox, which also gets the report."""


class Situation(NamedTuple):
    """A recording, and the circumstances of its replay."""

    recording: str
    answer: str = "yes"
    answer_at_pause: str = "yes"
    skips_secret: bool = False
    interrupted_node: str = ""
    absent_node: str = ""


class Replay(NamedTuple):
    """The result of one way. `events` has "NODE apply", "NODE secret" and "pause", in their order."""

    status: int
    output: str
    events: list[str]


class _ReplayedSsh(ScriptedSsh):
    def __init__(self, name: str, situation: Situation, events: list[str]) -> None:
        super().__init__(name)
        self._situation, self._events = situation, events
        self._runs = [run for run in load_recording(situation.recording) if run.node == name]
        self._run = RecordedRun(name, "", 0)
        if name == situation.absent_node:
            self.answer("greet", fail(NO_ROUTE))

    def _run_script(self, call: Call) -> CommandResult:
        action = "secret" if "secret" in call.arguments else call.arguments[1]
        if action == "apply":
            assert "--plan" in call.arguments and self._run.plan.encode() in self.list_uploads().values()
            if self.name == self._situation.interrupted_node:
                raise KeyboardInterrupt
        if action in ("apply", "secret"):
            self._events.append(f"{self.name} {action}")
        # A check repeats the result of the plan.
        if action != "check":
            self._run = self._runs.pop(0)
            assert self._run.action == action
        return CommandResult(self._run.status, f"pvegen-lines\n{self._run.output}", "")

    def _read_result_file(self, call: Call) -> CommandResult:
        files = {f"{self.name}.plan": self._run.plan, f"{self.name}.receipt": self._run.receipt}
        return succeed(files.get(call.variables["file"].rpartition("/")[2], ""))


def replay_on_workstation(situation: Situation, folder: Path) -> Replay:
    events: list[str] = []
    output = io.StringIO()
    with pytest.MonkeyPatch.context() as patch, contextlib.redirect_stdout(output):
        site = Site(folder, patch, count=len(NODES))
        site.cluster.nodes[:] = [
            replace(node, ssh=_ReplayedSsh(node.name, situation, events), script=f"secret_names={SECRET}\n".encode())
            for node in site.cluster.nodes
        ]
        type_answers(patch, situation.answer)
        patch.setattr(output, "isatty", lambda: True)
        patch.setenv("TERM", "dumb")
        patch.setattr(secret_input, "_ask_for_values", lambda _: None if situation.skips_secret else [])
        try:
            text, status = Application(site.deploy(), Approval()).run()
        except errors.UserError as error:
            text, status = str(error), errors.EXIT_FAILURE
    return Replay(status, output.getvalue() + text, events)


# The folder NODE.runs has a numbered folder for each remaining run, and NODE.last has the latest one.
_CONSOLE = """
has_terminal() { true; }
get_screen_size() { echo 200; }
prompt_secret() { secret_form=line secret_value=value; [ "$skips_secret" = False ]; }
read_typed_answer() {
    echo "$1"
    typed_answer=$answer
    case $1 in Continue*) typed_answer=$answer_at_pause && echo pause >>events ;; esac
}
replay() {
    if [ "$2" = apply ]; then
        cmp "$4" "$1.last/plan" >>events 2>&1
        if [ "$1" = "$interrupted_node" ]; then kill -s INT "$$" && return 130; fi
    fi
    case $2 in apply | secret) echo "$1 $2" >>events ;; esac
    if [ "$2" != check ]; then
        rm -rf "$1.last"
        for next_run in "$1.runs"/*; do break; done
        mv "${next_run%-*}-$2" "$1.last" 2>>events
    fi
    if [ "$2" = plan ] && [ -s "$1.last/plan" ]; then cp "$1.last/plan" "$3"; fi
    return "$(cat "$1.last/status")"
}
"""
_ASK = """
copy=$0 again=$node.sh cluster=mypve step_names=''
need_this_host() { true; }
make_ask_folder() { ask_folder=$(mktemp -d ./ask.XXXXXX); }
run_own_command() {
    replay "$node" "$@"
    replayed_status=$?
    cp "$node.last/receipt" receipt
    return "$replayed_status"
}
read_call apply --ask --receipt receipt
apply_interactively apply --ask
"""
_ALL_NODES = """
here=pve2 run_folder=.
need_intact_scripts() { true; }
read_members() { echo cluster mypve; }
list_member_nodes() { printf '%s\\n' pve1 pve2; }
print_login() { echo console; }
on_node() { true; }
log_in() { true; }
prepare_node() { [ "$1" != "$absent_node" ]; }
install_script() { true; }
put_file() { cp "$3" "$1.${2##*/}"; }
fetch_file() { cp "$1.last/$3" "$results/$1.$3"; }
send_secret() { cat >/dev/null; run_script "$1" secret >&2; }
run_script() {
    if [ "$2" = apply ]; then replay "$1" apply "$3" "$1.${4##*/}"; else replay "$@"; fi
    echo "$?" >"$results/$1.status"
    cat "$1.last/output"
}
"""


def replay_with_ask(situation: Situation, box: Machine) -> Replay:
    """Visits the console of each node that is on, until a run ends before verify."""
    _upload_recording(box, situation.recording)
    runtime = workstation.get_renderer().get_runtime("etcnet").text
    visits = []
    for node in NODES:
        if node == situation.absent_node:
            continue
        visits.append(_run_shell(box, f"{node}.sh", situation, runtime, f"node={node} secret_names={SECRET}{_ASK}"))
        if "\ncall verify\n" not in box.read(f"{FOLDER}/receipt"):
            break
    return Replay(max(one.status for one in visits), "".join(one.output for one in visits), visits[-1].events)


def replay_with_all_nodes(situation: Situation, box: Machine, commands: str = "main apply") -> Replay:
    _upload_recording(box, situation.recording)
    return _run_shell(box, "all_nodes.sh", situation, render_functions("mypve"), _ALL_NODES + commands)


def _upload_recording(box: Machine, name: str) -> None:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        for number, run in enumerate(load_recording(name)):
            for field in ("status", "output", "receipt", "plan"):
                content = str(getattr(run, field)).encode()
                member = tarfile.TarInfo(f"{run.node}.runs/{number:02}-{run.action}/{field}")
                member.size = len(content)
                archive.addfile(member, io.BytesIO(content))
    box.run(f"rm -rf {FOLDER} && mkdir {FOLDER} && cd {FOLDER} && : >events && tar -x", stdin=packed.getvalue()).check()


def _run_shell(box: Machine, name: str, situation: Situation, functions: str, commands: str) -> Replay:
    variables = " ".join(f"{field}={value}" for field, value in situation._asdict().items())
    box.put(f"{FOLDER}/{name}", f"{functions}\n{variables}{_CONSOLE}{commands}\n")
    done = box.run(f"sh {name} 2>&1", cwd=FOLDER)
    return Replay(done.status, done.stdout, box.read(f"{FOLDER}/events").splitlines())
