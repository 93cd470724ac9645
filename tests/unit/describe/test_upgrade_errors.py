"""After an upgrade of pvegen, one check reports every setting that an earlier release accepted."""

from __future__ import annotations

import pytest
from helpers import workstation
from helpers.changelog import list_announced_codes

from pvegen.comparison.changelog import parse_changelog
from pvegen.describe.load import LoadResult, load_description_text
from pvegen.messages.files import read_english_errors

NEW_CODES = {entry["code"] for entry in read_english_errors().values() if entry.get("build_only")}
FILES = {
    "empty.toml": b"# nothing yet\n",
    "realms.toml": b"""\
realm = [
    { name = "plain", type = "ldap", server1 = "ldap.example.org", base_dn = "dc=example", user_attr = "uid" },
    { name = "corp", type = "ad", server1 = "dc.example.org", domain = "example.org", mode = "ldaps" },
]
""",
    "jobs": b"@daily /bin/date +%F\r\n" * 2,
    "step.sh": b"want_directory /srv/a\n" + b"touch /srv/b\n" * 7 + b"want_state a make\n",
}
SETTINGS = r"""
include = ["empty.toml", "realms.toml"]
cluster = { name = "office", target = "pve-9", domain = "example.org" }
network = { nic = "eth0", gateway = "203.0.113.1", vlans = "10 20" }
firewall = { management = ["198.51.100.7"] }
web = { allow = ["203.0.113.0/24"], deny = ["127.0.0.0/8"] }
packages = { install = ["dnsmasq"] }
values = { greeting = "This is {{ node.name }}" }
sdn.zone = [{ zone = "lab", type = "simple", dhcp = "dnsmasq", ipam = "pve" }]
sdn.vnet = [{ vnet = "web", zone = "lab", alias = "R&D" }]
acl = [{ path = "/sdn/zones/old/web", roles = ["PVESDNUser"], groups = ["staff"] }]
group = [{ name = "staff" }]
service = [{ name = "pve-notify-worker" }, { name = "pvestatd", state = "stopped" }]
notifications.matcher = [{ name = "failures", match_severity = ["error", "warning"], target = ["mail-to-root"] }]
step = [{ name = "setup", script = "step.sh" }]
storage = [
    { id = "usb", type = "dir", path = "/mnt/usb", content = ["backup"] },
    { id = "isos", type = "dir", path = "/tank/isos", content = ["iso"] },
    { id = "vms", type = "rbd", pool = "bulk" },
]
file = [
    { path = "/etc/nut/upsd.users", content = "password = Vq7-harbour-Lk29\n" },
    { path = "/etc/site.conf", mode = "0600", content = "level = 3\n" },
    { path = "/etc/motd", content = "Welcome to {{ node.name }}\n" },
    { path = "/etc/site.login", content = "{{ secret.login }}\n", template = false },
    { path = "/etc/default/smartmontools", lines = { "smartd_opts=" = "--interval=1800" } },
    { path = "/etc/cron.d/a.b", mode = "0664", owner = "backup", source = "jobs" },
    { path = "/etc/cron.d/late", content = "0 24 * * * root true\n" },
    { path = "/etc/vzdump.conf", content = "prune-backups: keep-last=1\n" },
    { path = "/etc/cron.daily/tidy", mode = "0755", content = "true\n" },
]

[[backup]]
id = "nightly"
storage = "usb"
time = "01:00"
guests = []
mailto = ["ops@example.org"]
notification_mode = "notification-system"

[ceph]
network = "203.0.113.0/24"
monitors = ["pve1"]
pool = [{ name = "bulk", erasure_coding = { k = 2, m = 2 } }]

[[node]]
name = "pve1"
address = "203.0.113.11/24"
fingerprint = "40:41:42:43:44:45:46:47:48:49:4A:4B:4C:4D:4E:4F:50:51:52:53:54:55:56:57:58:59:5A:5B:5C:5D:5E:5F"
zfs = [{ name = "tank", raidlevel = "single", devices = ["/dev/disk/by-id/ata-A1"] }]
osd = [{ dev = "/dev/disk/by-id/ata-B1", encrypted = true }]
ceph_disks = ["/dev/disk/by-path/pci-0000:00:14.0-usb-0:1:1.0-scsi-0:0:0:0"]

[[node]]
name = "pve2"
address = "203.0.113.12/24"
"""


def load(format_number: int) -> LoadResult:
    return load_description_text("cluster.toml", f"format = {format_number}{SETTINGS}", read_source=FILES.__getitem__)


@pytest.mark.parametrize("format_number", [1, 2, 3])
def test_one_check_reports_every_new_error(format_number: int) -> None:
    errors = {diagnostic.code for diagnostic in load(format_number).diagnostics if not diagnostic.is_warning}
    assert errors == (NEW_CODES - {"PVE053"} if format_number == 3 else NEW_CODES)


def test_one_check_names_every_faulty_line_of_a_step() -> None:
    (error,) = (diagnostic for diagnostic in load(3).diagnostics if diagnostic.code == "PVE065")
    assert error.facts["found"] == [f"touch in line {number}" for number in range(2, 9)]


@pytest.mark.parametrize("code", ["PVE268", "PVE269"])
def test_one_check_names_every_faulty_line_of_a_cron_table(code: str) -> None:
    (error,) = (diagnostic for diagnostic in load(3).diagnostics if diagnostic.code == code)
    assert error.facts["numbers"] == [1, 2]


def test_the_changelog_has_a_required_action_for_every_new_error() -> None:
    releases = parse_changelog((workstation.ROOT / "CHANGELOG.md").read_text("utf-8"))
    actions = "\n".join(line for release in releases for line in release.lines)
    assert NEW_CODES - list_announced_codes(actions) == set()
