"""A failure during an installation or upgrade ends it, and loses no APT sources."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.outcome_tables import failing, succeeding
from helpers.update_cases import DONE, FAILED, REFUSED, UpdateCase, answer, create_node, for_cases, note, trace

pytestmark = pytest.mark.not_quick

UPGRADE = note("evacuated") + 'mkdir -p "$staged_sources"\n' + failing("is_partly_installed")
SMALL_UPDATE = 'say "format 2" >"$lock"; rmdir "$staged_sources"\n' + succeeding("list_loaded_libraries")
UNWRITABLE_MARKER = "upgrade_started=/etc/missing/marker"
DEBIAN_STEPS = [
    "--download-only",
    "--configure",
    "--fix-broken",
    "-y dist-upgrade",
    "kernel pin",
    "refresh",
    "activate",
]


@for_cases(
    UpdateCase("upgrade", DONE, DEBIAN_STEPS, files={"/etc/apt/trixie/begun.save": ""}),
    UpdateCase(
        "download", FAILED, DEBIAN_STEPS[:1], failing="apt-get *--download*", files={"/etc/apt/trixie/begun.save": None}
    ),
    UpdateCase("repair", DONE, DEBIAN_STEPS, succeeding("is_partly_installed"), "apt-get *--download*"),
    UpdateCase("marker", FAILED, DEBIAN_STEPS[:1], UNWRITABLE_MARKER),
    UpdateCase("dependencies", FAILED, DEBIAN_STEPS[:3], failing="apt-get *--fix-broken*"),
    UpdateCase("installation", FAILED, DEBIAN_STEPS[:4], failing="apt-get -y dist-upgrade"),
    UpdateCase("boot marker", FAILED, DEBIAN_STEPS[:4], failing="sync *boot-entries"),
    UpdateCase("pin", FAILED, DEBIAN_STEPS[:5], failing="proxmox-boot-tool kernel *"),
    UpdateCase("old release stays", DONE, DEBIAN_STEPS[:6], answer(get_major_version="8")),
    UpdateCase("small update", DONE, DEBIAN_STEPS[:6], SMALL_UPDATE),
    UpdateCase("small update without a simulation", DONE, DEBIAN_STEPS[:3], SMALL_UPDATE, "apt-get -s *"),
    UpdateCase("repair without the lock", DONE, DEBIAN_STEPS[:3], SMALL_UPDATE + 'rm "$lock"'),
)
def test_an_installation_on_debian_ends_at_its_first_failure(tmp_path: Path, case: UpdateCase) -> None:
    node = create_node(tmp_path, tables='[kernel]\npin = "6.8"\n')
    node.get_path("/var/lib/pvegen/small/pending").mkdir()
    healthy = UPGRADE + answer(find_due_pin="6.8.12-9-pve") + succeeding("is_pin_applied", "list_missing_pool_features")
    case.check(node, "install_packages", healthy + trace("activate_staged_sources"))


ALT_STEPS = ["--download-only", "--fix-broken", "-y dist-upgrade", "update-kernel", "activate"]


@for_cases(
    UpdateCase("upgrade", DONE, ALT_STEPS),
    UpdateCase("only the repositories", DONE, ["activate"], succeeding("has_stale_repositories")),
    UpdateCase("download", FAILED, ALT_STEPS[:1], failing="apt-get *--download*"),
    UpdateCase("marker", FAILED, ALT_STEPS[:1], UNWRITABLE_MARKER),
    UpdateCase("branch priority", FAILED, ALT_STEPS[:1], failing="sync"),
    UpdateCase("damaged database", DONE, [ALT_STEPS[0], "--rebuilddb", *ALT_STEPS[1:]], failing="rpm -q rpm"),
    UpdateCase("dependencies", FAILED, ALT_STEPS[:2], failing="apt-get *--fix-broken*"),
    UpdateCase("installation", FAILED, ALT_STEPS[:3], failing="apt-get -y dist-upgrade"),
    UpdateCase("private configuration", FAILED, ALT_STEPS[:3], failing="chmod"),
    UpdateCase("kernel", FAILED, ALT_STEPS[:4], failing="update-kernel"),
    UpdateCase("small update", DONE, ALT_STEPS[:4], SMALL_UPDATE),
    UpdateCase("repair without the lock", DONE, ALT_STEPS[:2], SMALL_UPDATE + 'rm "$lock"'),
)
def test_an_installation_on_alt_ends_at_its_first_failure(tmp_path: Path, case: UpdateCase) -> None:
    healthy = UPGRADE + answer(find_newer_kernel="6.12 6.12.41-alt1") + trace("activate_staged_sources")
    case.check(create_node(tmp_path, "alt-p11"), "install_packages", healthy)


FAILURE_MARKER = "/run/pvegen-update.failed"


@for_cases(
    UpdateCase("small update", DONE, ["systemd-run", "run_back"]),
    UpdateCase("evacuated", DONE, ["systemd-run"], note("evacuated")),
    UpdateCase("already running", DONE, ["run_back"], succeeding("is_installing")),
    UpdateCase("degraded Ceph", REFUSED, state=answer(describe_ceph_problem="degraded") + "kind=packages"),
    UpdateCase("unit", FAILED, ["systemd-run"], failing="systemd-run"),
    UpdateCase("APT error", FAILED, ["systemd-run"], answer(describe_packages="! no mirror"), text="no mirror"),
    UpdateCase("lost medium", FAILED, ["systemd-run"], succeeding("lacks_medium"), text="no longer mounted"),
    UpdateCase(
        "packages left", FAILED, ["systemd-run"], answer(describe_packages="small text"), files={FAILURE_MARKER: ""}
    ),
    UpdateCase(
        "repair without the lock",
        FAILED,
        ["systemd-run"],
        answer(describe_packages="repair text") + failing("is_quorate") + 'kind=repair; rm "$lock"',
        files={FAILURE_MARKER: None},
    ),
)
def test_only_a_complete_installation_releases_the_lock(tmp_path: Path, case: UpdateCase) -> None:
    healthy = (
        failing("is_installing") + succeeding("follow_log") + answer(describe_packages="- text") + trace("run_back")
    )
    case.check(create_node(tmp_path), "run_packages", healthy + "kind=small")


SOURCES, STAGED = "/etc/apt/sources.list", "/etc/apt/trixie/sources.list"
OLD_SOURCES, NEW_SOURCES = "deb http://mirror/debian bookworm main\n", "deb http://mirror/debian trixie main\n"


@for_cases(
    UpdateCase("healthy", DONE, files={STAGED: NEW_SOURCES}),
    UpdateCase("outdated node", REFUSED, state="outdated_nodes=pve2", files={STAGED: None}),
    UpdateCase("no checker", REFUSED, state="checker=missing", text="is missing", files={STAGED: None}),
    UpdateCase("aborted checker", REFUSED, state=failing("pve8to9"), text="before its summary", files={STAGED: None}),
    UpdateCase("checker objects", REFUSED, state=answer(pve8to9="FAILURES: 1"), files={STAGED: None}),
    UpdateCase("full disk", REFUSED, failing="sed *trixie-security*", files={STAGED: None}),
    UpdateCase(
        "no new release", REFUSED, state=answer(describe_packages="! text") + 'rm "$lock"', files={STAGED: None}
    ),
)
def test_a_refused_upgrade_leaves_no_staged_sources(tmp_path: Path, case: UpdateCase) -> None:
    node = create_node(tmp_path)
    node.write(SOURCES, OLD_SOURCES)
    healthy = answer(pve8to9="FAILURES: 0", describe_packages="upgrade text") + "outdated_nodes=''"
    case.check(node, "try_next_release", healthy)


BOTH_KEPT = {SOURCES: OLD_SOURCES, STAGED: NEW_SOURCES}


@for_cases(
    UpdateCase("finished", DONE, files={SOURCES: NEW_SOURCES, f"{SOURCES}.save": OLD_SOURCES, STAGED: None}),
    UpdateCase("cancelled", DONE, state='rm "$upgrade_started"', files={SOURCES: OLD_SOURCES, STAGED: None}),
    UpdateCase("paused", DONE, state="kind=repair", files=BOTH_KEPT),
    UpdateCase("backup", FAILED, failing="cp", files=BOTH_KEPT),
    UpdateCase("replacement", FAILED, failing="mv", files=BOTH_KEPT),
)
def test_staged_sources_stay_until_they_have_replaced_the_old_ones(tmp_path: Path, case: UpdateCase) -> None:
    node = create_node(tmp_path)
    for path, text in BOTH_KEPT.items():
        node.write(path, text)
    node.write("/etc/apt/sources.list.d/backup/sources.list")
    case.check(node, "finish_staged_sources", ': >"$upgrade_started"')


FINAL_LIST, NEW_BRANCH = "/etc/apt/p11/final.save", "rpm http://mirror p11/branch/noarch classic"
LIST_KEPT = {FINAL_LIST: f"{NEW_BRANCH}\n"}
BRANCH_CHANGE = ["set p11", "rm all", f"add {NEW_BRANCH}"]


@for_cases(
    UpdateCase("healthy", DONE, BRANCH_CHANGE, "try_next_release", files={FINAL_LIST: None}),
    UpdateCase("resumed", DONE, ["set p11", "rm all", "add saved"], f"say saved >{FINAL_LIST}"),
    UpdateCase("unreadable before the upgrade", REFUSED, state="try_next_release", failing="apt-repo list"),
    UpdateCase("unreadable", FAILED, failing="apt-repo list", files={FINAL_LIST: None}),
    UpdateCase("unsaved", FAILED, failing="sync", files={FINAL_LIST: None}),
    UpdateCase("set", FAILED, BRANCH_CHANGE[:1], failing="apt-repo set *", files=LIST_KEPT),
    UpdateCase("add", FAILED, BRANCH_CHANGE, failing="apt-repo add *", files=LIST_KEPT),
    UpdateCase("clean-up", FAILED, BRANCH_CHANGE, failing="mv *.old", files=LIST_KEPT),
)
def test_alt_repositories_are_removed_only_with_a_saved_list(tmp_path: Path, case: UpdateCase) -> None:
    node = create_node(tmp_path, "alt-p11")
    node.mock("apt-repo", f"echo {NEW_BRANCH.replace('p11', 'p10')}")
    healthy = succeeding("check_upgrade") + answer(describe_packages="upgrade text")
    case.check(node, "activate_staged_sources", healthy + "outdated_nodes=''; mkdir -p $staged_sources")


NETWORK_CHANGE = ["enable networking", "disable network", "reboot"]


@for_cases(
    UpdateCase("healthy", DONE, NETWORK_CHANGE),
    UpdateCase("old release", DONE, ["reboot"], answer(get_major_version="7")),
    UpdateCase("etcnet is off", DONE, ["reboot"], failing="systemctl is-enabled *"),
    UpdateCase("links", REFUSED, failing="ip -j -d link show"),
    UpdateCase("addresses", REFUSED, failing="ip -j address show"),
    UpdateCase("VLANs", REFUSED, failing="bridge"),
    UpdateCase("comparison", REFUSED, state=failing("compare_interfaces_file")),
    UpdateCase("syntax", REFUSED, state=answer(list_interfaces_errors="error")),
    UpdateCase("no DHCP client", REFUSED, state=succeeding("has_interfaces_keyword"), text="dhcp-client"),
    UpdateCase("ifupdown2", FAILED, ["enable networking", "enable ifupdown2"], failing="systemctl enable *"),
    UpdateCase("etcnet", FAILED, NETWORK_CHANGE[:2], failing="systemctl disable *"),
)
def test_alt_reboots_only_with_one_working_network_manager(tmp_path: Path, case: UpdateCase) -> None:
    node = create_node(tmp_path, "alt-p11")
    for program in ("ip", "bridge"):
        node.mock(program, """echo '[{"ifname": "br0", "ifalias": "vlan_filtering 1"}]'""")
    healthy = succeeding("getent", "describe_etcnet_files", "compare_interfaces_file", "ifreload", "get_next_kernel")
    case.check(node, "run_reboot", healthy + failing("has_interfaces_keyword"))


@for_cases(
    UpdateCase("complete", DONE),
    UpdateCase("packages are left", FAILED, state="kind=small", text="Some packages were not installed"),
    UpdateCase("updates remain after a repair without the lock", DONE, state='kind=small; rm "$lock"'),
    UpdateCase("repair has failed without the lock", FAILED, state='kind=repair; rm "$lock"', text="not be configured"),
)
def test_only_an_update_must_install_all_packages(tmp_path: Path, case: UpdateCase) -> None:
    case.check(create_node(tmp_path), "require_complete_installation")
