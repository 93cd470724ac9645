"""A report is untrusted: what `pvegen medium` accepts from it, and which repositories it then selects."""

from __future__ import annotations

import base64
import contextlib
from dataclasses import replace
from pathlib import Path

import pytest
from helpers import workstation
from helpers.account_support import format_table
from helpers.medium_support import format_report
from helpers.messages import has_command_message
from helpers.properties import limit_examples
from helpers.scripted_ssh_support import fail, make_cluster, succeed
from hypothesis import given, strategies

from pvegen.describe.model.kinds_cluster import SOURCE
from pvegen.main import run
from pvegen.medium.package_data import parse_package_data
from pvegen.medium.repositories import Mirrors, select_vendor_repositories
from pvegen.messages.errors import UserError, run_with_error_handling
from pvegen.node_output.cluster_report import parse_report
from pvegen.remote import package_report
from pvegen.targets import load_builtin_target

OPTIONS = {"system": "http://mirror/debian", "proxmox": "http://mirror/debian/pve"}
ARGUMENTS = ["--system", "file:///nonexistent", "--proxmox", "file:///nonexistent"]


def format_data(*lines: str, manager: str = "9.0.1", ceph: str = "") -> bytes:
    start = ["pvegen-packages 1", "cluster small", "architecture amd64"]
    for name, version in (("pve-manager", manager), ("ceph-base", ceph)):
        if version:
            start += [f"status Package: {name}", "status Status: install ok installed", f"status Version: {version}"]
            start += ["status"]
    return "\n".join([*start, *lines, "end", ""]).encode()


def select(folder: Path, data: bytes, target: str = "pve-9", tables: str = "", **options: str) -> dict[str, str]:
    """Returns the URL and the components of each repository."""
    view = workstation.load_view_from_text(workstation.describe_small_cluster(target=target) + tables, folder)
    mirrors = Mirrors({key: SOURCE.parse(url) for key, url in options.items()}, {})
    nodes = [parse_package_data("report", data, "pve1", "small")]
    found = select_vendor_repositories(view, load_builtin_target(target), nodes, mirrors)
    return {one.folder.partition("/")[2]: " ".join([one.url, *one.components]) for one in found}


@pytest.mark.parametrize(
    "data",
    [
        format_data("architecture ../../etc"),
        format_data('architecture amd64"; Dir "/'),
        format_data("status  continued"),
        format_data("pin #include /etc/passwd"),
        format_data("status Package: \x1b[2J"),
        format_data("key /a not base64!"),
        format_data(f"key /a {base64.b64encode(b'-----BEGIN' * 101).decode()}"),
        format_data(f"option APT::Default-Release {'a' * 201}"),
        format_data("option APT::Default-Release"),
        format_data()[:-4],
        format_data().replace(b"packages 1", b"packages 2"),
    ],
    ids=range(11),
)
def test_invalid_package_data_is_rejected(data: bytes) -> None:
    with pytest.raises(UserError) as error:
        parse_package_data("report", data, "pve1", "small")
    assert has_command_message(str(error.value), "medium", "damaged")


@limit_examples(60)
@given(
    strategies.lists(
        strategies.tuples(
            strategies.sampled_from(["architecture", "option", "status", "pin", "key", "ceph", "components", "x"]),
            strategies.text("aZ9=:. /-\n", max_size=12),
        ),
        max_size=3,
    )
)
def test_any_package_data_is_parsed_or_rejected(records: list[tuple[str, str]]) -> None:
    with contextlib.suppress(UserError):
        node = parse_package_data("report", format_data(*map(" ".join, records)), "pve1", "small")
        assert node.state.architectures == ("amd64",) and node.state.get_major_version("pve-manager") == 9


