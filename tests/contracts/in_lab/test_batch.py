"""pveum, pvesm and pvesh do the same in a batch as when they are called (run_cli_handler in PVE::CLIHandler).

Run this on a new version of Proxmox VE, with that version added to is_batch_supported, before a release accepts it.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest
from helpers.runtime_support import read_chapters
from helpers.workstation import get_renderer
from lab.cluster import Lab
from lab.descriptions import description
from lab.node import Node
from lab.requirements import require_lab

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target("pve-9"), pytest.mark.xdist_group("batch")]

# Each command of the first list succeeds, and each of the second fails. Proxmox VE writes a set in a random order, so
# none has more than one element. "outside" changes the configuration between two commands.
COMMANDS = {
    "pveum": (
        """
        pveum groupadd ops --comment 'B%C3%BCro%3A 100%25'
        pveum useradd anna@pve --groups ops --firstname J%C3%BCrg --comment '%D0%96 "a  b"' --email ''
        pveum roleadd Look --privs VM.Audit
        pveum aclmod /vms/100 --users anna@pve --roles Look --propagate 0
        outside pveum useradd ben@pam
        pveum usermod ben@pam --enable 0
        pveum acldel /vms/100 --users anna@pve --roles Look
        pveum aclmod / --groups ops --roles PVEAuditor
        pveum user list
        """,
        """
        pveum useradd anna@pve
        pveum useradd eva
        pveum usermod anna@pve --email wrong
        pveum usermod anna@pve --no-such-option 1
        pveum aclmod / --users anna@pve --roles Missing
        pveum nonsense
        """,
    ),
    "pvesm": (
        """
        pvesm add dir one --path /srv/one --content iso
        outside pvesm add dir two --path /srv/two --content backup
        pvesm set two --prune-backups keep-last=3 --disable 1
        pvesm add dir three --path /srv/three --content iso --nodes pve1
        pvesm remove three
        """,
        """
        pvesm add dir one --path /srv/one
        pvesm add dir four
        pvesm set missing --disable 1
        pvesm set one --content nonsense
        """,
    ),
    "pvesh": (
        """
        pvesh set /cluster/options --keyboard de --description 'Gr%C3%BC%C3%9Fe%0A%D0%96'
        pvesh create /pools --poolid web --comment Shop
        outside pvesm add dir one --path /srv/one --content backup
        pvesh create /cluster/backup --id nightly --storage one --all 1 --schedule 21:00 --enabled 0
        pvesh set /cluster/backup/nightly --exclude-path /a --exclude-path /b
        pvesh create /access/domains --realm corp --type ad --domain corp.example.org --server1 dc1
        pvesh get /pools/web
        pvesh delete /pools/web
        """,
        """
        pvesh create /cluster/backup --id nightly --storage one --all 1 --schedule 21:00
        pvesh set /cluster/options --keyboard nonsense
        pvesh delete /pools/web
        pvesh get /no/such/path
        pvesh create /nodes/pve1/services/sshd/nonsense
        """,
    ),
}
FILES = "user.cfg storage.cfg datacenter.cfg domains.cfg jobs.cfg"
# Once the helper runs, the program is hidden behind one that fails, so that a fallback cannot pass for the helper.
SCRIPT = """
export LC_ALL=C PATH="/run/hidden:$PATH"
{runtime}
phase=want call=apply step=test
mkdir -p /run/pvegen /run/hidden
(cd /etc/pve && rm -f {files} /run/hidden/*)
outside() {{ PATH=${{PATH#*:}} "$@"; }}
record() {{ in_utf8 "$@" </dev/null >/run/output 2>&1; echo "status $?: $*"; cat /run/output; }}
step_test() {{
    record {program} help
    record {program} help
    if [ -n "${{batch_runner:-}}" ]; then ln -s /bin/false /run/hidden/{program}; fi
    {commands}
}}
{start} step_test
echo "batch $(ls /run/hidden)" >&2
echo "== files"; cd /etc/pve && grep -s -H . {files} || true
"""


@pytest.fixture(scope="module")
def node() -> Iterator[Node]:
    require_lab()
    with Lab(description("pve-9", 1)) as lab:
        lab.node["pve1"].until_settled(300)
        yield lab.node["pve1"]


def run_commands(node: Node, program: str, in_batch: bool) -> str:
    """Returns the output and exit status of each command, and the resulting files with their lines sorted."""
    lines = [line.strip() for line in "".join(COMMANDS[program]).splitlines() if line.strip()]
    script = SCRIPT.format(
        runtime=get_renderer().get_runtime("ifupdown2").text + read_chapters("cluster", "batch"),
        files=FILES,
        program=program,
        commands="\n".join(line if line.startswith("outside") else f"record {line}" for line in lines),
        start="in_batch" if in_batch else "",
    )
    node.put("/root/commands.sh", script)
    result = node.run(["sh", "/root/commands.sh"], timeout=300).check()
    assert result.stderr == f"batch {program if in_batch else ''}\n"
    output, _, files = result.stdout.partition("== files\n")
    # The built-in storage has several content types.
    files = re.sub(r"(?<=\tcontent ).*", lambda found: ",".join(sorted(found[0].split(","))), files)
    assert files
    return output + "\n".join(sorted(files.splitlines()))


@pytest.mark.parametrize("program", COMMANDS)
def test_a_batch_has_the_same_output_exit_status_and_files(node: Node, program: str) -> None:
    direct = run_commands(node, program, in_batch=False)
    print(direct)
    assert run_commands(node, program, in_batch=True) == direct
    good, bad = (text.count(f"\n        {program} ") for text in COMMANDS[program])
    successes = [line.startswith("status 0:") for line in direct.splitlines() if line.startswith("status ")]
    assert successes[2:] == [True] * good + [False] * bad
