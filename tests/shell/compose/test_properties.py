"""Property tests for all valid descriptions, and for hostile text that validation should have rejected.

tests/helpers/properties.py sets the number and choice of examples.
"""

from __future__ import annotations

import os
import random
import re
import subprocess
import tomllib
from collections.abc import Mapping
from functools import cache, reduce
from pathlib import Path
from typing import Any

import pytest
import tomli_w
from helpers import workstation
from helpers.properties import PROPERTIES_MODE, limit_examples
from helpers.quote_support import HOSTILE
from helpers.strategies import descriptions
from hypothesis import given
from hypothesis import strategies as st

from pvegen import targets
from pvegen.compose import Script, Step, plan_node_scripts
from pvegen.describe import load as description
from pvegen.describe.derivation.views import View
from pvegen.describe.model.description import Limits
from pvegen.describe.writing import commented_toml
from pvegen.describe.writing.expanded import expand_description
from pvegen.output.manifest import hash_description
from pvegen.shell import lint
from pvegen.shell.digest import insert_script_digest
from pvegen.shell.render import Renderer
from pvegen.shell.rendered_script import RenderedScript
from pvegen.shell.snippets import SnippetError

pytestmark = pytest.mark.not_quick


@pytest.fixture(scope="module")
def scratch(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("scratch")


@pytest.fixture(scope="module", autouse=True)
def _set_hypothesis_storage() -> None:
    """Sets the storage directory of Hypothesis, so that it does not need a home directory."""
    os.environ.setdefault("HYPOTHESIS_STORAGE_DIRECTORY", "/nonexistent")


def _build(data: Mapping[str, Any], scratch: Path) -> list[RenderedScript]:
    return _render_scripts(workstation.load_view_from_text(tomli_w.dumps(data), scratch))


def _render_scripts(view: View) -> list[RenderedScript]:
    return [
        workstation.get_renderer().render_script(one)
        for one in plan_node_scripts(view, targets.load_builtin_target(view.description.cluster.target))
    ]


# All valid descriptions.


@limit_examples(15, 200)
@given(data=descriptions())
def test_the_expanded_description_builds_the_same_scripts(data: dict[str, Any], scratch: Path) -> None:
    view = workstation.load_view_from_text(tomli_w.dumps(data), scratch)
    made = expand_description(view)
    assert _render_scripts(
        workstation.load_view_from_text(commented_toml.dump_commented_toml(made.data, made.notes), scratch)
    ) == _render_scripts(view)


@limit_examples(15, 80)
@given(data=descriptions())
def test_every_script_parses_in_every_shell(
    data: dict[str, Any], scratch: Path, shells: dict[str, tuple[str, ...]]
) -> None:
    scripts = {script.own: script for script in _build(data, scratch)}
    for number, script in enumerate(scripts.values()):
        path = scratch / f"{number}.sh"
        path.write_text(script.text)
        for name, words in shells.items():
            done = subprocess.run([*words, "-n", path], capture_output=True, text=True, check=False)
            errors = [line for line in done.stderr.splitlines() if ": warning: " not in line]
            assert (done.returncode, errors) == (0, []), name


@pytest.mark.weekly
@pytest.mark.slow
@limit_examples(3, 8)
@given(data=descriptions())
def test_every_script_passes_shellcheck(data: dict[str, Any], scratch: Path) -> None:
    assert [str(finding) for finding in lint.lint_scripts(_build(data, scratch))] == []


@limit_examples(15, 80)
@given(data=descriptions(), seed=st.integers(0, 10**9))
def test_comments_and_the_order_of_keys_change_nothing(data: dict[str, Any], seed: int, scratch: Path) -> None:
    first = _build(data, scratch)
    digest = hash_description(workstation.load_view_from_text(tomli_w.dumps(data), scratch))
    shuffled = tomli_w.dumps(_shuffle_keys(data, random.Random(seed)))
    text = "# " + shuffled.replace("\n\n", "\n\n# a comment\n").replace("]\n", "] # another\n") + "\n# the end"
    view = workstation.load_view_from_text("#\n" + text.removeprefix("# "), scratch)
    assert _render_scripts(view) == first
    assert hash_description(view) == digest


def _shuffle_keys(value: Any, chance: random.Random) -> Any:
    """Returns the same tables with their keys in another order. Lists keep their order, which is significant."""
    if isinstance(value, dict):
        names = chance.sample(list(value), len(value))
        return {name: _shuffle_keys(value[name], chance) for name in names}
    return [_shuffle_keys(item, chance) for item in value] if isinstance(value, list) else value


@limit_examples(15, 80)
@given(data=descriptions())
def test_every_script_names_its_node_and_records_the_origin_of_its_lines(data: dict[str, Any], scratch: Path) -> None:
    """Every script names its own node, and its lines can be traced to their snippets."""
    for script, node in zip(_build(data, scratch), data["node"], strict=True):
        assert script.node == node["name"]
        assert f"\nnode='{node['name']}'\n" in script.text
        assert {name for _, name in script.origins} >= {"script.sh", "node/host.step.sh", "engine/main.runtime.sh"}
        assert [line for line, _ in script.origins] == sorted(line for line, _ in script.origins)


def test_builds_are_reproducible_across_environments(tmp_path: Path) -> None:
    """Varies the hash seed, directory, locale, umask, time zone, terminal, cache directory and file name."""
    trees = []
    for number in range(2):
        place = tmp_path / f"place {number}"
        place.mkdir()
        for path in workstation.EXAMPLES[::2]:
            (place / f"{'x' * number}{path.name}").write_text(path.read_text("utf-8"), "utf-8")
        env = {
            "PYTHONHASHSEED": str(17 * number), "LC_ALL": ("C", "C.UTF-8")[number],
            "TZ": ("UTC", "Asia/Kathmandu")[number],
            "XDG_CACHE_HOME": str(place / "cache"), "COLUMNS": str(40 + 100 * number), "SOURCE_DATE_EPOCH": str(number),
        }  # fmt: skip
        files = sorted(str(path) if number else path.name for path in place.glob("*.toml"))
        mask = (0o022, 0o077)[number]
        done = workstation.run_pvegen("build", "--no-lint", *files, "-o", "out", cwd=place, env=env, umask=mask)
        assert done.returncode == 0, done.stderr
        trees.append(workstation.read_tree(place / "out"))
    assert trees[0] == trees[1]
    assert len(trees[0]) > 10


# Text that validation would reject.

# These keys select the lines of a script. Their values do not appear in those lines.
_STRUCTURE = {"manager", "message", "trust", "policy", "config_of", "configs", "services", "kind", "function"}
_STUB = "{name}() {{ printf '%s\\037' {name} \"$@\"; cat; }}\n"


def _replace_strings(value: Any, text: str, key: str = "") -> Any:
    """Returns a step's values with every string replaced by the given text."""
    if key in _STRUCTURE:
        return value
    if isinstance(value, dict):
        return {name: _replace_strings(item, text, name) for name, item in value.items()}
    if isinstance(value, (list, tuple)):
        kept = value[:1] if key == "command" else value[:0]
        return [*kept, *(_replace_strings(item, text) for item in value[len(kept) :])]
    if isinstance(value, bool) or not isinstance(value, str) or not value:
        return value
    return f"{text}\n" if value.endswith("\n") else text


@cache
def _plan_sample_scripts() -> list[Script]:
    """Returns script plans that cover as many kinds of values as possible."""
    paths = [workstation.ROOT / "examples" / "trio.toml"]
    paths += [
        path
        for path in workstation.FIXTURES
        if path.stem in ("bonds_and_vlans_etcnet", "keep_ifupdown2", "trust_by_keys")
    ]
    views = [workstation.load_view(path) for path in paths]
    return [plan_node_scripts(view, targets.load_builtin_target(view.description.cluster.target))[-1] for view in views]


def _render_with_text(renderer: Renderer, script: Script, text: str) -> str | None:
    """Returns the node-specific part of a script with every string replaced by the text, or None if that is refused.

    The runtime functions only print their arguments and their input, and every step runs.
    """
    steps = [Step(step.name, step.snippet, _replace_strings(step.values, text)) for step in script.steps]
    try:
        return _build_stubbed_script(
            renderer.render_script(script._replace(steps=steps, values=_replace_strings(script.values, text))), script
        )
    except SnippetError:
        return None


@cache
def _format_stubs(runtime: str) -> str:
    """Returns stubs for all functions of a runtime."""
    return "".join(
        _STUB.format(name=name) for name in re.findall(r"^([a-z_][a-z0-9_]*)\(\) \{$", runtime, re.MULTILINE)
    )


def _build_stubbed_script(made: RenderedScript, script: Script) -> str:
    """Returns the node-specific part of a script, with printing stubs as its runtime and with a call of every step."""
    steps_run = "".join(f"step_{step.name.replace('-', '_')}\n" for step in script.steps)
    begin = "outsiders='' phase=want call=apply script=x again=x time_service=chronyd kept_method=static member_nodes='' unit_load=loaded\n"
    limits = "".join(f"limit_{name}=1\n" for name in Limits.KEYS)
    stubs = _format_stubs(made.text.removeprefix(made.head))
    return insert_script_digest(
        f"{made.head}\n{stubs}{limits}{begin}{{\n{steps_run}printf '%s\\n' \"$network_state\"\n}} </dev/null\n"
    )


def _assert_inert(script: str, text: str, words: tuple[str, ...], scratch: Path) -> None:
    env = {"PATH": "/usr/bin:/bin", "LC_ALL": "C.UTF-8"}
    path = scratch / "own.sh"
    path.write_text(script, "utf-8")
    folder = scratch / "empty"
    folder.mkdir(exist_ok=True)
    done = subprocess.run(
        [*words, path], capture_output=True, encoding="utf-8", cwd=folder, env=env, check=False, timeout=60
    )
    assert done.stderr == "", (words, text)
    assert list(folder.iterdir()) == [], (words, text)
    pieces = [piece for piece in done.stdout.replace("\n", "\037").split("\037") if piece]
    assert pieces.count(text) > 20, (words, text)


@pytest.mark.slow
@pytest.mark.parametrize("number", range(4))
def test_no_shell_executes_hostile_text_that_bypassed_validation(
    number: int, scratch: Path, shells: dict[str, tuple[str, ...]]
) -> None:
    renderer, script = workstation.get_renderer(), _plan_sample_scripts()[number]
    names = list(shells)
    for index, text in enumerate(HOSTILE):
        own = _render_with_text(renderer, script, text)
        assert own is not None, text
        for turn in (0, 2, 4) if PROPERTIES_MODE else (0,):
            name = names[(index + turn) % len(names)]
            _assert_inert(own, text, shells[name], scratch)


@limit_examples(20, 120)
@given(text=st.text(min_size=1, max_size=40), number=st.integers(0, 3), name=st.integers(0, 6))
def test_arbitrary_text_is_refused_or_never_executed(
    text: str, number: int, name: int, scratch: Path, shells: dict[str, tuple[str, ...]]
) -> None:
    own = _render_with_text(workstation.get_renderer(), _plan_sample_scripts()[number], text)
    assert (own is None) == (not text.isprintable())
    if own is not None:
        _assert_inert(own, text, list(shells.values())[name % len(shells)], scratch)


@limit_examples(60, 400)
@given(text=st.text(max_size=60))
def test_arbitrary_text_in_a_description_is_rejected_or_builds_printable_scripts(text: str, scratch: Path) -> None:
    """There is never a traceback, and never a control character in a script."""
    for key in ("name = ", "domain = ", "timezone = ", "target = "):
        head, tail = workstation.describe_small_cluster().split(
            f"\n{key}" if key in workstation.describe_small_cluster() else "\nnic = ", 1
        )
        path = scratch / "text.toml"
        path.write_text(f"{head}\n{key}{tomli_w.dumps({'x': text})[4:]}{tail.split(chr(10), 1)[1]}", "utf-8")
        loaded = description.load_description(path)
        if loaded.view is not None:
            for script in _render_scripts(loaded.view):
                assert script.text.replace("\n", "").replace("\t", "").isprintable()


# Every string setting of the format, one at a time.

CANARY = "touch /tmp/canary"
INJECTION_TEXTS = [
    f"$({CANARY})", f"`{CANARY}`", f"'; {CANARY}; '", f'"; {CANARY}; "', f"x\n{CANARY}", f"x\r{CANARY}", f"END\n{CANARY}",
    f"x\nEND\n{CANARY}\n", "-n", "--", "-e x", "*", "?[a-z]", "~root", "x" * 100_000, "x\u202ey", "x\0y", "x\u200by",
    "\u0440v\u04351", "pve\uff11", "\u2028", "\udc80", "x\x1b[31m", "", " ", "%s%n", "\\", "$x", "#", "!!", "a b",
]  # fmt: skip


def _list_string_paths(value: Any, path: tuple[Any, ...] = ()) -> list[tuple[Any, ...]]:
    """Returns the paths of all strings in a document."""
    if isinstance(value, str):
        return [path]
    items = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    return [found for key, item in items for found in _list_string_paths(item, (*path, key))]


def _list_string_settings() -> list[tuple[Path, tuple[Any, ...]]]:
    """Returns one occurrence of each string setting, as the shortest description that has it and its key path."""
    found: dict[tuple[Any, ...], tuple[Path, tuple[Any, ...]]] = {}
    for path in sorted([*workstation.EXAMPLES, *workstation.FIXTURES], key=lambda path: (path.stat().st_size, path)):
        for place in _list_string_paths(tomllib.loads(path.read_text("utf-8"))):
            found.setdefault(tuple(key for key in place if isinstance(key, str)), (path, place))
    return list(found.values())


@pytest.mark.parametrize(
    ("path", "place"), _list_string_settings(), ids=lambda value: "" if isinstance(value, Path) else str(value)
)
def test_no_string_setting_allows_shell_injection(path: Path, place: tuple[Any, ...], scratch: Path) -> None:
    """Hostile text is either rejected or appears in a script as data. It is never executed and causes no traceback.

    If a setting accepts free text, the test runs a script that contains it.
    """
    data = tomllib.loads(path.read_text("utf-8"))
    inner = data
    for key in place[:-1]:
        inner = inner[key]
    for number, text in enumerate(INJECTION_TEXTS, len(str(place))):
        if not PROPERTIES_MODE and number % (3 if CANARY in text else 12):
            continue  # Each key gets a different third or twelfth of the texts.
        inner[place[-1]] = text
        file = scratch / "hard.toml"
        file.write_bytes(tomli_w.dumps(data).encode("utf-8", "surrogatepass"))
        loaded = description.load_description(file)
        assert loaded.view is not None or loaded.diagnostics, text
        if loaded.view is None:
            continue
        # A list item has the item kind of its list.
        *above, key = place[:-1] if isinstance(place[-1], int) else place
        table = reduce(_get_child, above, loaded.view.description)
        kind = table.KEYS[table.find_key(key)].kind
        kind = getattr(kind, "item", kind)
        # Some kinds accept more than a plain word: free text, and names in a directory.
        takes_more = kind.free or kind.faults is not None
        assert text.isprintable() or takes_more, (place, text)
        assert CANARY not in text or takes_more, (place, text)
        plans = plan_node_scripts(loaded.view, targets.load_builtin_target(loaded.view.description.cluster.target))
        made = [*map(workstation.get_renderer().render_script, plans)]
        for script in made:
            assert script.head.replace("\n", "").replace("\t", "").isprintable(), (place, text)
        if CANARY in text:
            _assert_no_canary(_build_stubbed_script(made[0], plans[0]), scratch)


def _get_child(value: Any, key: str | int) -> Any:
    return value[key] if isinstance(key, int) else getattr(value, key)


def _assert_no_canary(script: str, scratch: Path) -> None:
    """Runs a script, and fails if any text in it was executed as a command."""
    canary, path = scratch / "canary", scratch / "own.sh"
    path.write_text(insert_script_digest(script.replace("/tmp/canary", str(canary))), "utf-8")
    done = subprocess.run(["/bin/sh", path], capture_output=True, text=True, cwd=scratch, check=False, timeout=60)
    assert (done.stderr, canary.exists()) == ("", False)
