"""Fresh real nodes become a healthy site in one visit, at one real console, by the page that `bundle` writes."""

from __future__ import annotations

import re
import subprocess
from collections import Counter
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from helpers.account_support import format_table
from helpers.terminal import CTRL_C
from sandbox.waiting import wait_until

from lab import addons, real
from lab.administrator import Console
from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.first_visit import APPLY, Site
from lab.node import Node
from lab.updating import offer_packages

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target("pve-9")]

NAMES = ["pve1", "pve2", "pve3"]
PACKAGE = "tmux"
SECRET_FILE = "/etc/site.key"
PASSWORDS = {"anna@pve": "correct horse 1", "ben@pve": "battery $taple 2"}
FILE_CONTENT = "key of the site 3"
SECRETS = {f"user/{user}": password for user, password in PASSWORDS.items()} | {f"file{SECRET_FILE}": FILE_CONTENT}
OWN_RULE = format_table("[[node.firewall.rule]]", type="in", action="DROP", proto="tcp", dport="3128")
INTERFACES = "/etc/network/interfaces"


def describe(names: Sequence[str], *, packages: Sequence[str] = (PACKAGE,), tables: str = "") -> str:
    """Returns a site with a second corosync link. Its second node has a firewall rule of its own."""
    parts = [
        "format = 3\n",
        format_table("[cluster]", name="mypve", target="pve-9", domain="example.org"),
        format_table("[[link]]", network="10.10.20.0/24"),
        format_table("[firewall]", management=["10.0.0.1"]),
        format_table("[packages]", install=list(packages)),
        *(format_table("[[user]]", name=user) for user in PASSWORDS),
        format_table("[[acl]]", path="/", users=list(PASSWORDS), roles=["Administrator"]),
        format_table("[[file]]", path=SECRET_FILE, secret=True),
        tables,
    ]
    for number, name in enumerate(names, 1):
        parts.append(format_table("[[node]]", name=name, address=f"10.0.0.1{number}/24"))
        parts.append(format_table("[[node.interface]]", name="eth1", address=f"10.10.20.{number}/24"))
        parts.append(OWN_RULE if number == 2 else "")
    return "".join(parts)


def prepare_site(nodes: Lab, folder: Path, text: str, packages: Sequence[str] = (PACKAGE,)) -> Site:
    site = Site(nodes, folder)
    site.describe(text)
    site.write_bundle(SECRETS)
    site.write_medium(packages)
    return site


def count_questions(console: Console) -> Counter[str]:
    """Returns how often each kind of question was answered. One of another kind counts under its own text."""
    kinds = ("continue connecting", "password:", "Apply these changes", "Keep the new firewall", "Key of the sealed")
    return Counter(next((kind for kind in kinds if kind in question), question) for question in console.questions)


def assert_one_command_sets_up(site: Site) -> None:
    """Follows the page. Besides the console's node, it logs in to two machines."""
    with site.follow_page() as console:
        assert f"As described, and no fault was found: {', '.join(site.nodes.node)}." in console.run(APPLY)
    assert count_questions(console) == {
        "continue connecting": 2,
        "password:": 2,
        "Apply these changes": 1,
        "Keep the new firewall": 2,
        "Key of the sealed": 1,
    }
    assert_site_works(site)
    assert_no_secret_has_leaked(site, console)


def assert_site_works(site: Site) -> None:
    """Asks the real programs, and not the node scripts."""
    nodes = site.nodes
    nodes.until_whole()
    for number, node in enumerate(nodes.node.values(), 1):
        links = node.run("corosync-cfgtool -n").check().stdout
        assert len(re.findall(r"LINK: [01] .* enabled connected", links)) == 2 * (len(nodes.node) - 1), links
        assert "enabled/running" in node.run("pve-firewall status").check().stdout
        rules = node.run("iptables -S PVEFW-HOST-IN").check().stdout
        assert ("--dport 3128 -j DROP" in rules) == (number == 2), rules
        node.run([PACKAGE, "-V"]).check()
        assert node.read(SECRET_FILE) == f"{FILE_CONTENT}\n"
    for user, password in PASSWORDS.items():
        login = ["--data-urlencode", f"username={user}", "--data-urlencode", f"password={password}"]
        curl = ["curl", "--noproxy", "*", "-fksS", *login, "https://10.0.0.12:8006/api2/json/access/ticket"]
        assert b'"ticket"' in subprocess.check_output([*nodes.connect_workstation(), *curl], timeout=120)


