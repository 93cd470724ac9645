"""The note on components and suites that a new mirror no longer provides."""

import pytest
from helpers.messages import has_script_message
from helpers.runtime_support import read_chapters, run_runtime


@pytest.mark.not_quick
@pytest.mark.parametrize(("kind", "suite"), [("rpm", "p10/branch/x86_64-i586"), ("deb", "trixie-backports")])
def test_the_backports_key_is_suggested_only_if_backports_are_dropped(kind: str, suite: str) -> None:
    entry = f"-\t-\t-\t{kind}\t-\t{suite}\tmain"
    commands = f'note() {{ echo "$1"; }}; source_disabled="{entry}"; report_dropped_sources main'
    output = run_runtime(read_chapters("packages") + commands)
    assert has_script_message(output, "packages.dropped", names=suite)
    assert ("backports = true" in output) == (kind == "deb")
