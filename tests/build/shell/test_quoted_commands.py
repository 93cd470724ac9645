"""Every command that a message quotes exists, and is still valid once it is converted for the workstation."""

from __future__ import annotations

import re
import tomllib
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

import click
import pytest
from helpers.workstation import ROOT

from pvegen.commands.explain import explain_topic
from pvegen.commands.workflow.request import Request, WorkflowAdvice
from pvegen.main import COMMANDS, load_command
from pvegen.remote.advice import Advice
from pvegen.shell.documented_functions import load_documented_functions
from pvegen.shell.steps import load_step_metadata

# A command ends at a quote or a bracket, or at a punctuation mark that is followed by a space.
_ARGUMENTS = r"(?P<words>(?:(?![.,;:] |[.,;:]$)[^`\"'()\n])*)"
# "pvegen" starts a command in backticks or after a colon. Elsewhere it may be the subject of a sentence.
_PVEGEN = re.compile(rf"(?P<lead>`|: |\b[Rr]un )?\bpvegen (?P<name>[a-z][a-z-]*)\b{_ARGUMENTS}", re.MULTILINE)
_SCRIPT = re.compile(rf"\bsh (?P<name>\S*\.sh|\{{again\}}|\{{script\}}) {_ARGUMENTS}", re.MULTILINE)
_STEP = re.compile(r"--(?:only|from) (?!and\b|or\b)([a-z][a-z-]*)")
# These words follow "pvegen" in a sentence, not in a command.
_PROSE = {"again", "already", "can", "cannot", "does", "has", "is", "needs"}
_OTHER_SCRIPTS = {
    "all_nodes.sh": ["snippets/all_nodes/arguments.sh"],
    "update.sh": ["snippets/update/main.sh"],
    "install_pve.sh": ["snippets/install/main.sh"],
    "dead_cluster.sh": ["snippets/dead_cluster.sh"],
    "qdevice_host.sh": ["snippets/qdevice_host.sh"],
    "change.sh": ["pvegen/runbook/change/shell/frame.sh", "pvegen/runbook/change/steps.py"],
}


def list_strings(value: Any) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    for item in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
        yield from list_strings(item)


def list_messages() -> Iterator[str]:
    """Yields the catalogues' messages, and the reports and runbooks in which their placeholders are filled in."""
    for pattern in (
        "pvegen/messages/en/*.toml",
        "snippets/**/*messages.toml",
        "pvegen/pve/*.toml",
        "pvegen/tables/*/*.toml",
    ):
        for path in sorted(ROOT.glob(pattern)):
            yield from list_strings(tomllib.loads(path.read_text("utf-8")))
    for path in [*sorted(ROOT.glob("tests/errors/*.txt")), *sorted(ROOT.glob("dist/*/RUNBOOK.md"))]:
        yield from (line for line in path.read_text("utf-8").split("\n") if not re.match(r" *\d+ \|", line))


def is_literal(word: str) -> bool:
    """Returns whether the word is no placeholder, such as {node} or TABLE."""
    return re.fullmatch(r"PVE\d+|[a-z][a-z0-9_.-]*", word) is not None


def list_options(words: list[str]) -> list[str]:
    return [found[0] for word in words if (found := re.match(r"--[a-z][a-z-]*", word))]


@cache
def list_node_script_words() -> set[str]:
    """Returns the commands and options of node scripts: the patterns of read_call, and those that chapters add."""
    parser = (ROOT / "snippets/engine/arguments.runtime.sh").read_text("utf-8").partition("call_typed=")[0]
    words = {word for patterns in re.findall(r"(?m)^ {12}(\S[^)]*)\)", parser) for word in patterns.split(" | ")}
    for path in ROOT.glob("snippets/**/*.sh"):
        for kind, name in re.findall(r"(?m)^(call|option)_(\w+)\(\)", path.read_text("utf-8")):
            words.add(("--" if kind == "option" else "") + name.replace("_", "-"))
    return words


