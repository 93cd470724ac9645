"""Finds the CA certificates that a node script installs after its packages. APT may need them to reach a mirror."""

import re

from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.tables.files.template import collect_values, fill_template
from pvegen.targets import Target

# update-ca-certificates trusts these files.
_LOCAL_CA_PATH = re.compile(r"/usr/local/share/ca-certificates/.+\.crt")
_CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----", re.ASCII)


def list_described_authorities(view: View, target: Target, node: NodeView) -> list[dict[str, str]]:
    """Return the name of each step that makes the node trust further CAs, with their PEM text.

    The list is empty on ALT, whose APT is not known to accept a file of CAs.
    """
    if target.release["package_manager"] != "dpkg":
        return []
    texts = {
        "files": _join_trusted_files(view, node),
        "acme-ca": "\n".join(account.ca for account in view.description.acme.account if account.ca),
    }
    certificates = {step: _extract_certificates(text) for step, text in texts.items()}
    return [{"step": step, "pem": pem} for step, pem in certificates.items() if pem]


def _join_trusted_files(view: View, node: NodeView) -> str:
    """Return the contents of the node's CA files. They are trusted only if a file's command updates the trust store."""
    files = select_node_entries(view.description.file, node.name, "path")
    if not any("update-ca-certificates" in " ".join(file.run) for file in files):
        return ""
    values = collect_values(view, node)
    contents = [fill_template(file, file.data, values) for file in files if _LOCAL_CA_PATH.fullmatch(file.path)]
    return b"\n".join(contents).decode(errors="replace")


def _extract_certificates(text: str) -> str:
    return "".join(f"{certificate}\n" for certificate in _CERTIFICATE.findall(text.replace("\r", "")))
