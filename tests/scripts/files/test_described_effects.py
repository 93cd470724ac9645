"""Tests that described files, services and sysctl values stay in effect, and that one entry cannot block the others."""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.plan_support import apply_plan, make_plan

from .test_host_files import format_file, install, list_faults, run

pytestmark = pytest.mark.sandbox

UNIT = "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart={0}\nExecReload={0}\n[Install]\nWantedBy=multi-user.target\n"
FORWARDING = "/proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv4/conf/lo/forwarding"
BANNER = f"""
{"-" * 78}

Welcome to the Proxmox Virtual Environment. Please use your web browser to{" "}
configure this server - connect to:

  https://10.0.0.251:8006/

{"-" * 78}

"""


def format_service(name: str, state: str = "running") -> str:
    return f'[[service]]\nname = "{name}"\nstate = "{state}"\n'


def supply_secret(box: Sandbox, path: str) -> support.Run:
    return support.run(box, "secret", f"file{path}", "--data-file", "/dev/stdin", stdin=b"value\n")


@pytest.fixture(scope="module")
def node() -> Iterator[Sandbox]:
    with Sandbox("pve-9:iso-lvm", "pve1") as box:
        yield box


@pytest.fixture
def box(node: Sandbox) -> Sandbox:
    node.remove(support.STATE)
    return node


@pytest.mark.weekly
def test_forwarding_follows_the_description_whatever_the_order_and_the_undo(box: Sandbox) -> None:
    """The sandbox has a network namespace of its own, so these are settings of the real kernel."""

    def apply_settings(*settings: str) -> list[str]:
        install(box, "[sysctl]\n" + "".join(f"net.ipv4.{line}\n" for line in settings) if settings else "")
        make_plan(box, "--only", "sysctl")
        apply_plan(box, "--only", "sysctl").expect(0)
        return box.run(f"cat {FORWARDING}").stdout.split()

    box.run("for value in 1 0; do echo $value >/proc/sys/net/ipv4/ip_forward; done").check()
    assert apply_settings("ip_forward = 1", "conf.lo.forwarding = 0") == ["1", "0"]
    assert box.read("/etc/sysctl.d/zz-pvegen.conf").endswith("ip_forward = 1\nnet.ipv4.conf.lo.forwarding = 0\n")
    # Turning forwarding off and on again would have reset the interface.
    assert apply_settings("conf.all.forwarding = 1") == ["1", "0"]
    assert apply_settings("conf.lo.forwarding = 1") == ["0", "1"]
    assert apply_settings() == ["0", "0"]


def test_deleting_the_unit_file_of_a_running_service_is_refused(box: Sandbox) -> None:
    content, fan = UNIT.format("/bin/true"), format_service("fan")
    install(box, format_file("/etc/systemd/system/fan.service", content=content), fan)
    run(box, "apply").expect(0)
    run(box, "apply", step="units").expect(0)
    install(box, fan)
    assert list_faults(run(box, "apply").expect(78)) == ["service.file_deleted"]
    install(box)
    assert make_plan(box, "--from", "units").count("run systemctl stop fan") == 1
    install(box, fan)
    box.put("/usr/lib/systemd/system/fan.service", content)
    run(box, "apply").expect(0)
    assert box.run("systemctl is-active fan").stdout == "active\n"


def test_secret_changes_only_its_own_file(box: Sandbox) -> None:
    secret = format_file("/etc/one.secret", secret=True)
    install(box, secret, format_file("/etc/old.conf", content="old\n"))
    run(box, "apply").expect(0)
    install(box, secret, format_file("/etc/new.conf", content="new\n"))
    assert supply_secret(box, "/etc/one.secret").expect(0).changes == 1
    assert [box.exists(f"/etc/{name}") for name in ("one.secret", "old.conf", "new.conf")] == [True, True, False]


def test_services_that_lack_their_secret_file_do_not_stop_apply(box: Sandbox) -> None:
    unit = UNIT.format("/bin/cat /etc/vpn.key")
    for name, text in {"vpn": unit, "relay": unit, "later": UNIT.format("/bin/true")}.items():
        box.put(f"/usr/lib/systemd/system/{name}.service", text)
    box.run("touch /etc/vpn.key; systemctl start relay; rm /etc/vpn.key").check()
    files = (
        format_file("/etc/vpn.key", secret=True),
        format_file("/etc/relay.key", secret=True, reload="relay"),
        format_file("/etc/relay.conf", content="key /etc/relay.key\n", reload="relay"),
    )
    install(box, *files, format_service("vpn"), format_service("later"))
    assert "relay has not loaded" in run(box, "apply").expect(0).stdout
    assert "vpn did not start" in run(box, "apply", step="units").expect(0).stdout
    assert box.run("systemctl is-active vpn later").stdout.split() == ["failed", "active"]
    for path in ("/etc/vpn.key", "/etc/relay.key"):
        supply_secret(box, path).expect(0)
    run(box, "apply", step="units").expect(0)
    run(box, "verify").expect(0)
    # With the secret in place, a failure to start is an error again.
    box.put("/usr/lib/systemd/system/vpn.service", UNIT.format("/bin/false"))
    box.run("systemctl stop vpn; systemctl daemon-reload").check()
    run(box, "apply", step="units").expect(1)


