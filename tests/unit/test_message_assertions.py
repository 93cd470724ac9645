"""The tests name messages in a way that a rewording cannot defeat."""

from __future__ import annotations

import re
from functools import cache

import pytest
from helpers.messages import has_command_message, has_failure, has_script_message
from helpers.workstation import ROOT

from pvegen.remote.planned_stop import power_message
from pvegen.shell.snippets import Messages

ABSENT_TEXT = re.compile(r""""([^"\n]*)"\s+not in\b|not any\(\s*f?"([^"\n]*)" in\b""")
# Plain words without the names, numbers and paths between them; or a whole text of one capitalized word.
PHRASE = re.compile(r"(?<!\S)[A-Za-z]+(?: [A-Za-z]+)+(?![\w/=@-])|^[A-Z][a-z]+$")
COMMENT = re.compile(r'^ *(#(?! CHAPTER)[^\n]*|"""\w.*?""")', re.MULTILINE | re.DOTALL)
# The output of other programs, and commands that a script assembles.
OTHER_PHRASES = {"Broken pipe", "Traceback", "never called", "qm start"}


def test_a_script_message_is_found_by_its_key_and_values() -> None:
    output = str(Messages().format_plain_message("join.no_login", member="pve10"))
    assert has_script_message(output, "join.no_login")
    assert has_script_message(output.replace(" ", "\n    "), "join.no_login", member="pve10")
    assert not has_script_message(output, "join.no_login", member="pve1")
    assert not has_script_message(output, "peers.clock")


def test_a_command_message_is_found_by_its_topic_and_key() -> None:
    output = power_message("node_stopped", node="pve2")
    assert has_command_message(output, "power", "node_stopped", node="pve2")
    assert not has_command_message(output, "power", "cluster_stopped")


def test_a_failure_is_found_by_the_key_of_its_id() -> None:
    tap = "    not ok 1 - any text\n    # id: peers.clock|names=pve2\n"
    assert has_failure(tap, "peers.clock")
    assert not has_failure(tap, "peers.api")


def test_unknown_keys_and_placeholders_are_errors() -> None:
    with pytest.raises(KeyError):
        has_script_message("", "join.unknown")
    with pytest.raises(KeyError):
        has_script_message("", "join.no_login", unknown="pve1")
    with pytest.raises(KeyError):
        has_command_message("", "power", "unknown")
    with pytest.raises(KeyError):
        has_failure("", "join.unknown")


@cache
def read_printable_text() -> str:
    """Returns the sources of pvegen and of the mocks, without their comments."""
    paths = [path for folder in ("pvegen", "snippets", "tests/mocks") for path in (ROOT / folder).rglob("*")]
    sources = [path.read_text("utf-8", "replace") for path in paths if path.is_file() and path.suffix != ".pyc"]
    return "\n".join(COMMENT.sub("", source) for source in sources)


def list_unprintable_phrases(test_source: str) -> list[str]:
    """Returns the phrases whose absence is asserted, although neither pvegen, a mock nor the test itself has them."""
    assertions = [line for line in test_source.splitlines() if " not " in line]
    phrases = []
    for found in ABSENT_TEXT.finditer("\n".join(assertions)):
        test_source = test_source.replace(found[0], "")
        phrases += PHRASE.findall(found[1] or found[2] or "")
    foreign_phrases = [phrase for phrase in phrases if phrase not in test_source]
    return [phrase for phrase in foreign_phrases if phrase not in read_printable_text()]


@pytest.mark.not_quick
@pytest.mark.parametrize("assertion", ["{} not in output", "not any({} in line for line in lines)"])
def test_an_outdated_wording_is_detected(assertion: str) -> None:
    source = "assert " + assertion.format('"pve1 has an outdated wording: 100"')
    assert list_unprintable_phrases(source) == ["has an outdated wording"]


@pytest.mark.not_quick
def test_no_test_asserts_the_absence_of_a_text_that_nothing_prints() -> None:
    """Such an assertion cannot fail. Name the message by its key instead, with helpers/messages.py."""
    outdated = []
    for path in sorted((ROOT / "tests").rglob("*.py")):
        phrases = set(list_unprintable_phrases(path.read_text("utf-8"))) - OTHER_PHRASES
        outdated += [f"{path.relative_to(ROOT)}: {phrase}" for phrase in phrases]
    assert not outdated, "\n".join(outdated)
