"""`pvegen pull` keeps what the dialogs of the web interface have changed on real Proxmox VE."""

from __future__ import annotations

import difflib
import re
from pathlib import Path

import pytest
from helpers.dialogs_support import DIALOG_TABLES, DIALOGS

from lab.conftest import MakeLab
from lab.descriptions import PVE, description
from lab.offboarding import Administrator

pytestmark = [pytest.mark.lab, pytest.mark.real]

TABLES = (
    DIALOG_TABLES.replace("[datacenter]\n", '[datacenter]\ndescription = "Site A"\n')
    + """
[[group]]
name = "ops"
comment = 'Day shift'               # as on the rota

[[group]]
name = "dev"

[[acl]]
path = "/vms"
groups = ["ops", "dev"]
roles = ["Watcher"]

[[role]]
name = "Watcher"
privileges = [
    "VM.Audit",                     # for the dashboard
    "Sys.Audit",
]

[[metrics.server]]
id = "old"
type = "graphite"
server = "10.0.0.9"
port = 2003
disable = true

[firewall]
enable = false
management = ["10.0.0.0/24"]

[[firewall.rule]]
type = "in"
action = "ACCEPT"
proto = "tcp"
dport = 9100
comment = "exporter"

[[firewall.alias]]
name = "office"
cidr = "10.0.7.0/24"
"""
)

REQUESTS = {
    DIALOGS["tag style"].request: ['+tag_style_ordering = "config"'],
    DIALOGS["storage"].request: ['+preallocation = "off"'],
    DIALOGS["user"].request: ['+comment = "saved"'],
    DIALOGS["backup"].request.replace("yearly", "'sat 02:00'").replace(" --comment saved", ""): [
        '-schedule = "yearly"',
        '+schedule = "sat 02:00"',
    ],
    "pvesh set /access/groups/ops --comment 'Night shift'": [
        "-comment = 'Day shift'               # as on the rota",
        "+comment = 'Night shift'             # as on the rota",
    ],
    "pvesh create /access/users --userid ben@pam --enable 1 --expire 0 --groups ops --comment ''": [
        "+[[user]]",
        '+name = "ben@pam"',
        '+groups = ["ops"]',
    ],
    "pvesh set /access/acl --path /vms --groups dev --roles Watcher --delete 1": [
        '-groups = ["ops", "dev"]',
        '+groups = ["ops"]',
    ],
    "pvesh set /access/roles/Watcher --privs Sys.Audit,VM.Audit,VM.Console": ['+    "VM.Console",'],
    "pvesh delete /cluster/metrics/server/old": [
        *("-[[metrics.server]]", '-id = "old"', '-type = "graphite"'),
        *('-server = "10.0.0.9"', "-port = 2003", "-disable = true"),
    ],
    "pvesh set /cluster/firewall/rules/$(($(sed '1,/RULES/d; /9100/q' /etc/pve/firewall/cluster.fw | grep -c .) - 1))"
    " --type in --action ACCEPT --enable 1 --proto tcp --dport 9200 --log nolog --comment exporter": [
        "-dport = 9100",
        "+dport = 9200",
    ],
    "LC_ALL=C.UTF-8 pvesh set /cluster/firewall/aliases/office --cidr 10.0.7.0/24 --comment 'Büro #2'": [
        '+comment = "Büro #2"'
    ],
    "pvesh create /nodes/pve1/firewall/rules --type in --action DROP --enable 1 --source 10.0.9.9 --comment scanner": [
        *("+[[node.firewall.rule]]", '+type = "in"', '+action = "DROP"'),
        *('+source = "10.0.9.9"', '+comment = "scanner"'),
    ],
    "pvesh set /cluster/options --description '- Rack 4  \n\n  Call: ops'": [
        *('-description = "Site A"', '+description = """', "+- Rack 4  ", '+  Call: ops"""'),
    ],
    r"pvesh set /cluster/backup/dialogs --storage dialogs --notes-template '{{node}}\n{{vmid}}'": [
        r'+notes_template = "{{node}}\\n{{vmid}}"'
    ],
}


def test_dialog_requests_become_small_edits(lab: MakeLab, tmp_path: Path) -> None:
    nodes = lab(description(PVE, 1))
    administrator = Administrator(nodes, tmp_path)
    path = tmp_path / "cluster.toml"
    path.write_text(description(PVE, 1, tables=TABLES), "utf-8")

    def run(status: int, *words: str) -> str:
        return administrator.run(status, *words, "--no-lint").stdout

    def run_on_node(command: str) -> str:
        return nodes["pve1"].run(command, timeout=300).check().stdout

    run(0, "apply", "--yes")
    before = path.read_text().splitlines()
    for request in (*REQUESTS, DIALOGS["crs"].request, DIALOGS["migration"].request):
        run_on_node(request)

    [reverts] = [line for line in run(4, "plan").splitlines() if "pvegen pull" in line]
    assert re.findall(r"(\S+?)/\S+", reverts) == ["role", "group", "acl", "job", "status.cfg", "firewall"]

    print_state = "cat /etc/pve/*.cfg /etc/pve/firewall/cluster.fw /var/lib/pvegen/*/applies.json"
    state = run_on_node(print_state)
    pulled = run(0, "pull", "--yes")
    lines = list(difflib.unified_diff(before, path.read_text().splitlines(), n=0))[2:]
    expected = [line for those in REQUESTS.values() for line in those]
    assert sorted(line for line in lines if line[0] in "+-" and line[1:]) == sorted(expected)
    assert run_on_node(print_state) == state and pulled.splitlines()[-1].startswith("The plan is empty.")
    applied = run(0, "apply", "--yes")
    assert "stays active" not in pulled + applied and applied.splitlines()[-1].startswith("Cluster complete")

    print_notes = "grep '^#' /etc/pve/datacenter.cfg; grep notes-template /etc/pve/jobs.cfg"
    stored = run_on_node(print_notes)
    run_on_node("pvesh set /cluster/options --description other")
    run_on_node("pvesh set /cluster/backup/dialogs --storage dialogs --notes-template other")
    run(0, "apply", "--yes")
    assert run_on_node(print_notes) == stored