def test_a_report_chooses_no_host_path_or_further_option(tmp_path: Path) -> None:
    hostile = format_data("components contrib ../x http://evil", "ceph ../../evil", "option Dir::Bin::Methods /tmp")
    assert (
        parse_package_data("", hostile, "", "small").state == parse_package_data("", format_data(), "", "small").state
    )
    assert select(tmp_path, hostile, **OPTIONS) == {
        "ceph-tentacle": "http://mirror/debian/ceph-tentacle no-subscription",
        "proxmox": "http://mirror/debian/pve pve-no-subscription",
        "security": "http://mirror/debian-security main non-free-firmware contrib",
        "system": "http://mirror/debian main non-free-firmware contrib",
    }


@pytest.mark.parametrize(
    ("target", "data", "expected"),
    [
        ("pve-8", format_data(), []),
        ("pve-8", format_data("ceph quincy"), ["ceph-quincy"]),
        ("pve-8", format_data("ceph quincy", ceph="18.2.4-pve3"), ["ceph-reef"]),
        ("pve-9", format_data("ceph quincy"), ["ceph-tentacle"]),
        ("pve-9", format_data("ceph squid"), ["ceph-squid"]),
        ("pve-9", format_data(ceph="20.2.0"), ["ceph-tentacle"]),
        ("pve-9", format_data(ceph="21.2.0"), ["ceph-umbrella"]),
        ("pve-9", format_data("ceph squid", "ceph vampire", ceph="22.2.0"), ["ceph-vampire"]),
    ],
    ids=range(8),
)
def test_the_ceph_release_is_that_of_the_nodes(tmp_path: Path, target: str, data: bytes, expected: list[str]) -> None:
    assert [name for name in select(tmp_path, data, target, **OPTIONS) if "ceph" in name] == expected


def test_a_described_http_mirror_needs_no_option_and_an_option_overrides_it(tmp_path: Path) -> None:
    tables = format_table("[packages]", system="http://site/debian", proxmox="https://site/pve pve-enterprise")
    found = select(tmp_path, format_data("ceph squid"), tables=tables, system="http://other/debian")
    assert found["proxmox"] == "https://site/pve pve-enterprise"
    assert found["ceph-squid"] == "https://site/ceph-squid enterprise"
    assert found["system"].startswith("http://other/debian ")


