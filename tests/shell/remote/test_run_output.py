"""Tests the output of `pvegen run`: the commands of a dry run, and the hint about the next command."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from helpers.messages import has_command_message
from helpers.run_support import NODES, SSH, MockSshWorkstation

from pvegen.node_output import digest


@pytest.fixture
def admin_host(tmp_path: Path) -> MockSshWorkstation:
    return MockSshWorkstation(tmp_path)


def execute_dry_run_output(admin_host: MockSshWorkstation, *arguments: str) -> None:
    """Runs the output of --dry-run in a shell, with logins that print no banner."""
    printed = admin_host.run("--dry-run", *arguments)
    assert (printed.returncode, printed.stderr) == (0, "") and not (admin_host.folder / "log").exists(), printed
    admin_host.install_program(
        "ssh", SSH.replace("LOGIN", "sh").replace("-T)", "-t)").replace("echo 'Welcome to this node.'", "")
    )
    path = f"{admin_host.folder}/bin:/usr/bin:/bin"
    done = subprocess.run(
        ["sh", "-eu"],
        input=printed.stdout,
        cwd=admin_host.folder,
        env={"PATH": path},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done


def test_the_commands_of_a_dry_run_can_be_run_manually(admin_host: MockSshWorkstation) -> None:
    execute_dry_run_output(admin_host, "apply")
    calls = admin_host.list_calls()
    assert calls == {name: ["apply --only trust --quiet"] * (name != "pve1") + ["apply --quiet"] for name in NODES}
    keys = (admin_host.get_node_folder("pve1") / "root/.ssh/authorized_keys").read_text()
    assert "KEY2 root@pve2\n" in keys and "KEY3 root@pve3\n" in keys
    assert (
        admin_host.get_node_folder("pve3") / "root/.ssh/known_hosts"
    ).read_text() == "10.0.0.1 ssh-rsa HOST1 root@pve1\n"
    kept = admin_host.folder / "receipts" / "mypve" / "pve2.receipt"
    assert kept.read_bytes() == (admin_host.get_node_folder("pve2") / "apply.receipt").read_bytes()


def test_dry_run_commands_pass_the_fingerprint_to_a_node_that_joins_through_the_api(
    admin_host: MockSshWorkstation,
) -> None:
    manifest = admin_host.folder / "dist" / "mypve" / "manifest.toml"
    manifest.write_text(manifest.read_text().replace('join = "ssh"', 'join = "api"'))
    known = ":".join(["AB"] * 32)
    (admin_host.get_node_folder("pve1") / "behave").write_text(
        f"""[ "$call" != fingerprint ] || {{ echo 'fingerprint = "{known}"'; exit; }}\n"""
    )
    execute_dry_run_output(admin_host, "apply", "--node", "pve2")
    assert admin_host.list_calls()["pve1"] == ["fingerprint"]
    assert admin_host.list_calls()["pve2"] == [f"apply --quiet --fingerprint {known}"]


def test_a_dry_run_fits_on_a_screen(admin_host: MockSshWorkstation) -> None:
    assert len(admin_host.run("apply", "--dry-run").stdout.splitlines()) < 25


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("call", "last"),
    [
        ("check", "Nothing to change. To verify the cluster: pvegen run verify"),
        ("apply", "Done. To verify the cluster: pvegen run verify"),
        (
            "verify",
            "Cluster complete: every node of mypve ran the current build and is as described, and no fault was found.",
        ),
    ],
)
def test_only_the_last_line_names_the_next_command(admin_host: MockSshWorkstation, call: str, last: str) -> None:
    output = admin_host.run(call).stdout
    assert output.splitlines()[-2:] == ["", last]
    assert "not complete" not in output and not has_command_message(output, "receipts", "todo")


@pytest.mark.not_quick
def test_the_suggested_next_command_keeps_the_host_option(admin_host: MockSshWorkstation) -> None:
    admin_host.get_node_folder("pve3").rename(admin_host.folder / "mgmt3")
    output = admin_host.run("apply", "--host", "pve3=mgmt3").stdout
    assert output.endswith("pvegen run verify --host pve3=mgmt3\n")


@pytest.mark.not_quick
def test_the_advice_for_a_failed_node_names_pvegen_run_and_not_the_script(admin_host: MockSshWorkstation) -> None:
    (admin_host.get_node_folder("pve2") / "behave").write_text("status=1\n")
    path = admin_host.get_node_folder("pve2") / "verify.receipt"
    path.write_bytes(mark_receipt_failed(path.read_bytes()))
    output = admin_host.run("verify").stdout
    assert "then `pvegen run verify`" in " ".join(output.split()) and ".sh verify" not in output


def mark_receipt_failed(receipt: bytes) -> bytes:
    """Returns the receipt that the same run would have written if it had failed."""
    body = receipt.rpartition(b"digest ")[0].replace(b"status 0\n", b"status 1\n")
    return body + f"digest {digest.compute_short_digest(body)}\n".encode()
