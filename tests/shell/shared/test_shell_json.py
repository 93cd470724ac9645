"""flatten_json, the JSON reader of the helper scripts, compared with Python's on seeded documents."""

from __future__ import annotations

import json
import random
import subprocess
from collections.abc import Iterator

import pytest
from helpers import workstation

FUNCTION = (workstation.ROOT / "snippets" / "shared" / "json.sh").read_text()
CHARACTERS = 'ab1 "\\/{}[],:'


def flatten(text: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        ["sh", "-c", f"{FUNCTION}flatten_json"], input=text, capture_output=True, text=True, check=False
    )


def generate_value(chance: random.Random, depth: int) -> object:
    def generate_text() -> str:
        return "".join(chance.choices(CHARACTERS, k=chance.randrange(6)))

    kind = chance.randrange(4 if depth else 2)
    if kind == 0:
        return generate_text()
    if kind == 1:
        return chance.choice([0, -12, 1.5e30, True, False, None])
    values = [generate_value(chance, depth - 1) for _ in range(chance.randrange(5))]
    return values if kind == 2 else {generate_text(): value for value in values}


def list_expected_lines(value: object, path: str = "") -> Iterator[str]:
    if isinstance(value, dict):
        for key, member in value.items():
            yield from list_expected_lines(member, f"{path}/{key.replace(' ', '_').replace('/', '_')}")
    elif isinstance(value, list):
        for index, member in enumerate(value):
            yield from list_expected_lines(member, f"{path}/{index}")
    else:
        yield f"{path} {value if isinstance(value, str) else json.dumps(value)}"


@pytest.mark.parametrize("seed", range(20))
def test_every_value_is_printed_with_its_path(seed: int) -> None:
    chance = random.Random(seed)
    document = [generate_value(chance, 4) for _ in range(20)]
    done = flatten(json.dumps(document, indent=chance.choice([None, 1]), separators=(",", chance.choice([":", " : "]))))
    assert (done.returncode, done.stdout.splitlines()) == (0, list(list_expected_lines(document)))


def test_text_around_the_document_is_ignored() -> None:
    assert flatten('ignoring "x"\n{"a":"b\\/c"}\nlater "y" {"d":1}').stdout == "/a b/c\n"


@pytest.mark.parametrize("text", ["", "connection refused\n", '{"a":[1,2]', '{"a":"b'])
def test_incomplete_input_is_an_error(text: str) -> None:
    assert flatten(text).returncode == 1