def assert_no_secret_has_leaked(site: Site, console: Console) -> None:
    values = [*SECRETS.values(), site.key, site.key.lower()]
    seen = "\n".join(console.lines).encode() + (site.folder / "mypve.report").read_bytes()
    assert [value for value in values if value.encode() in seen] == []
    for node in site.nodes.node.values():
        grep = ["grep", "-r", "-l", "-F", "-D", "skip", *(f"-e{value}" for value in values), "."]
        assert subprocess.check_output(grep, cwd=node.folder / "upper", text=True) == f".{SECRET_FILE}\n"


@pytest.mark.release
def test_three_nodes_take_one_command_at_one_console(lab: MakeLab, tmp_path: Path) -> None:
    text = describe(NAMES)
    assert_one_command_sets_up(prepare_site(lab(text, password_login=True), tmp_path, text))


def set_up_qdevice_host(host: Node) -> None:
    """Makes a machine outside the cluster run Debian's corosync-qnetd. It knows no key of any node."""
    root = real.find_root()
    assert root
    offer_packages(host, *addons.download_packages(root.path, ["corosync-qnetd"]))
    host.run("systemctl stop pvestatd pveproxy pvedaemon pvescheduler").check()
    host.run("apt-get update && apt-get -y install corosync-qnetd", timeout=600).check()


def test_two_nodes_and_a_qdevice_take_one_command_at_one_console(lab: MakeLab, tmp_path: Path) -> None:
    names, packages = ["site-a", "site-b"], [PACKAGE, "corosync-qdevice"]
    nodes = lab(describe([*names, "witness"]), password_login=True)
    set_up_qdevice_host(nodes.node.pop("witness"))
    text = describe(names, packages=packages, tables=format_table("[qdevice]", address="10.0.0.13"))
    assert_one_command_sets_up(prepare_site(nodes, tmp_path, text, packages))

    survivor = nodes["site-a"]
    nodes["site-b"].cut_power()
    wait_until(lambda: "site-b" not in survivor.run("pvecm nodes").stdout, "site-b has left", 120)
    wait_until(lambda: survivor.run("mkdir /etc/pve/writable").status == 0, "the QDevice keeps the quorum", 120)


def cut_network_during_change(node: Node) -> None:
    """Pulls the main cable when the new configuration is written, and puts it back when the node has reverted that."""
    original = node.read(INTERFACES)
    wait_until(lambda: "10.10.20." in node.read(INTERFACES), "the network change has begun", 1200, every=0.02)
    node.unplug()
    wait_until(lambda: node.read(INTERFACES) == original, "the network change is reverted", 600)
    node.plug()


def test_the_same_command_continues_after_a_cut_network_and_ctrl_c(lab: MakeLab, tmp_path: Path) -> None:
    text = describe(NAMES)
    nodes = lab(text, password_login=True)
    site = prepare_site(nodes, tmp_path, text)
    with site.follow_page() as console:
        with ThreadPoolExecutor() as pool:
            cut = pool.submit(cut_network_during_change, nodes["pve2"])
            output = console.run(APPLY, 1)
            cut.result()
        assert "pve2 answers again" in output and "pve2: FAILED the new network did not pass its test" in output
        assert not nodes["pve2"].exists("/etc/pve/corosync.conf")
        assert "10.10.20." not in nodes["pve2"].run("ip address").check().stdout + nodes["pve3"].read(INTERFACES)

        console.begin(APPLY)
        console.wait_for("pve3: .* pvecm add")
        nodes.until(lambda: nodes["pve3"].exists("/etc/corosync/authkey"), "pve3 is joining", 600)
        console.answer("", CTRL_C)
        console.wait_for_status(130)
        nodes["pve3"].run("flock /run/pvegen/lock true", timeout=600).check()
        assert "As described, and no fault was found: pve1, pve2, pve3." in console.run(APPLY)
    assert_site_works(site)
    nodes.until(lambda: " joins\n" not in nodes["pve1"].read("/root/.ssh/authorized_keys"), "no temporary key is left")
