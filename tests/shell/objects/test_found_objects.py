"""A plan names what it takes over, and lists its removals with their effects and origins."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.account_support import format_table as table
from helpers.applied_objects_support import TextCluster
from helpers.awk_support import AWKS

pytestmark = pytest.mark.not_quick

OLGA, NINA = (table("[[user]]", name=name) for name in ("olga@pam", "nina@pam"))
GROUP = table("[[group]]", name="ops")
FOUND = "found, not created by pvegen"


@pytest.fixture
def cluster(tmp_path: Path) -> TextCluster:
    return TextCluster(tmp_path)


def describe_job(name: str, **keys: object) -> str:
    return table("[[backup]]", id=name, storage="local", time="21:00", keep_last=1, **keys)


def add_guests(cluster: TextCluster) -> None:
    for number in (100, 101, 102):
        (cluster.pve / f"nodes/pve1/qemu-server/{number}.conf").touch()


def select(keyword: str, plan: list[str]) -> list[str]:
    return [line.removeprefix(f"{keyword} ") for line in plan if line.startswith(f"{keyword} ")]


def test_a_plan_names_up_to_twenty_existing_objects_until_their_step_has_run(cluster: TextCluster) -> None:
    groups = [f"g{number}" for number in range(10, 32)]
    described = NINA + "".join(table("[[group]]", name=name) for name in groups)
    names = [f"group/{name}" for name in groups]
    cluster.create(*names)
    cluster.apply(described, only="time")
    plan = cluster.plan(described)
    (note,) = select("note", plan)
    assert f": {', '.join(names[:20])} (+2). " in note and select("change", plan) == []
    assert select("note", cluster.plan(described, only="storage")) == []
    cluster.apply(described)
    assert select("note", cluster.plan(described)) == []


@pytest.mark.parametrize("awk", AWKS)
def test_the_most_harmful_removal_is_first_and_the_except_line_keeps_the_found_ones(tmp_path: Path, awk: str) -> None:
    cluster = TextCluster(tmp_path, awk)
    add_guests(cluster)
    cluster.objects = {"user/olga@pam": "", "job/nightly": "all 1"}
    cluster.apply(GROUP + NINA + OLGA + describe_job("nightly"))
    plan = cluster.plan('[exclusive]\nexcept = ["pool/*"]\n')
    assert select("removal", plan) == [
        f"job/nightly: the only backup job of 3 guests; {FOUND}",
        f"user/olga@pam: can no longer log in; {FOUND}",
        "user/nina@pam: can no longer log in",
        "group/ops: its members lose its permissions",
    ]
    (line,) = select("except", plan)
    assert line == '= ["pool/*", "job/nightly", "user/olga@pam"]' and select("effect", plan) == []
    plan = cluster.plan(f"[exclusive]\nexcept {line}\n")
    assert select("change exclusive removal", plan) == ["user/nina@pam", "group/ops"] and select("keep", plan) == []


@pytest.mark.parametrize("holder", [{"users": ["nina@pam"]}, {"groups": ["ops"]}])
@pytest.mark.parametrize("kept", ["", NINA], ids=["deleted-user", "described-user"])
def test_the_except_line_keeps_the_roles_of_a_found_tokens_user(
    cluster: TextCluster, holder: dict[str, list[str]], kept: str
) -> None:
    access = GROUP + OLGA + NINA + 'groups = ["ops"]\n' + table("[[acl]]", path="/", roles=["PVEAuditor"], **holder)
    cluster.apply(access)
    cluster.create("token/nina@pam!deploy")
    cluster.apply(access + table("[[token]]", user="nina@pam", name="deploy", privsep=False))
    assert select("except", cluster.plan(access)) == ['= ["token/nina@pam!deploy"]']
    (line,) = select("except", cluster.plan(kept))
    assert cluster.decide(f"{kept}[exclusive]\nexcept {line}\n") == {"user/olga@pam": "remove"}


def test_an_object_that_an_interrupted_run_has_created_is_not_found(cluster: TextCluster) -> None:
    cluster.run(cluster.load(NINA), "record_described_objects", "apply")
    cluster.create("user/nina@pam")
    assert select("note", cluster.plan(NINA)) == []
    cluster.apply(NINA)
    assert select("removal", cluster.plan("")) == ["user/nina@pam: can no longer log in"]


def test_a_found_object_that_had_to_be_created_again_is_ours(cluster: TextCluster) -> None:
    cluster.create("user/olga@pam")
    cluster.apply(OLGA)
    cluster.delete("user/olga@pam")
    cluster.apply(OLGA)
    assert select("removal", cluster.plan("")) == ["user/olga@pam: can no longer log in"]


def test_a_record_of_0_9_0_gives_its_removals_and_claims_no_origin(cluster: TextCluster) -> None:
    cluster.create("user/olga@pam")
    (cluster.pve / "pvegen-described").write_text("object user/olga@pam\nuser/olga@pam\nversion 2\n")
    assert select("note", cluster.plan(OLGA)) == []
    cluster.apply(OLGA)
    assert select("removal", cluster.plan("")) == ["user/olga@pam: can no longer log in"]


@pytest.mark.parametrize(
    ("other_job", "described", "effect"),
    [
        ("all 1\nexclude 100", "", "the only backup job of 1 guest"),
        ("vmid 100,900", "", "the only backup job of 2 guests"),
        ("pool web", "", "the only backup job of 2 guests"),
        ("all 1\nenabled 0", "", "the only backup job of 3 guests"),
        ("all 1\nnode pve2", "", "the only backup job of 3 guests"),
        ("all 1", describe_job("other", guests=[100]), "the only backup job of 2 guests"),
        ("vmid 900", describe_job("renamed"), "a backup job of 3 guests"),
    ],
)
def test_a_job_is_the_only_one_of_the_guests_that_no_remaining_job_has(
    cluster: TextCluster, other_job: str, described: str, effect: str
) -> None:
    add_guests(cluster)
    cluster.apply(describe_job("nightly"))
    cluster.objects = {"job/nightly": "all 1", "job/other": other_job, "pool/web": ":101"}
    assert select("removal", cluster.plan(described)) == [f"job/nightly: {effect}"]


@pytest.mark.parametrize(
    ("options", "described", "is_warned"),
    [
        ("", "", True),
        ("mailto-user root@pam", "", False),
        ("mailto ops@example.org", "", False),
        ("", table("[[notifications.sendmail]]", name="mail", mailto_user=["root@pam"]), False),
    ],
)
def test_the_only_recipient_of_a_target_is_removed_with_a_warning(
    cluster: TextCluster, options: str, described: str, is_warned: bool
) -> None:
    cluster.apply(NINA)
    cluster.objects["notifications.cfg/mail"] = f"mailto-user nina@pam\n{options}"
    plan = cluster.plan(described)
    assert select("change exclusive removal", plan) == ["user/nina@pam"]
    assert ["target mail " in line for line in select("warning", plan)] == [True] * is_warned
