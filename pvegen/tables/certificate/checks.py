"""Checks that the target can install a custom certificate."""

from pvegen.describe.checks.context import CheckContext

SINCE = "5.2"
"""The first Proxmox VE release with `pvenode cert set` (upload_custom_cert in PVE/API2/Certificates.pm)."""


def check_custom_certificates(context: CheckContext) -> None:
    """Reports each node with a custom certificate if its Proxmox VE is too old."""
    for number, node in enumerate(context.description.node):
        if node.custom_certificate and context.target_lacks_feature(SINCE):
            context.report(
                "target_lacks_option", ("node", number, "custom_certificate"), key="custom_certificate", since=SINCE
            )
