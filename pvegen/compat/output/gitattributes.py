"""Recognizes the .gitattributes files that earlier releases have written into a cluster's folder."""

from collections.abc import Iterable


def upgrade_first_rule(content: bytes, header: bytes) -> bytes:
    """Completes the rule below the header comment. Version 0.12.0 added `-text`, and 0.14.0 `-linguist-vendored`."""
    content = content.replace(header + b"* diff ", header + b"* -text diff ", 1)
    start = header + b"* -text diff "
    return content.replace(start + b"-linguist-generated ", start + b"-linguist-vendored -linguist-generated ", 1)


def list_earlier_rule_sets(current: bytes) -> list[bytes]:
    """Returns today's rules without those for the helper scripts that earlier releases did not build."""
    before_0_10 = current.replace(b"/all_nodes.sh linguist-generated gitlab-generated\n", b"")
    before_0_8 = before_0_10.replace(b"/install_pve.sh linguist-generated gitlab-generated\n", b"")
    return [before_0_10, before_0_8]


def render_record_rules(nodes: Iterable[str]) -> bytes:
    """Returns the rules with which version 0.14.0 collapsed the checksums that `commit_scripts = false` committed."""
    names = ["RUNBOOK.md", "SHA256SUMS", "manifest.toml", *(f"parts/title-{node}.sh" for node in sorted(nodes))]
    return "".join(f"/{name} linguist-generated gitlab-generated\n" for name in names).encode()
