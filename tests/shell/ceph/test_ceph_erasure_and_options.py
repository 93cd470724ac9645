"""What the script decides for a Ceph option and for an erasure-coded pool, given answers in the format of Ceph 18."""

from __future__ import annotations

import json
import shlex
from collections.abc import Mapping

import pytest
from helpers.awk_support import AWKS
from helpers.runtime_support import mock_output, read_chapters, run_runtime

pytestmark = pytest.mark.not_quick

# Each result is printed as one word, and a change as its commands.
REPORTERS = """
    phase=want call=check makes=yes is_planning='' maker=pve1 changes=0 bad=0 line_break='
'
    in_its_cluster() { true; }
    is_made_here() { true; }
    has_ceph() { true; }
    has_ceph_monitor() { true; }
    have_all_nodes_joined() { true; }
    same() { echo same; }
    failed() { echo "${2%%|*}"; }
    leave_to_people() { echo "${2%%|*}"; }
    differs() { echo "$pool_commands"; }
    change_thing() { shift 2; echo "$*"; false; }
    is_pool_unused() { pool_is_unused=yes; }
"""
PROFILE = {"k": "2", "m": "2", "plugin": "jerasure", "crush-device-class": "", "crush-failure-domain": "host"}
CEPH = "ceph -c /etc/pve/ceph.conf "
OVERWRITES = "osd pool set cold-data allow_ec_overwrites true"
APPLICATION = "osd pool application enable cold-data rbd"
CREATION = [
    "osd erasure-code-profile set pve_ec_cold k=2 m=2 crush-failure-domain=host",
    "osd pool create cold-data 32 32 erasure pve_ec_cold",
    OVERWRITES,
    APPLICATION,
]


def run_with_answers(answers: Mapping[str, object], commands: str, awk: str = AWKS[0]) -> list[str]:
    """Runs commands with a Ceph that has these JSON answers, and no others."""
    cases = "".join(
        f"'{words} --format json') echo {shlex.quote(json.dumps(one))} ;;\n" for words, one in answers.items()
    )
    chapters = read_chapters("ceph", "ceph-crush", "ceph-pools", "ceph-erasure", "ceph-config")
    script = f'{chapters}{REPORTERS}\nask_ceph() {{ case "$*" in {cases} *) return 1 ;; esac; }}\n{commands}'
    return run_runtime(script, awk=awk).replace(CEPH, "").splitlines()


def want_setting(setting: str, stored: str, conf: str = "", mask: str = "", awk: str = AWKS[0]) -> list[str]:
    section, name, _ = setting.split()
    answers = {"config dump": [{"section": section, "name": name, "value": stored, "mask": mask}]}
    commands = mock_output("read_ceph_conf", conf) + f"list_osd_map() {{ true; }}\nwant_ceph_setting {setting}"
    return run_with_answers(answers, commands, awk)


@pytest.mark.parametrize("awk", AWKS)
def test_an_option_is_set_only_if_its_value_differs(awk: str) -> None:
    assert want_setting("osd osd_scrub_load_threshold 0.25", "0.250000", awk=awk) == ["same"]
    assert want_setting("osd osd_scrub_load_threshold 0", "0.000000", awk=awk) == ["same"]
    assert want_setting("global osd_deep_scrub_interval 1209600", "1209600.000000", awk=awk) == ["same"]
    assert want_setting("osd osd_memory_target 8589934592", "8G", awk=awk) == ["same"]
    assert want_setting("osd osd_max_scrubs 1", "10", awk=awk) == ["config set osd osd_max_scrubs 1"]
    assert want_setting("osd osd_max_scrubs 1", "1", mask="class:ssd", awk=awk) == ["config set osd osd_max_scrubs 1"]


@pytest.mark.parametrize(
    ("line", "is_overridden"),
    [
        ("global osd_memory_target 4G", True),
        ("osd.3 osd_memory_target 4294967296", True),
        ('osd osd_memory_target "8192M" ; as described', False),
        ("mon osd_memory_target 4G", False),
    ],
)
def test_another_value_in_ceph_conf_is_reported(line: str, is_overridden: bool) -> None:
    results = want_setting("osd osd_memory_target 8589934592", "8589934592", conf=line)
    assert results == (["same", "ceph.setting_overridden"] if is_overridden else ["same"])


