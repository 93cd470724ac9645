"""[[file]] on real systemd and sshd, with an account and a service of the same run, and their drift detection.

The tests share one node, and each continues where the previous one ended.
"""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from scripts.plan_support import apply_plan, make_plan
from scripts.scheduled_check_support import WATCH, run_scheduled_check

from lab.cluster import Lab
from lab.descriptions import PVE, description
from lab.node import Node

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.xdist_group("files")]

SECRET_PATH = "/etc/relay.password"
TABLES = f"""{WATCH}
[[account]]
name = "anna"
needs_password = false
shell = "/bin/bash"
[[file]]
path = "/home/anna/.vimrc"
content = "set number"
owner = "anna"
group = "anna"
[[file]]
path = "/etc/ssh/sshd_config.d/10-site.conf"
content = "MaxAuthTries 4\\n"
[[file]]
path = "/etc/systemd/system/fan.service"
content = "[Service]\\nExecStart=/bin/sleep 1000\\nExecReload=/bin/true\\n[Install]\\nWantedBy=multi-user.target\\n"
reload = "fan"
[[file]]
path = "{SECRET_PATH}"
secret = true
[[service]]
name = "fan"
"""
# It does not look like a credential, so no output filter hides it.
SECRET = "marmalade"
DRIFT = f"""set -e
echo 'set list' >/home/anna/.vimrc
systemctl stop fan
usermod --shell /bin/sh anna
echo 'more {SECRET}' >>{SECRET_PATH}
chmod 644 {SECRET_PATH}
"""


@pytest.fixture(scope="module")
def nodes() -> Iterator[Lab]:
    with Lab(description(PVE, 1, tables=TABLES)) as started:
        yield started


def check_and_fetch_mail(node: Node, status: int) -> str:
    """Runs a scheduled check, and returns what the real Postfix has delivered to root since the last call."""
    node.remove("/root/.forward")  # it hands root's mail to Proxmox's notification system
    assert run_scheduled_check(node).status == status, node.run("journalctl -u pvegen-watch -o cat").stdout
    Lab.until(lambda: "Mail queue is empty" in node.run("mailq").stdout, "Postfix has delivered all mails")
    return node.run("cat /var/mail/root && rm /var/mail/root").stdout


def supply_secret(nodes: Lab) -> None:
    nodes.call("pve1", "secret", f"file{SECRET_PATH}", "--data-file", "/dev/stdin", stdin=f"{SECRET}\n").expect(0)
    assert nodes["pve1"].run(f"stat -c %a {SECRET_PATH}; cat {SECRET_PATH}").stdout == f"600\n{SECRET}\n"


def test_files_take_effect_as_planned(nodes: Lab) -> None:
    node = nodes["pve1"]
    make_plan(node)
    apply_plan(node).expect(0)
    assert node.run("stat -c '%U:%G %s' /home/anna/.vimrc").stdout == "anna:anna 10\n"
    assert "maxauthtries 4\n" in node.run("systemctl is-active ssh && sshd -T").check().stdout
    supply_secret(nodes)


def test_a_changed_unit_file_restarts_its_service(nodes: Lab) -> None:
    nodes.rebuild(description(PVE, 1, tables=TABLES.replace("1000", "2000")))
    nodes.carry("pve1")
    nodes.apply("pve1").expect(0)
    assert nodes["pve1"].run("ps -o args= -p $(systemctl show --value -p MainPID fan)").stdout == "/bin/sleep 2000\n"


def test_the_watch_reports_drift_without_the_content_of_a_secret_file(nodes: Lab) -> None:
    node = nodes["pve1"]
    assert check_and_fetch_mail(node, 0) == ""
    node.run(DRIFT).check()
    mail = check_and_fetch_mail(node, 1)
    (subject,) = [line for line in mail.splitlines() if line.startswith("Subject: ")]
    assert subject.endswith("not as described: accounts files units"), mail
    assert [name for name in ("/home/anna/.vimrc", "fan", "account anna", SECRET_PATH) if name not in mail] == []
    journal = node.run("journalctl -o cat").stdout
    report = nodes.call("pve1", "verify").expect(1).stdout
    assert SECRET_PATH in journal and SECRET_PATH in report and SECRET not in mail + journal + report

    repair = nodes.apply("pve1", "--overwrite").expect(0)
    assert SECRET not in repair.stdout + repair.stderr
    supply_secret(nodes)
    assert "as described again" in check_and_fetch_mail(node, 0)
    places = f"/var/lib/pvegen /var/log /run/pvegen /etc/pve /root /tmp {SECRET_PATH}"
    assert node.run(f"grep -r -l -D skip {SECRET} {places}").stdout.split() == [SECRET_PATH]


def test_rollback_removes_the_files_and_stops_the_service(nodes: Lab) -> None:
    node = nodes["pve1"]
    nodes.call("pve1", "rollback").expect(0)
    assert node.run("systemctl show --value -p LoadState,ActiveState fan").stdout.split() == ["not-found", "inactive"]
    left = (
        f"ls -d {SECRET_PATH} /home/anna/.vimrc /etc/ssh/sshd_config.d/10-site.conf /etc/systemd/system/*/fan.service"
    )
    assert node.run(left).stdout == ""