@pytest.mark.weekly
def test_a_user_cannot_block_apply_from_their_home(box: Sandbox) -> None:
    box.run("install -d -o daemon /home/ben").check()
    names = ("edited", "hard", "link", "pipe")
    files = [format_file(f"/home/ben/{name}", content="one\n") for name in names]
    install(box, *files, format_file("/home/ben/folder", directory=True))
    run(box, "apply").expect(0)
    box.run("""cd /home/ben && rm -r link pipe folder && ln -s /etc/passwd link && mkfifo pipe && ln -s /etc folder &&
        ln hard other && echo mine >edited""").check()
    before = box.run("stat -c '%n %F %s' /home/ben/* /etc/passwd").stdout
    changed = [entry.replace("one", "two") for entry in files]
    install(box, *changed, format_file("/home/ben/folder", directory=True), format_file("/opt/later", content="x"))
    assert run(box, "apply").expect(0).changes == 1 and box.exists("/opt/later")
    assert box.run("stat -c '%n %F %s' /home/ben/* /etc/passwd").stdout == before
    assert list_faults(run(box, "verify").expect(1)) == [
        "file.by_hand", "file.hard_links", "file.not_plain", "file.not_plain", "files.no_directory",
    ]  # fmt: skip
    assert run(box, "apply", "--overwrite").expect(0).changes == 2


@pytest.mark.weekly
def test_the_banner_of_pvebanner_is_reported_and_is_no_manual_edit(box: Sandbox) -> None:
    box.put("/usr/lib/systemd/system/pvebanner.service", UNIT.format("/bin/true"))
    box.run("systemctl enable pvebanner").check()
    issue = format_file("/etc/issue", content="Authorized use only\n")
    install(box, issue)
    run(box, "apply").expect(0)
    assert list_faults(run(box, "verify").expect(1)) == ["files.banner"]
    box.put("/etc/issue", "a manual edit\n")
    assert list_faults(run(box, "apply").expect(78)) == ["file.by_hand"]
    box.put("/etc/issue", BANNER)
    install(box, issue, format_service("pvebanner", "masked"))
    run(box, "apply").expect(0)
    run(box, "verify").expect(0)
    box.put("/etc/issue", BANNER)
    install(box)
    assert run(box, "apply").expect(0).changes == 0 and box.read("/etc/issue") == BANNER
    assert "\nfiles " not in support.run(box, "steps", tap=False).stdout


@pytest.mark.parametrize(
    ("step", "tables", "count"),
    [
        ("files", format_file("/etc/found", content="x") + format_file("/srv/found", directory=True, mode="700"), 2),
        ("units", format_service("found"), 1),
    ],
    ids=["files", "units"],
)
def test_entries_that_are_already_satisfied_are_taken_over(box: Sandbox, step: str, tables: str, count: int) -> None:
    box.put("/usr/lib/systemd/system/found.service", UNIT.format("/bin/true"))
    box.run("printf x >/etc/found; install -d -m 700 /srv/found; systemctl enable --now found").check()
    install(box, tables)
    assert make_plan(box, "--only", step).count(f"\nchange {step} record ") == count
    run(box, "verify", step=step).expect(0)
    assert apply_plan(box, "--only", step).expect(0).changes == count
    run(box, "check", step=step).expect(0)
    install(box)
    assert run(box, "apply", step=step).expect(0).changes == 0
    assert box.run("cat /etc/found; systemctl is-active found").stdout == "xactive\n"


def test_a_cron_job_whose_user_does_not_exist_fails_verify(box: Sandbox) -> None:
    jobs = "MAILTO=root\n# 0 3 * * 0 old job\n0 3 * * 0 zpool scrub tank\n@daily nobody true\n@daily 0 true\n"
    install(box, format_file("/etc/cron.d/site", content=jobs))
    run(box, "apply").expect(0)
    verified = run(box, "verify").expect(1)
    assert list_faults(verified) == ["cron.users"]
    assert re.findall(r"line (\d+)", verified.stdout) == ["3", "5"]


def test_a_cron_table_that_has_kept_an_unsuitable_mode_fails_verify(box: Sandbox) -> None:
    job = "0 3 * * * root true\n"
    box.put("/etc/cron.d/found", job, 0o664)
    new = format_file("/etc/cron.d/new", content=job)
    install(box, new, format_file("/etc/cron.d/found", content=job))
    run(box, "apply").expect(0)
    assert list_faults(run(box, "verify").expect(1)) == ["files.root_only"]
    install(box, new, format_file("/etc/cron.d/found", content=job, mode="0644"))
    run(box, "apply").expect(0)
    run(box, "verify").expect(0)
