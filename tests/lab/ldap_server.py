"""A real directory for a lab: Debian's OpenLDAP, on the loopback interface of a node. It allows no anonymous search."""

from __future__ import annotations

from typing import Any

from . import addons
from .cluster import Lab
from .node import Node

BASE = "dc=example,dc=org"
USER_PASSWORD = "in-the-directory"
_CONFIG = f"""\
include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
moduleload /usr/lib/ldap/back_mdb
TLSCertificateFile /usr/local/share/ca-certificates/ldap.crt
TLSCertificateKeyFile /srv/ldap/key
database mdb
directory /srv/ldap
suffix {BASE}
rootdn gidNumber=0+uidNumber=0,cn=peercred,cn=external,cn=auth
access to * by users read by anonymous auth
"""
_START = """set -e
systemctl stop slapd
mkdir -p /srv/ldap /run/slapd
echo '127.0.0.2 ldap.example.org' >>/etc/hosts
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=ldap.example.org -addext subjectAltName=DNS:ldap.example.org \\
    -keyout /srv/ldap/key -out /usr/local/share/ca-certificates/ldap.crt
update-ca-certificates
systemd-run --service-type=forking slapd -f /etc/ldap/lab.conf -h 'ldaps://127.0.0.2 ldapi://'
"""


class LdapLab(Lab):
    """A lab whose nodes have OpenLDAP."""

    def install(self, name: str, **more: Any) -> Node:
        node = super().install(name, **more)
        *upper, root = node.lowers
        node.lowers = (*upper, addons.install_packages(root, ["slapd", "ldap-utils"]), root)
        return node


def start_ldap_server(node: Node, bind_password: str) -> None:
    """Serves ldaps://ldap.example.org, with the account cn=proxmox, the users ivan and olga, and ivan's group ops."""
    node.put("/etc/ldap/lab.conf", _CONFIG)
    node.run(_START, timeout=300).check()
    change_directory(
        node,
        f"dn: {BASE}\nobjectClass: domain",
        f"dn: cn=proxmox,{BASE}\nobjectClass: applicationProcess\nobjectClass: simpleSecurityObject\n"
        f"userPassword: {bind_password}",
        *(
            f"dn: uid={name},{BASE}\nobjectClass: inetOrgPerson\ncn: {name}\nsn: {name}\nuserPassword: {USER_PASSWORD}"
            for name in ("ivan", "olga")
        ),
        f"dn: cn=ops,{BASE}\nobjectClass: groupOfNames\nmember: uid=ivan,{BASE}",
    )


def change_directory(node: Node, *records: str) -> None:
    """Applies LDIF records. One without a changetype adds its entry."""
    node.run("ldapadd -Y EXTERNAL -H ldapi://", stdin="\n\n".join(records) + "\n").check()
