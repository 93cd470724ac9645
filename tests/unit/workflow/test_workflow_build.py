"""How the commands that connect to nodes build their description, and what they show before they plan."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from helpers.pull_support import TARGETS
from helpers.run_support import MockSshWorkstation
from helpers.saved_plan_support import build_plan
from helpers.scripted_ssh_support import NO_ROUTE, ScriptResult, fail, join_lines, raises_message, succeed
from helpers.scripted_workflow_support import Site, make_cached_view

from pvegen.commands import apply
from pvegen.commands.workflow import deployment, workflow_message
from pvegen.commands.workflow.planning import save_new_plans
from pvegen.commands.workflow.request import Request
from pvegen.comparison.dropped_report import format_dropped_objects_as_text
from pvegen.node_output.plans import plan_message
from pvegen.node_output.plans.diffs import HIDDEN
from pvegen.tables.dropped_object import DroppedObject

Capture = pytest.CaptureFixture[str]


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Site:
    return Site(tmp_path, monkeypatch)


@pytest.fixture
def builds(site: Site, monkeypatch: pytest.MonkeyPatch) -> list[dict[str, Any]]:
    """Records the options of each build, and builds nothing."""
    found: list[dict[str, Any]] = []
    monkeypatch.setattr(deployment, "build_clusters", lambda _, folder, **options: found.append(options))
    return found


def build(**options: Any) -> deployment.Deployment:
    return deployment.build_deployment(Request(**options), make_cached_view(""), TARGETS)


def test_a_build_keeps_the_layout_of_the_previous_one(builds: list[dict[str, Any]]) -> None:
    build()
    Path("dist/mypve").mkdir(parents=True)
    Path("dist/mypve/.gitignore").touch()
    build(no_lint=True, snippets=Path("own"))
    first = {"check": False, "lint": True, "snippets": None, "targets": TARGETS, "parts_only": False, "brief": True}
    assert builds == [first, first | {"lint": False, "snippets": Path("own"), "parts_only": True}]


def test_a_build_does_not_drop_the_snippets_of_the_previous_one(
    builds: list[dict[str, Any]], monkeypatch: pytest.MonkeyPatch
) -> None:
    previous = SimpleNamespace(snippets=["a.sh", "b.sh"])
    monkeypatch.setattr(deployment, "read_previous_build", lambda _: previous)
    with raises_message(workflow_message("snippets_missing", folder="dist/mypve", files="a.sh, b.sh")):
        build()
    build(snippets=Path("own"))
    assert len(builds) == 1


@pytest.mark.usefixtures("builds")
def test_a_build_shows_only_the_deletions_that_no_plan_will_show(
    monkeypatch: pytest.MonkeyPatch, capsys: Capture
) -> None:
    staying = DroppedObject("storage", "tank", "storage/tank", "stays", ("pvesm", "remove", "tank"))
    fates: Any = ("undone", "removed", "unset", "widened")
    dropped = [staying, staying._replace(kind="user"), *(staying._replace(fate=fate) for fate in fates)]
    monkeypatch.setattr(deployment, "list_dropped_since_build", lambda *_: dropped)
    assert build().dropped == dropped
    assert capsys.readouterr().out == join_lines(format_dropped_objects_as_text([staying]), "")


def test_hidden_lines_reach_the_terminal_but_not_the_saved_plan(
    site: Site, monkeypatch: pytest.MonkeyPatch, capsys: Capture
) -> None:
    diff = f"--- /etc/a\n+++ /etc/a\n@@ -1,2 +1,1 @@\n-{HIDDEN}\n-{HIDDEN}\n+new"
    plan = build_plan("pve1", f"change files file /etc/a\ntitle /etc/a: change\n{diff}")
    site.pve1.set_results("plan", ScriptResult(2, plan=plan))
    answers, run = [succeed("0 2 banner\npvegen-hidden\n0 1 first line\n"), fail(NO_ROUTE)], site.pve1.run

    def answer(program: str, *more: Any, **options: Any) -> Any:
        if not program.startswith("filter="):
            return run(program, *more, **options)
        assert "set -- /etc/a '1 2'\n" in program
        return answers.pop(0)

    monkeypatch.setattr(site.pve1, "run", answer)
    for show_hidden in (False, True):
        save_new_plans(site.deploy(show_hidden=show_hidden), Path("plans"))
        output = capsys.readouterr().out
        assert ("first line" in output) == show_hidden and "banner" not in output
    assert Path("plans/pve1.plan").read_bytes() == plan
    save_new_plans(site.deploy(show_hidden=True), Path("plans"))
    assert capsys.readouterr().out.startswith(plan_message("hidden_not_fetched", node="pve1", why=NO_ROUTE))


@pytest.mark.usefixtures("site")
def test_the_command_line_reaches_the_request() -> None:
    Path("a.toml").touch()
    words = "a.toml --node b --only c --host b=d --user e --take-back --overwrite --new-cluster"
    given = apply.command.make_context("apply", words.split()).params
    request = Request(**{key: given[key] for key in given.keys() - {"plan_folder", "yes", "allow_removals"}})
    assert request == Request("a.toml", ("b",), "c", ("b=d",), "e", take_back=True, overwrite=True, new_cluster=True)


def test_the_nodes_are_reached_with_the_given_hosts_and_user(tmp_path: Path) -> None:
    MockSshWorkstation(tmp_path)
    request = Request(hosts=["pve2=other"], user="anna")
    found = deployment.Deployment(request, make_cached_view(""), TARGETS, tmp_path / "dist/mypve", [])
    assert found.advice.destinations == {"pve1": "anna@10.0.0.1", "pve2": "anna@other", "pve3": "anna@10.0.0.3"}
