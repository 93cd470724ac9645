"""APT verifies a mirror's TLS certificate with the CAs that the node trusts after the run, and with no others."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from helpers.apt_shell_support import AptShellRunner
from helpers.company_ca import get_certificates
from helpers.medium_support import DEBIAN_KEYRING, publish, serve
from helpers.messages import has_script_message

pytestmark = [pytest.mark.not_quick, pytest.mark.needs("apt-get", "gpg", "openssl")]

START = "phase=need step_names='install files'\ninstalled() { :; }\nneed_idle_package_manager() { :; }\n"
DESCRIBE_CA = "remember_apt_authorities files </root/company.crt"
DESCRIBE_OTHER = "remember_apt_authorities files </root/other.crt"


@pytest.fixture
def node(tmp_path: Path) -> Iterator[AptShellRunner]:
    node = AptShellRunner(tmp_path)
    company = get_certificates("127.0.0.1")
    node.write("/root/company.crt", company.authority)
    node.write("/root/other.crt", get_certificates("127.0.0.2").authority)
    publish(tmp_path / "www", "trixie", "main", "debian", ["tool 1"])
    with serve(tmp_path / "www", node.write("/root/server.pem", company.server)) as server:
        node.write("/etc/apt/sources.list", f"deb [signed-by=/{DEBIAN_KEYRING}] {server.url} trixie main\n")
        yield node


def simulate_installation(node: AptShellRunner, commands: str) -> str:
    return node.run(f"{START}{commands}\nwant_packages tool ''; show; echo \"failures: $bad\"").stdout


@pytest.mark.parametrize(
    "commands",
    [
        DESCRIBE_CA,
        f"install -D /root/company.crt /etc/ssl/certs/ca-certificates.crt; {DESCRIBE_OTHER}",
        f"""{DESCRIBE_OTHER}
        remember_apt_file /etc/apt/company.crt cat /root/company.crt
        remember_apt_file /etc/apt/apt.conf.d/80ca echo 'Acquire::https::CAInfo "/etc/apt/company.crt";'""",
    ],
    ids=["described", "already trusted", "in the configuration of APT"],
)
def test_a_ca_that_the_node_will_trust_is_accepted(node: AptShellRunner, commands: str) -> None:
    assert simulate_installation(node, commands).endswith("failures: 0\n")


@pytest.mark.parametrize("commands", [DESCRIBE_OTHER, f"only=install; {DESCRIBE_CA}"], ids=["other CA", "other step"])
def test_any_other_ca_is_refused_with_the_command_that_installs_it(node: AptShellRunner, commands: str) -> None:
    output = simulate_installation(node, commands)
    assert has_script_message(output, "packages.certificate_do") and "apply --only files" in output
    assert output.endswith("failures: 1\n")
