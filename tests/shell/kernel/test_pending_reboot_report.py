"""A pending reboot is reported once, by the last step that can cause one."""

import pytest
from helpers.runtime_support import run_runtime


@pytest.mark.parametrize(("steps", "reports"), [("files kernel", []), ("files", ["reboot"])])
def test_the_files_step_leaves_the_report_to_a_later_kernel_step(steps: str, reports: list[str]) -> None:
    commands = f"""
        call=apply step=files step_names='{steps}'
        list_changed_services() {{ :; }}
        comes_to() {{ true; }}
        report_pending_reboot() {{ echo reboot; }}
        finish_boot_files
    """
    assert run_runtime(commands).split() == reports
