"""A Ceph pool counts as unused, and so is changed without the guards, only if it is known to hold nothing."""

from __future__ import annotations

import json
import shlex

import pytest
from helpers.runtime_support import read_chapters, run_runtime

EMPTY, OBJECTS, DATA = (0, 0), (0, 7), (4096, 1)
RUNNING_OSD = "osd 0 up in started 1234"


def is_unused(
    pool: str,
    usage: dict[str, tuple[int, int]],
    *,
    data_pools: tuple[str, ...] = ("files_data", "cold data"),
    state: str = "active+clean",
    osds: str = RUNNING_OSD,
    has_manager: bool = True,
    silent: str = "none",
) -> bool:
    """`usage` has the bytes and objects of the pools that are not as new. Ceph does not answer the command `silent`."""
    pools = dict.fromkeys(("guests", "files_data", "cold data"), EMPTY) | {"files_metadata": (2286, 22)} | usage
    answers = {
        "df": {
            "pools": [{"name": name, "stats": {"stored": one[0], "objects": one[1]}} for name, one in pools.items()]
        },
        "fs": [{"name": "files", "metadata_pool": "files_metadata", "data_pools": data_pools}],
        "status": {
            "mgrmap": {"available": has_manager},
            "pgmap": {"pgs_by_state": [{"state_name": state, "count": 1}]},
        },
    }
    cases = "".join(f"{word}) echo {shlex.quote(json.dumps(one))} ;;\n" for word, one in answers.items())
    commands = f"""{read_chapters("ceph", "ceph-health", "ceph-crush", "ceph-pools")}
        ask_ceph() {{ case $1 in {silent}) return 1 ;; {cases} esac; }}
        call=check osd_map='{osds}' ceph_pool={pool} pool_application={"rbd" if pool == "guests" else "cephfs"}
        is_pool_unused; echo "$? $pool_is_unused"
    """
    return {"0 yes\n": True, "1 \n": False}[run_runtime(commands)]


@pytest.mark.not_quick
@pytest.mark.parametrize("pool", ["files_data", "files_metadata"])
def test_file_system_is_unused_only_if_all_its_data_pools_are_empty(pool: str) -> None:
    assert is_unused(pool, {"guests": DATA})
    assert not is_unused(pool, {"cold data": DATA})
    assert not is_unused(pool, {"files_data": OBJECTS})
    assert not is_unused(pool, {}, data_pools=("files_data", "unlisted"))


def test_metadata_pool_follows_the_data_pools_whatever_their_names() -> None:
    assert not is_unused("files_metadata", {"cold data": DATA}, data_pools=("cold data",))


@pytest.mark.not_quick
def test_pool_of_images_whose_data_is_elsewhere_is_in_use() -> None:
    assert is_unused("guests", {"files_data": DATA})
    assert not is_unused("guests", {"guests": OBJECTS})


@pytest.mark.parametrize("command", ["df", "fs", "status"])
def test_pool_is_in_use_if_ceph_does_not_answer(command: str) -> None:
    assert not is_unused("files_data", {}, silent=command)


@pytest.mark.not_quick
def test_incomplete_statistics_count_only_before_the_first_osd() -> None:
    assert not is_unused("guests", {}, state="unknown")
    assert not is_unused("guests", {}, has_manager=False)
    assert is_unused("guests", {}, state="unknown", osds="")