@pytest.mark.parametrize(
    ("key", "target", "report", "arguments", "status"),
    [
        ("unsupported", "alt-p11", b"", [], 1),
        ("no_report", "pve-9", b"text", ARGUMENTS, 1),
        ("no_url", "pve-9", format_report(pve1=format_data()), [], 1),
        ("other_cluster", "pve-9", format_report(other=format_data()), ARGUMENTS, 1),
        ("other_cluster", "pve-9", format_report(pve1=format_data().replace(b"small", b"large")), ARGUMENTS, 1),
        ("other_release", "pve-9", format_report(pve1=format_data(manager="7.4")), ARGUMENTS, 1),
        ("no_ceph", "pve-9", format_report(pve1=format_data(manager="8.4", ceph="18.2")), ARGUMENTS, 1),
        ("invalid_url", "pve-9", b"", ["--proxmox", "https://user:SECRET@mirror.invalid/pve"], 2),
        ("no_ceph", "pve-9", format_report(pve1=format_data("ceph reef", ceph="18.2")), ARGUMENTS, 1),
        ("invalid_url", "pve-9", b"", ["--proxmox", "enterprise"], 2),
        ("invalid_url", "pve-9", b"", ["--repository", "vendor"], 2),
        ("invalid_mount", "pve-9", b"", ["--mount", "/my usb"], 2),
        ("unknown_repository", "pve-9", b"", ["--repository", "vendor=file:///nonexistent"], 2),
        ("report_or_first_visit", "pve-9", b"", ["--first-visit"], 2),
        ("keyring_with_report", "pve-9", b"", ["--keyring", "report"], 2),
        ("no_apt", "pve-9", b"", [], 1),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_bad_input_is_refused_before_apt_runs(
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    key: str,
    target: str,
    report: bytes,
    arguments: list[str],
    status: int,
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("shutil.which", lambda _: key != "no_apt")
    monkeypatch.delattr("subprocess.run")
    Path("cluster.toml").write_text(workstation.describe_small_cluster(target=target))
    Path("report").write_bytes(report)
    assert run_with_error_handling(run, ["medium", "report", ".", *arguments]) == status
    output = " ".join(capsys.readouterr().err.split())
    assert has_command_message(output, "medium", key) and "SECRET" not in output


def test_a_report_over_ssh_has_the_data_of_all_nodes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "update.sh").write_text("updater")
    cluster = replace(make_cluster(), folder=tmp_path)
    monkeypatch.setattr(package_report, "require_all_nodes", lambda _: None)
    for node in cluster.nodes:
        monkeypatch.setattr(node.ssh, "run", lambda *_: succeed(f"Welcome.{format_data().decode()}"))
    report = parse_report("report", package_report.fetch_package_report(cluster))
    assert report.files == {f"{name}.packages": format_data() for name in cluster.names}
    with pytest.raises(UserError) as error:
        report.list_files("receipt")
    assert has_command_message(str(error.value), "cluster_report", "only_for_medium")
    monkeypatch.setattr(cluster.nodes[1].ssh, "run", lambda *_: fail("Unknown argument", 64))
    with pytest.raises(UserError) as error:
        package_report.fetch_package_report(cluster)
    assert has_command_message(str(error.value), "run", "no_package_data", node="pve2")


@pytest.mark.parametrize(
    "keys", [{"ceph": "no-subscription", "ceph_release": "tentacle"}, {"ceph": "file:///usb/ceph-tentacle"}]
)
def test_the_described_ceph_release_precedes_the_installers_entry(tmp_path: Path, keys: dict[str, str]) -> None:
    assert "ceph-tentacle" in select(
        tmp_path, format_data("ceph squid"), tables=format_table("[packages]", **keys), **OPTIONS
    )


@pytest.mark.parametrize(("folder", "status", "key"), [("unmounted", 1, "no_folder"), (".", 4, "absent")])
def test_a_missing_folder_or_node_is_named(
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    folder: str,
    status: int,
    key: str,
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("shutil.which", lambda _: True)
    monkeypatch.setattr("pvegen.commands.medium.create_medium", lambda *_: None)
    Path("cluster.toml").write_text(workstation.describe_small_cluster(target="pve-9", nodes=["pve1", "pve2"]))
    Path("report").write_bytes(format_report(pve1=format_data()))
    assert run_with_error_handling(run, ["medium", "report", folder, *ARGUMENTS]) == status
    assert has_command_message(" ".join("".join(capsys.readouterr()).split()), "medium", key)


@pytest.mark.parametrize(
    ("file", "data", "status", "key"),
    [
        ("pve2.packages", format_data(), 0, "complete_for_node"),
        ("pve2.packages", format_report(pve1=format_data(), pve2=format_data()), 0, "unjoined"),
        ("pve3.packages", format_data(), 1, "unknown_node"),
        ("pve2.packages", b"", 1, "damaged"),
        ("pve2.packages", format_data().replace(b"small", b"large"), 1, "other_cluster"),
    ],
    ids=["node", "report", "unknown node", "empty", "other cluster"],
)
def test_a_node_outside_the_cluster_brings_its_own_package_data(
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    file: str,
    data: bytes,
    status: int,
    key: str,
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("shutil.which", lambda _: True)
    monkeypatch.setattr("pvegen.commands.medium.create_medium", lambda *_: None)
    Path("cluster.toml").write_text(workstation.describe_small_cluster(target="pve-9", nodes=["pve1", "pve2"]))
    Path(file).write_bytes(data)
    assert run_with_error_handling(run, ["medium", file, ".", *ARGUMENTS]) == status
    assert has_command_message(" ".join("".join(capsys.readouterr()).split()), "medium", key)
