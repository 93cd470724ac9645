"""Tests web interface access rules: the values that PVE reads, and that the administrator is not locked out."""

from __future__ import annotations

import pytest
from sandbox import Sandbox

from scripts import support

pytestmark = [pytest.mark.sandbox, pytest.mark.core]

TEXT = support.ONE.format(target="pve-9") + '[web]\nallow = ["10.0.0.0/24"]\n'
FILE = "/etc/default/pveproxy"


def test_web_access_rules_are_applied_unless_they_lock_out_the_administrator() -> None:
    def apply(admin: str) -> str:
        """Applies as if over ssh from ADMIN. read_proxy_config of PVE::APIServer::Utils reads the file with bash."""
        words = (
            f"SSH_CONNECTION='{admin} 50022 10.0.0.251 22' sh {support.PLACE} apply --only web --tap; echo status $?"
        )
        return box.run(words, timeout=90).stdout

    with Sandbox("pve-9", "pve1", files={FILE: 'LISTEN_IP="10.0.0.251"\n'}) as box:
        box.put(support.PLACE, support.build(TEXT)["pve1"])
        refused = apply("10.9.0.1")
        assert "your address 10.9.0.1 would be locked out of the web interface" in refused and "status 78" in refused
        assert "status 0" in apply("10.0.0.9")
        read = box.run(f"bash -c '. {FILE}; echo $LISTEN_IP $ALLOW_FROM $DENY_FROM $POLICY'").stdout
        assert read == "10.0.0.251 127.0.0.0/8,::1/128,10.0.0.0/24,10.0.0.251/32 deny\n"
        assert ["systemctl", "restart", "pveproxy", "spiceproxy"] in box.calls("systemctl")
        support.run(box, "rollback", "--only", "web").expect(0)
        assert box.read(FILE) == 'LISTEN_IP="10.0.0.251"\n'

        box.run("systemctl mask --now spiceproxy").check()
        assert "status 0" in apply("10.0.0.9")
        assert ["systemctl", "restart", "pveproxy"] in box.calls("systemctl")