@pytest.mark.parametrize(("specific", "results"), [("2", ["same"]), ("3", ["same", "warning"])])
def test_a_section_that_overrides_a_global_option_is_named(specific: str, results: list[str]) -> None:
    stored = {"global": "2", "osd": specific}
    dump = [{"section": name, "name": "osd_max_scrubs", "value": value, "mask": ""} for name, value in stored.items()]
    mocks = "list_osd_map() { true; }\nread_ceph_conf() { true; }\nnote_warning() { echo warning; }\n"
    assert run_with_answers({"config dump": dump}, f"{mocks}want_ceph_setting global osd_max_scrubs 2") == results


def test_no_option_is_set_if_ceph_does_not_list_them() -> None:
    commands = "list_osd_map() { true; }\nread_ceph_conf() { true; }\nwant_ceph_setting osd osd_max_scrubs 1"
    assert run_with_answers({}, commands) == ["ceph.silent"]


def want_pool(
    *,
    described: str = "2 2 -",
    profile: Mapping[str, str] | None = PROFILE,
    domain: str | None = "host",
    kind: str | None = "erasure",
    flags: str = "hashpspool,ec_overwrites",
    application: str = "rbd",
    hosts: int = 4,
) -> list[str]:
    """The defaults are those of a complete pool. None stands for a missing profile, CRUSH rule or pool."""
    pool = {"pool_name": "cold-data", "type": 3 if kind == "erasure" else 1, "flags_names": flags}
    steps = [
        {"op": "set_chooseleaf_tries", "num": 5},
        {"op": "take", "item": -1, "item_name": "default"},
        {"op": "chooseleaf_indep", "num": 0, "type": domain},
        {"op": "emit"},
    ]
    answers = {
        "osd dump": {
            "pools": [pool | {"erasure_code_profile": "pve_ec_cold"}] if kind else [],
            "erasure_code_profiles": {"pve_ec_cold": profile} if profile else {},
        },
        "osd crush rule dump": [{"rule_id": 1, "rule_name": "cold-data", "steps": steps}] if domain else [],
    }
    commands = mock_output("list_osd_map", f"pool 2 {kind} 4 3 1 on {application} - cold-data" if kind else "")
    commands += mock_output("list_usable_osds", "".join(f"pve{number} hdd up - -\n" for number in range(hosts)))
    return run_with_answers(answers, f"{commands}want_erasure_coded_pool cold-data {described}")


def test_each_stage_of_an_interrupted_creation_is_finished() -> None:
    assert want_pool(kind=None, domain=None, profile=None) == CREATION
    assert want_pool(kind=None, domain=None) == want_pool(kind=None) == CREATION
    assert want_pool(flags="hashpspool", application="-") == [OVERWRITES, APPLICATION]
    assert want_pool(application="-") == [APPLICATION]
    assert want_pool() == ["same"]


def test_a_pool_waits_for_a_host_for_each_chunk() -> None:
    assert want_pool(kind=None, hosts=3) == ["ceph.pool_waits"]
    assert want_pool(kind=None, domain=None, profile=None, described="2 2 ssd") == ["ceph.pool_waits"]


def test_a_new_pool_does_not_inherit_another_profile_or_rule() -> None:
    assert want_pool(kind=None, profile=PROFILE | {"m": "1"}) == ["ceph.erasure_leftover"]
    assert want_pool(kind=None, domain="osd") == ["ceph.erasure_leftover"]


def test_an_existing_pool_with_other_chunks_or_another_class_is_only_reported() -> None:
    assert want_pool(described="3 1 -", flags="") == want_pool(kind="replicated") == ["ceph.erasure_differs"]
    assert want_pool(described="2 2 ssd") == ["ceph.erasure_class"]
    assert want_pool(domain="osd") == ["same"]


@pytest.mark.parametrize(
    ("has_monitor", "result"), [("true", "ceph.silent"), ("false", "config set osd osd_max_scrubs 1")]
)
def test_a_silent_ceph_is_a_fault_only_once_it_has_a_monitor(has_monitor: str, result: str) -> None:
    mocks = f"has_ceph_monitor() {{ {has_monitor}; }}\nread_ceph_conf() {{ true; }}\nlist_osd_map() {{ true; }}\n"
    assert run_with_answers({}, f"{mocks}want_ceph_setting osd osd_max_scrubs 1") == [result]
