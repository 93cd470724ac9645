"""[[file]] on real systemd, with Debian's Postfix and prometheus-node-exporter."""

import base64

import pytest
from scripts.plan_support import apply_plan, make_plan
from scripts.support import Run

from lab import addons, real, rootfs
from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import description
from lab.node import Node
from lab.updating import offer_packages

pytestmark = pytest.mark.lab

EXPORTER = "prometheus-node-exporter"
ONLY_FILES = ("--only", "files")
TABLES = """
[[file]]
path = "/etc/default/prometheus-node-exporter"
content = "ARGS=--web.listen-address=127.0.0.1:{port}\\n"
{key} = "prometheus-node-exporter"
[[file]]
path = "/etc/postfix/main.cf"
content = "compatibility_level = 3.6\\ninet_interfaces = 127.0.0.1\\n"
restart = "postfix"
"""
MAIN_CF = "/etc/postfix/main.cf"
RELAY = """
[values]
relay = "[127.0.0.1]:2525"
[[file]]
path = "/etc/postfix/main.cf"
template = true
reload = "postfix"
[file.lines]
"relayhost =" = "relayhost = {{ relay }}"
"smtp_sasl_auth_enable =" = "smtp_sasl_auth_enable = yes"
"smtp_sasl_password_maps =" = "smtp_sasl_password_maps = hash:/etc/postfix/sasl_passwd"
"smtp_sasl_security_options =" = "smtp_sasl_security_options = noanonymous"
[[file]]
path = "/etc/postfix/sasl_passwd"
secret = true
run = ["postmap", "/etc/postfix/sasl_passwd"]
reload = "postfix"
"""


def apply_tables(nodes: Lab, tables: str) -> Run:
    nodes.rebuild(description(real.get_target(), 1, tables=tables))
    nodes.carry("pve1")
    make_plan(nodes["pve1"], *ONLY_FILES)
    return apply_plan(nodes["pve1"], *ONLY_FILES)


def wait_for_listeners(node: Node, *addresses: str) -> None:
    for address in addresses:
        node.run(f"until ss -H -l -t -n | grep -q -F ' {address} '; do sleep 0.2; done").check()


def test_a_restart_applies_startup_settings_and_a_reload_that_stops_the_unit_fails(lab: MakeLab) -> None:
    root = real.find_root()
    files = addons.download_packages(root.path if root else rootfs.root(), [EXPORTER, "postfix"])
    nodes = lab(description(real.get_target(), 1))
    node = nodes["pve1"]
    offer_packages(node, *files)
    install = f"DEBIAN_FRONTEND=noninteractive apt-get -y --no-install-recommends install {EXPORTER} postfix"
    node.run(f"apt-get update && {install}", timeout=300).check()
    # Proxmox's installer sets loopback-only, which would look like the described address.
    node.run("postconf inet_interfaces=all && systemctl restart postfix", timeout=120).check()

    apply_tables(nodes, TABLES.format(port=9101, key="restart")).expect(0)
    wait_for_listeners(node, "127.0.0.1:9101", "127.0.0.1:25")
    apply_tables(nodes, "").expect(0)
    wait_for_listeners(node, "*:9100", "0.0.0.0:25")

    failed = apply_tables(nodes, TABLES.format(port=9102, key="reload")).expect(1)
    assert failed.failure_ids == [f"files.reload_stopped|unit={EXPORTER}"]
    node.run(f"systemctl start {EXPORTER}").check()
    wait_for_listeners(node, "127.0.0.1:9102")
    nodes.call("pve1", "verify", *ONLY_FILES).expect(0)


def send_mail(node: Node, subject: str) -> str:
    """Sends a mail, waits until the relay has it, and returns the relay's log."""
    node.run(f"echo 'Subject: {subject}' | /usr/sbin/sendmail admin@example.net").check()
    node.run(f"until grep -q -s -x 'Subject: {subject}' /srv/relay/*; do sleep 0.2; done", timeout=120).check()
    return node.read("/root/relay.log")


@pytest.mark.weekly
def test_a_postfix_relay_is_set_up_survives_a_reinstallation_and_is_undone(lab: MakeLab) -> None:
    root = real.find_root()
    files = addons.download_packages(root.path if root else rootfs.root(), ["postfix", "libsasl2-modules"])
    nodes = lab(description(real.get_target(), 1))
    node = nodes["pve1"]
    offer_packages(node, *files)
    install = "DEBIAN_FRONTEND=noninteractive apt-get -y --no-install-recommends install postfix libsasl2-modules"
    node.run(f"apt-get update && {install} && systemctl start postfix", timeout=300).check()
    # Postfix's own test server is the relay.
    sink = "/usr/sbin/smtp-sink -v -u nobody -d /srv/relay/ 127.0.0.1:2525 5"
    node.run(f"install -d -o nobody /srv/relay && systemd-run -p StandardError=file:/root/relay.log {sink}").check()
    wait_for_listeners(node, "127.0.0.1:2525")
    original = node.read(MAIN_CF)

    apply_tables(nodes, RELAY).expect(0)
    node.put("/root/password", "[127.0.0.1]:2525 pve:hunter-two\n", 0o600)
    supplied = nodes.call("pve1", "secret", "file/etc/postfix/sasl_passwd", "--data-file", "/root/password").expect(0)
    assert "hunter" not in supplied.stdout
    nodes.call("pve1", "verify", *ONLY_FILES).expect(0)
    login = "AUTH PLAIN " + base64.b64encode(b"\0pve\0hunter-two").decode()
    assert send_mail(node, "first").count(login) == 1

    node.run(f"postconf -e message_size_limit=20000000 && {install} --reinstall", timeout=300).check()
    node.run("systemctl start postfix").check()
    nodes.call("pve1", "verify", *ONLY_FILES).expect(0)
    assert send_mail(node, "second").count(login) == 2

    undone = apply_tables(nodes, "").expect(0)
    assert node.read(MAIN_CF) == original + "message_size_limit = 20000000\n"
    assert node.run("postconf -h relayhost smtp_sasl_auth_enable").check().stdout == "\nno\n"
    assert node.run("ls /etc/postfix/sasl_passwd*").stdout == "/etc/postfix/sasl_passwd.db\n"
    assert "postmap /etc/postfix/sasl_passwd" in undone.stdout
