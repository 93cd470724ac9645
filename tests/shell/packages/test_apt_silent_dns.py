"""APT does not wait for DNS servers that answer nothing."""

import pytest
from helpers.runtime_support import read_chapters, run_runtime


@pytest.mark.parametrize(
    ("lookup_status", "call"),
    [(2, "[] update"), (124, "[timeout:1 attempts:1] -o Acquire::Retries=0 update")],
)
def test_apt_gives_up_early_only_if_a_lookup_has_timed_out(lookup_status: int, call: str) -> None:
    commands = f"""
        unset RES_OPTIONS
        timeout() {{ return {lookup_status}; }}
        announce_progress() {{ :; }}
        query_apt() {{ echo "[$(printenv RES_OPTIONS)] $*"; false; }}
        update_apt_lists || echo "failed [${{RES_OPTIONS:-}}]"
    """
    assert run_runtime(read_chapters("apt-lists") + commands).splitlines() == [call, "failed []"]