def find_script_faults(script: str, words: list[str]) -> Iterator[str]:
    """Yields the command and the options that the script lacks."""
    used = [*filter(is_literal, words[:1]), *list_options(words)]
    sources = _OTHER_SCRIPTS.get(Path(script).name)
    if sources is None:
        yield from (word for word in used if word not in list_node_script_words())
        return
    code = "".join((ROOT / source).read_text("utf-8") for source in sources)
    yield from (word for word in used if not re.search(rf"(?m)(^ *|[|] |in |'  *){word}( [|]|\))", code))


def find_pvegen_faults(name: str, words: list[str]) -> Iterator[str]:
    """Yields the options, the action, the key or the function that the pvegen command lacks."""
    command = load_command(name)
    own, passed_on = (words[: words.index("--")], words[words.index("--") + 1 :]) if "--" in words else (words, [])
    known = {"--help", *(option for one in command.params for option in (*one.opts, *one.secondary_opts))}
    yield from (option for option in list_options(own) if option not in known)
    yield from (option for option in list_options(passed_on) if option not in list_node_script_words())
    if name == "runtime" and own[:1] == ["--function"] and is_literal(own[1]):
        yield from {own[1]} - load_documented_functions().keys()
    if name == "explain" and own and is_literal(own[0]) and explain_topic(own[0]) != 0:
        yield own[0]


def find_faults(message: str) -> Iterator[str]:
    """Yields each word of the message's commands that does not exist."""
    for found in _PVEGEN.finditer(message):
        name, words = found["name"], found["words"].split()
        if name in COMMANDS:
            yield from find_pvegen_faults(name, words)
            actions = load_command("run").params[0].type.choices
            if name == "run" and found["lead"] and words and is_literal(words[0]) and words[0] not in actions:
                yield words[0]
        elif found["lead"] and name not in _PROSE:
            yield name
    for found in _SCRIPT.finditer(message):
        yield from find_script_faults(found["name"], found["words"].split())
    yield from (step for step in _STEP.findall(message) if step not in load_step_metadata())


@pytest.mark.slow
def test_every_quoted_command_exists() -> None:
    messages = list(list_messages())
    assert sum(len(_PVEGEN.findall(one)) + len(_SCRIPT.findall(one)) for one in messages) > 300
    assert {message: faults for message in messages if (faults := list(find_faults(message)))} == {}


@pytest.mark.parametrize(
    ("message", "fault"),
    [
        ("Run `pvegen deploy`.", "deploy"),
        ("Then: pvegen run install", "install"),
        ("`pvegen build --force` helps.", "--force"),
        ("`pvegen run apply -- --skip time`", "--skip"),
        ("`pvegen explain ip_forward` shows an example.", "ip_forward"),
        ("`pvegen runtime --function want_nothing`", "want_nothing"),
        ("Run: sh {again} repair", "repair"),
        ("Run: sh pve1.sh apply --force; then verify.", "--force"),
        ("Run: sh {again} apply --only network", "network"),
        ("Run: sh update.sh rollback", "rollback"),
    ],
)
def test_a_word_that_does_not_exist_is_found(message: str, fault: str) -> None:
    assert list(find_faults(message)) == [fault]


_LOGIN = {"pve1": "root@mgmt1"}
CONVERTERS = {
    "run": Advice(_LOGIN, ["--built", "dist/b", "--host", "pve1=mgmt1"], "plans/b"),
    "apply": WorkflowAdvice(_LOGIN, request=Request("site.toml", hosts=["pve1=mgmt1"], medium="/mnt/medium")),
}
_PLACEHOLDERS = {"again": "/root/pve1.sh", "call": "apply", "options": "", "part": "", "argument": "", "all": "all"}
_PLACEHOLDERS |= dict.fromkeys(("node", "member", "maker"), "pve1")
_CONSOLE_MESSAGES = (
    # A script's help, and its answers to options that were typed on the node.
    *("usage.", "call.", "api.fd_", "api.two_fingerprints", "api.option"),
    # pvegen always passes the password, and a pipe for a token.
    *("api.no_terminal_do", "secret.no_terminal_do", "secret.file_do"),
)


