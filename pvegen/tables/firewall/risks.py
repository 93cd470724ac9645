"""The risks of changing `enable` and `management` in [firewall]."""

from pvegen.describe.derivation.views import derive_cluster_settings
from pvegen.script.risks import Risk
from pvegen.tables.edit import ChangedStep, Edit
from pvegen.tables.firewall.plan import list_management_networks


def assess(edit: Edit) -> list[ChangedStep] | None:
    """Returns the changed steps if `enable = false` is deleted: scripts then enable a firewall that was never on."""
    is_enable = edit.path == ("firewall", "enable")
    if is_enable and edit.was is False and edit.now is None and edit.new.description.firewall.management:
        return edit.steps
    return None


def only_drops(edit: Edit) -> bool | None:
    """Returns whether an edit of `management` adds no network."""
    if edit.path != ("firewall", "management"):
        return None
    old, new = (list_management_networks(derive_cluster_settings(side.description)) for side in (edit.old, edit.new))
    return set(new) <= set(old)


def refine_risk(edit: Edit) -> dict[Risk, Risk]:
    """Returns the risk of an edit that turns the firewall of the cluster or of a node on or off."""
    if edit.path[-2:] == ("firewall", "enable") and edit.now is False:
        return {Risk.FIREWALL: Risk.FIREWALL_OFF}
    if edit.new.description.firewall.enable is False:
        return {}
    is_enabled = edit.path[-2:] == ("firewall", "enable") and (edit.now or edit.was is False or edit.is_unset)
    is_first_use = edit.path == ("firewall", "management") and not edit.was
    return {Risk.FIREWALL: Risk.FIREWALL_ON} if is_enabled or is_first_use else {}
