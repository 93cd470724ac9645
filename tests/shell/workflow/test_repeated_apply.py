"""Applies that change nothing, and `pvegen log`, with a mock ssh and mock node scripts."""

from __future__ import annotations

import json
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
from helpers.import_facts_support import extend_facts
from helpers.run_support import NODES
from helpers.saved_plan_support import build_plan
from helpers.workflow_support import REMOVAL, User, make_user

from pvegen.commands.workflow import application, deployment, records
from pvegen.node_output.plans.parser import parse_plan
from pvegen.remote import secret_transfer
from pvegen.remote.nodes import Node
from pvegen.remote.secret_transfer import SecretTask
from pvegen.remote.session import group_nodes_for_apply
from pvegen.remote.ssh import Ssh

pytestmark = pytest.mark.not_quick

# As in a real script, apply copies itself to the store, and appends to the log.
RECORDING = """if [ "$call" = apply ]; then
    cp "$0" "$box/var/lib/pvegen/mypve/newest.sh"
    echo digest >"$box/var/lib/pvegen/mypve/builds"
    echo run >>"$box/var/log/pvegen/mypve.log"
fi
"""


@pytest.fixture
def user(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> User:
    """Returns a user whose nodes have empty plans."""
    user = make_user(tmp_path, monkeypatch, capsys)
    (tmp_path / "facts").write_text(extend_facts())
    monkeypatch.setattr(records, "build_probe_script", lambda: f"cat {tmp_path}/facts")
    for node in NODES:
        box = user.host.get_node_folder(node)
        for folder in ("var/lib/pvegen/mypve", "var/log/pvegen"):
            (box / folder).mkdir(parents=True)
        (box / "etc/pve/user.cfg").write_text("user:eve@pve:\n")
        (box / "pending").write_bytes(build_plan(node))
        add_behaviour(user, node, RECORDING)
    return user


def add_behaviour(user: User, node: str, code: str) -> None:
    with (user.host.get_node_folder(node) / "behave").open("a") as behaviour:
        behaviour.write(code)


def test_a_repeated_apply_is_skipped_but_verifies_offers_secrets_and_is_recorded(
    user: User, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert user.type("apply --yes").status == 0
    box = user.host.get_node_folder("pve1")
    (box / "etc/pve/.version").write_text("changes all the time")
    (box / "var/lib/pvegen/mypve/applies.json").unlink()
    user.set_result("pve1", "check", 0, "secret user/anna@pve")
    offered: list[str] = []

    def skip(tasks: list[SecretTask], _output: object) -> tuple[list[SecretTask], list[SecretTask]]:
        offered.extend(task.name for task in tasks)
        return tasks, []

    monkeypatch.setattr(application, "ask_for_secrets", skip)
    monkeypatch.setattr(secret_transfer, "list_secret_names", lambda _: ["user/anna@pve"])
    assert user.type("apply", "unused").status == 0
    for calls in user.host.list_calls().values():
        assert [call.split()[0] for call in calls] == ["plan", "apply", "verify", "plan", "verify"]
    assert offered == ["user/anna@pve"] and (box / "var/lib/pvegen/mypve/applies.json").exists()


@pytest.mark.parametrize(
    ("path", "options"),
    [
        ("etc/pve/user.cfg", ""),  # a recorded object may have vanished
        ("etc/pve/100.conf", ""),
        ("var/lib/pvegen/mypve/newest.sh", ""),
        ("var/lib/pvegen/mypve/described", ""),
        ("var/log/pvegen/mypve.log", ""),  # another run has changed the node
        ("unrelated", "--take-back"),
    ],
)
def test_apply_is_not_skipped_if_a_record_may_need_an_update(user: User, path: str, options: str) -> None:
    user.type("apply --yes --node pve1")
    (user.host.get_node_folder("pve1") / path).write_text("changed")
    user.type(f"apply --yes --node pve1 {options}")
    assert len(user.list_applies("pve1")) == 2


@pytest.mark.parametrize(("status", "point"), [(0, "part only all"), (1, "point not ok - failed")])
def test_apply_is_not_skipped_after_an_incomplete_one(user: User, status: int, point: str) -> None:
    user.set_result("pve1", "apply", status, point)
    for _ in range(2):
        user.type("apply --yes --node pve1")
    assert len(user.list_applies("pve1")) == 2


@pytest.mark.parametrize(
    ("plans", "batches"),
    [("eeee", "0 123"), ("ceec", "0 12 3"), ("eecee", "0 1 2 34"), ("e-ee", "0 1 23"), ("ecc", "0 1 2")],
)
def test_only_consecutive_nodes_with_empty_plans_share_a_batch(plans: str, batches: str) -> None:
    """Each letter is a node's plan: empty, with a change, or missing."""
    contents = {"e": build_plan("pve1"), "c": build_plan("pve1", REMOVAL)}
    nodes = [
        Node(str(number), b"", Path(), "", "", Ssh(""), parse_plan("", contents[plan]) if plan in contents else None)
        for number, plan in enumerate(plans)
    ]
    assert " ".join("".join(node.name for node in batch) for batch in group_nodes_for_apply(nodes)) == batches


def test_nodes_with_empty_plans_run_at_the_same_time(user: User) -> None:
    for node, other in (("pve2", "pve3"), ("pve3", "pve2")):
        wait = f"timeout 120 sh -c 'until [ -e {user.host.folder}/{other}.runs ]; do sleep 0.05; done'"
        add_behaviour(user, node, f'if [ "$call" = apply ]; then touch $box/../{node}.runs; {wait} || exit 9; fi\n')
    assert user.type("apply --yes").status == 0


def test_a_node_with_an_empty_plan_must_pass_before_a_changed_one_starts(user: User) -> None:
    (user.host.get_node_folder("pve3") / "pending").write_bytes(build_plan("pve3", REMOVAL))
    user.set_result("pve2", "apply", 1, "point not ok - failed")
    assert user.type("apply --yes --allow-removals").status == 1
    assert [len(user.list_applies(node)) for node in NODES] == [1, 1, 0]


@pytest.fixture
def manifest(user: User, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Returns a built file, to which each build adds a comment. The first node has a change."""
    path = Path("dist/mypve/manifest.toml")
    monkeypatch.setattr(deployment, "build_clusters", lambda *_, **__: path.write_text(f"{path.read_text()}# new\n"))
    (user.host.get_node_folder("pve1") / "pending").write_bytes(build_plan("pve1", REMOVAL))
    return path


@pytest.mark.parametrize(
    ("options", "answer", "status", "is_kept"),
    [("", "no", 0, False), ("--node pve7", "yes", 0, False), ("", "yes", 78, False), ("", "yes", 1, True)],
    ids=["declined", "unknown node", "refused", "failed part way"],
)
def test_the_new_build_stays_only_if_a_node_has_begun_to_apply_it(
    user: User, manifest: Path, options: str, answer: str, status: int, is_kept: bool
) -> None:
    user.set_result("pve1", "apply", status, "point not ok - failed")
    before = manifest.read_text()
    assert user.type(f"apply {options}", answer).status != 0
    assert (manifest.read_text() != before) == is_kept


def test_a_declined_apply_keeps_a_build_that_was_made_during_the_question(user: User, manifest: Path) -> None:
    def build_and_decline() -> Iterator[str]:
        manifest.write_text("of a colleague")
        yield "no"

    user.type("apply", build_and_decline())
    assert manifest.read_text() == "of a colleague"


def test_a_declined_first_apply_leaves_no_folder(user: User, monkeypatch: pytest.MonkeyPatch) -> None:
    Path("dist").rename("built")
    monkeypatch.setattr(deployment, "build_clusters", lambda *_, **__: shutil.copytree("built", "dist"))
    (user.host.get_node_folder("pve1") / "pending").write_bytes(build_plan("pve1", REMOVAL))
    assert user.type("apply", "no").status == 4
    assert not Path("dist").exists()


def test_log_reads_the_reachable_nodes_and_builds_nothing(user: User) -> None:
    description = Path("cluster.toml")
    user.type("apply --yes --node pve1")
    description.write_text(description.read_text() + '[[group]]\nname = "ops"\n')
    user.type("apply --yes --node pve1")
    shutil.rmtree("dist")
    hosts = "--host pve1=10.0.0.1 --host pve2=nowhere"
    result = user.type(f"log {hosts}")
    assert result.status == 0 and result.lines[1] == "  + group/ops" and "pve2" in result.lines[-1], result
    *document, _login_error = user.type(f"log {hosts} --format json").lines
    assert len(json.loads("\n".join(document))["applies"]) == 2 and not Path("dist").exists()
