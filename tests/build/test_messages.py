"""The catalogue of the node scripts: every message is said somewhere, every one that is said is there."""

from __future__ import annotations

import re
import tomllib
from pathlib import Path

from pvegen.review.compare import RISKS
from pvegen.shell.steps import StepMetadata

ROOT = Path(__file__).resolve().parents[2]
SNIPPETS = ROOT / "snippets"
FILES = sorted((SNIPPETS / "messages" / "en").iterdir())
MESSAGES = {name: text for path in FILES for name, text in tomllib.loads(path.read_text("utf-8")).items()}
SPOKEN = "\n".join(path.read_text("utf-8") for path in sorted(SNIPPETS.rglob("*.sh")))
NAMED = SPOKEN + (ROOT / "pvegen/shell/render.py").read_text("utf-8")
# Names that are put together when they are said.
COMPOSED = re.compile(r"usage\..*|cluster\.ports_\d")
STEPS = {path.stem: tomllib.loads(path.read_text("utf-8")) for path in (SNIPPETS / "steps").glob("*.toml")}


def test_every_message_is_said_somewhere() -> None:
    named = set(re.findall(r'"([a-z_.0-9]+)"', NAMED))
    named |= {f"{name}_failed" for name in re.findall(r'\b(?:check|fault)\("([a-z_.0-9]+)"', SPOKEN)}
    assert [name for name in MESSAGES if name not in named and not COMPOSED.fullmatch(name)] == []


def test_what_is_said_is_in_the_catalogue() -> None:
    said = set(re.findall(r'\b(?:m|t|check|fault)\("([a-z_.0-9]+)"[,)]', SPOKEN))
    of_steps = {f"step.{step}.{word}" for step, facts in STEPS.items() for word in facts}
    assert len(said) > 400 and said - MESSAGES.keys() - of_steps == set()


def test_every_step_has_all_that_is_said_of_it() -> None:
    assert STEPS.keys() == {path.stem for path in (SNIPPETS / "steps").glob("*.sh")}
    for name, facts in STEPS.items():
        assert {"title", "why", "does", "risk"} <= facts.keys() <= {*StepMetadata._fields, "step", "title", "why"}, name
        assert facts["risk"] in RISKS, name
        assert facts.get("member_undoes", []) in ([], ["files"], ["files", "units"]), name
