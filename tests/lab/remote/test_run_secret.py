"""`pvegen run secret` with real ssh and real Proxmox VE."""

from __future__ import annotations

from pathlib import Path

import pytest
from scripts.certificate_support import CUSTOM, Authority, list_served_certificates
from scripts.workstation import SSHWorkstation

from lab import real
from lab.conftest import MakeLab
from lab.descriptions import description

pytestmark = [pytest.mark.lab, pytest.mark.real]

PASSWORD, CREDENTIALS = "Sя cret*$(x) 'q'", "CF_Token=credential-of-the-dns-api\n"
TOKEN = "token/monitor@pve!prometheus"
TABLES = """
[[user]]
name = "anna@pve"

[[user]]
name = "monitor@pve"

[[token]]
user = "monitor@pve"
name = "prometheus"
privsep = false

[[acme.plugin]]
id = "zone"
api = "cf"
"""
API = "curl -s -k -o /dev/null -w '%{http_code}' https://127.0.0.1:8006/api2/json"


def test_each_kind_of_secret_is_set_from_the_workstation(lab: MakeLab, tmp_path: Path) -> None:
    nodes = lab(description(real.get_target(), [CUSTOM]) + TABLES)
    node, pair = nodes["pve1"], Authority(tmp_path).issue()
    workstation = SSHWorkstation(nodes, tmp_path, lambda number: f"10.0.0.{10 + number}")
    applied = workstation.pvegen("run", "apply")
    assert applied.returncode == 4 and ".sh secret" not in applied.stdout, applied.stdout + applied.stderr
    missing = workstation.pvegen("run", "secret")
    assert missing.returncode == 4 and missing.stderr.count("\n  pvegen run secret ") == 4, missing.stderr

    def set_secret(*words: str, given: str = "") -> str:
        done = workstation.pvegen("run", "secret", *words, given=given)
        assert done.returncode == 0, done.stderr
        return done.stdout

    set_secret("user/anna@pve", given=f"{PASSWORD}\n")
    login = f"{API}/access/ticket -d username=anna@pve --data-urlencode password@-"
    assert node.run(login, stdin=PASSWORD).stdout == "200"

    token = set_secret(TOKEN).strip()
    assert node.run(f"{API}/version -H @-", stdin=f"Authorization: PVEAPIToken={token}").stdout == "200"
    again = workstation.pvegen("run", "secret", TOKEN)
    assert (again.returncode, again.stdout) == (1, ""), again.stderr

    set_secret("acme/zone", given=CREDENTIALS)
    assert "credential-of" in node.run("pvenode acme plugin config zone --output-format json").stdout

    (tmp_path / "chain.pem").write_text(pair.pem)
    wrong = workstation.pvegen("run", "secret", "certificate", "--cert-file", "chain.pem")
    assert wrong.returncode == 1 and "chain.pem" in wrong.stderr and "/dev/" not in wrong.stderr, wrong.stderr
    set_secret("certificate", "--cert-file", "chain.pem", "--key-file", "-", given=pair.key)
    assert list_served_certificates(node) == pair.pem

    values = "\n".join([PASSWORD, token.partition("=")[2], CREDENTIALS.strip(), pair.key_line])
    assert (
        node.run("grep -r -s -l -D skip -F -f - /root /run /tmp /var/tmp /var/log /var/lib/pvegen", stdin=values).stdout
        == ""
    )
    assert workstation.pvegen("run", "secret").returncode == 0
    print(applied.stdout, missing.stderr, again.stderr, wrong.stderr)