def list_workstation_messages() -> Iterator[str]:
    """Yields the messages that a command can print on the workstation, with samples for their placeholders."""
    for pattern in ("pvegen/messages/en/*.toml", "pvegen/tables/*/messages.toml", "snippets/**/*messages.toml"):
        for path in sorted(ROOT.glob(pattern)):
            if path.name.startswith("errors-"):  # these are about a description, and are not converted
                continue
            messages = tomllib.loads(path.read_text("utf-8"))
            shown = [text for key, text in messages.items() if not key.startswith(_CONSOLE_MESSAGES)]
            for text in list_strings(shown):
                yield re.sub(r"\{(\w+)\}", lambda found: _PLACEHOLDERS.get(found[1], "X"), text)


def cut_off_prose(command: click.Command, words: list[str]) -> list[str]:
    """Returns the words before the first plain one that is neither an option's value nor the first argument of run."""
    with_value = {name for one in command.params if not getattr(one, "is_flag", True) for name in one.opts}
    with_value |= {"run", "--only"}
    for number, word in enumerate(words):
        previous = words[number - 1] if number else command.name
        if re.fullmatch("[a-z]+", word) and previous not in with_value:
            return words[:number]
    return words


def find_usage_errors(text: str) -> Iterator[str]:
    """Yields what the real command line rejects in the text's pvegen commands, and their hidden options."""
    for found in _PVEGEN.finditer(text):
        if found["name"] not in COMMANDS:
            continue
        command = load_command(found["name"])
        words = cut_off_prose(command, found["words"].split())
        if not words:  # a sentence may name a command without its arguments
            continue
        try:
            command.make_context(found["name"], list(words))
        except click.UsageError as error:
            yield error.format_message()
        yield from (one.opts[0] for one in command.params if getattr(one, "hidden", False) and one.opts[0] in words)


def find_stray_script_options(text: str) -> list[str]:
    """Returns the options outside of any command that only a node script takes."""
    parameters = [*load_command("apply").params, *load_command("secret").params]
    workstation_options = {"--help", *(name for one in parameters for name in one.opts)}
    commands = re.compile(rf"(?:\bsh \S*\.sh|\bpvegen [a-z-]+|\bpvecm|\bproxmox-[a-z-]+) {_ARGUMENTS}", re.MULTILINE)
    outside = re.findall(r"(?<![\w-])--[a-z][a-z-]*", commands.sub("", text))
    return [option for option in outside if option in list_node_script_words() - workstation_options]


@pytest.mark.not_quick
@pytest.mark.parametrize("converter", CONVERTERS)
def test_every_hint_works_on_the_workstation(converter: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("sys.stdout.isatty", lambda: True)  # for --show-hidden
    convert = CONVERTERS[converter].convert
    texts = [convert(message) for message in list_workstation_messages()]
    assert sum("--host pve1=mgmt1" in text for text in texts) > 50
    faults = {text: [*find_usage_errors(text), *find_stray_script_options(text)] for text in texts}
    assert not "\n".join(f"{found}: {text}" for text, found in faults.items() if found)


@pytest.mark.parametrize(
    ("text", "fault"),
    [
        ("Run: pvegen apply --confirm-within 300", "No such option"),
        ("Run: pvegen apply a.toml --host pve1=x a.toml", "extra argument"),
        ("Run: pvegen apply --node", "requires an argument"),
        ("Run: pvegen pull --no-lint", "--no-lint"),
        ("To allow more time: --confirm-within SECONDS. Or: sh pve1.sh apply --confirm manual", "--confirm-within"),
    ],
)
def test_a_hint_that_does_not_work_is_found(text: str, fault: str) -> None:
    [found] = [*find_usage_errors(text), *find_stray_script_options(text)]
    assert fault in found
