"""The keys that target files have gained since the first release."""

from typing import Any

# Maps (section, key) to the value for a site's file that lacks it.
ADDED_FACTS: dict[tuple[str, str], Any] = {
    ("pve", "newest"): "",
    ("network", "any_nic"): True,
    ("release", "answers_from"): "",
    ("release", "answer_keys"): "-",
    ("release", "pins_nics_from"): "",
    ("packages", "form"): "",
    ("packages", "suite"): "",
    ("packages", "security"): "",
    ("packages", "components"): "",
    ("packages", "key"): "",
    ("packages", "ceph"): [],
    ("packages", "ceph_by_key"): False,
    ("network", "ifup"): "ifup",
    ("network", "addons"): "/usr/share/ifupdown2/addons",
    ("services", "renewal_timer"): "pve-daily-update.timer",
    ("ssh", "signatures"): False,
    ("pve", "tested"): "",
    ("pve", "support_ends"): "",
    ("packages", "ceph_default"): "",
}
