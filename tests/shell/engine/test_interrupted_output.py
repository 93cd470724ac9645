"""A signal is reported even if it arrives inside a function whose output is redirected."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pytest
from helpers import workstation

# The real run_call sets the traps. The step sends the signal itself, so it always arrives inside the redirection.
RUN = """
line_break='
'
node=a cluster=b call=apply call_typed=apply again=a.sh repeated_options='' step=site subtest='' undo='' stage=''
text='' quiet='' tap='' shown=0 top=0 bad=0 changes=0 receipt_to='' receipt_file='' plan_to='' password_fd=''
log=$1
exec 8>>"$log"
for name in need_this_host need_pve_answers receipt_begin take_lock end_earlier_network_change tidy; do
    eval "$name() { :; }"
done
send_signal() { kill -TERM $$; echo 'not reached'; }
each_step() { send_signal >/dev/null 2>&1 8>&-; }
run_call true
"""


@pytest.mark.parametrize("shell", [shell for shell in ("dash", "bash", "busybox sh") if shutil.which(shell.split()[0])])
@pytest.mark.parametrize("to_file", [False, True], ids=["pipe", "file"])
def test_a_signal_in_a_redirected_function_reaches_output_and_log(tmp_path: Path, shell: str, to_file: bool) -> None:
    script, log, file = tmp_path / "script", tmp_path / "log", tmp_path / "output"
    script.write_text(workstation.get_renderer().get_runtime("none").text + RUN, "utf-8")
    with file.open("w") as stream:
        done = subprocess.run(
            [*shell.split(), script, log], stdout=stream if to_file else subprocess.PIPE, text=True, check=False
        )
    output = file.read_text() if to_file else done.stdout
    assert done.returncode == 143 and output.startswith("TAP version 14\n")
    assert "\nBail out! INTERRUPTED" in output and output == log.read_text()
