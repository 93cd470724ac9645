"""Generates START-HERE.txt, which says where the instructions are. It repeats none of them."""

import textwrap

from pvegen.bundle import format_bundle_message as _format
from pvegen.output.manifest import Manifest

_WIDTH = 72


def render_start_here(manifest: Manifest, *, is_change: bool = False) -> str:
    """Returns the text of START-HERE.txt. `is_change` says that the bundle carries the runbook of a change."""
    paragraphs = [_format("start_page")]
    if is_change:
        paragraphs.append(_format("start_change"))
    if packages := list_packages_in_manifest(manifest):
        paragraphs.append(_format("start_packages", names=", ".join(packages)))
    paragraphs.append(_format("start_runbook"))

    title = _format("start_title", cluster=manifest.cluster)
    wrapped = [textwrap.fill(text, _WIDTH, break_long_words=False, break_on_hyphens=False) for text in paragraphs]
    return "\n\n".join([f"{title}\n{'=' * len(title)}", *wrapped]) + "\n"


def list_packages_in_manifest(manifest: Manifest) -> list[str]:
    """Returns the packages that the description installs on any node."""
    description = manifest.stated or {}
    tables = [description, *description.get("node", ())]
    return sorted({*table.get("packages", {}).get("install", ()) for table in tables})
