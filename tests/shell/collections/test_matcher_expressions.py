"""Notification matchers whose conditions the web interface of Proxmox VE 9.3 has saved as an expression."""

from __future__ import annotations

import json
import random
import shlex
from pathlib import Path
from typing import Any

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import run_library, write_files
from helpers.runtime_support import read_chapters, run_runtime

SEVERITY = {"match": {"type": "severity", "severities": ["warning", "error"]}}
RULES: dict[str, Any] = {
    "match-severity warning,error": SEVERITY,
    "match-calendar mon..fri 8-17": {"match": {"type": "calendar", "schedule": "mon..fri 8-17"}},
    "match-field exact:type=a,b": {"match": {"type": "field", "field": "type", "values": ["a", "b"]}},
    'match-field regex:hostname=^"p  \\d': {"match": {"type": "field", "field": "hostname", "regex": '^"p  \\d'}},
}


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_a_flat_expression_becomes_its_options_and_any_other_stays(awk: str, tmp_path: Path) -> None:
    chance = random.Random(1)
    saved = expected = f"matcher: nested\n\texpression {json.dumps({'all-of': [SEVERITY, {'not': SEVERITY}]})}\n"
    for number in range(8):
        options = chance.choices(list(RULES), k=chance.randint(1, 12))
        group = chance.choice(["all-of", "any-of"])
        expression: dict[str, Any] = {group: [RULES[option] for option in options]}
        if group == "any-of":
            options.append("mode any")
        if chance.random() < 0.5:
            expression = {"not": expression}
            options.append("invert-match true")
        saved += f"\nmatcher: m{number}\n\texpression {json.dumps(expression)}\n"
        expected += f"\nmatcher: m{number}\n" + "".join(f"\t{option}\n" for option in options)
    pve = write_files(tmp_path, {"notifications.cfg": saved})
    assert run_library("print_notifications_config", pve=pve, awk=awk) == expected.splitlines()


@pytest.mark.parametrize(
    ("expression", "words", "verdict"),
    [
        ({"all-of": [SEVERITY]}, "match-severity=error,warning", ["same"]),
        ({"not": SEVERITY}, "match-severity=warning,error mode=any invert-match=1", ["same"]),
        ({"constant": True}, "mode=all invert-match=0", ["same"]),
        ({"constant": True}, "match-severity=error", ["failed"]),
        ({"all-of": [SEVERITY]}, "match-severity=error", ["failed"]),
        ({"any-of": [SEVERITY, SEVERITY]}, "mode=all", ["failed"]),
        ({"one-of": [SEVERITY]}, "match-severity=warning,error", ["failed"]),
        ({"one-of": [SEVERITY]}, "", []),
    ],
)
def test_conditions_are_compared_with_an_expression_and_never_set(
    expression: Any, words: str, verdict: list[str]
) -> None:
    commands = f"""{read_chapters("matchers")}
        value_of() {{ value={shlex.quote(json.dumps(expression))}; }}
        want_after() {{ shift 4; echo "$*"; }}
        in_its_cluster() {{ true; }}
        same() {{ echo same; }}
        failed() {{ echo failed; }}
        detail() {{ :; }}
        phase=want call=verify line_break='\n'
        want_matcher '' notifications.cfg/urgent create change {words} target=pager
    """
    assert run_runtime(commands).splitlines() == ["target=pager", *verdict]
