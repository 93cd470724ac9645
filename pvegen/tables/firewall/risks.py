"""The risk of changing `enable` in [firewall]."""

from __future__ import annotations

from pvegen.tables.edit import ChangedStep, Edit


def assess(edit: Edit) -> list[ChangedStep] | None:
    """Returns the changed steps if `enable = false` is deleted: scripts then enable a firewall that was never on."""
    is_enable = edit.path == ("firewall", "enable")
    if is_enable and edit.was is False and edit.now is None and edit.new.description.firewall.management:
        return edit.steps
    return None
