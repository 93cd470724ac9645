"""Facts about the options in /etc/pve/datacenter.cfg and about backup jobs.

Source: PVE::DataCenterConfig (pve-cluster), PVE::API2::Backup (pve-manager) and PVE::VZDump::Common (pve-guest-common),
in all stable branches.
"""

import re
from typing import Any, NamedTuple

from pvegen.pve.options import load_options
from pvegen.pve.versions import get_min_version_to_check_on_node, parse_version


class Option(NamedTuple):
    """The datacenter.cfg option that a [datacenter] setting maps to.

    For example, `migration_type` is the `part` "type" of the option with the `name` "migration". Proxmox VE always
    replaces all parts of an option together. `since` is the version that introduced the setting.
    """

    name: str
    part: str = ""
    since: str = "4.0"


OPTIONS: dict[str, Option] = {
    "language": Option("language"),
    "keyboard": Option("keyboard"),
    "console": Option("console"),
    "email_from": Option("email_from"),
    "http_proxy": Option("http_proxy"),
    "mac_prefix": Option("mac_prefix"),
    "max_workers": Option("max_workers"),
    "migration_network": Option("migration", part="network"),
    "migration_type": Option("migration", part="type"),
    "ha_shutdown_policy": Option("ha", part="shutdown_policy", since="5.4"),
    "crs_ha": Option("crs", part="ha", since="7.3"),
    "crs_ha_rebalance_on_start": Option("crs", part="ha-rebalance-on-start", since="7.4"),
    "crs_ha_auto_rebalance": Option("crs", part="ha-auto-rebalance", since="9.2"),
    "crs_ha_auto_rebalance_threshold": Option("crs", part="ha-auto-rebalance-threshold", since="9.2"),
    "crs_ha_auto_rebalance_method": Option("crs", part="ha-auto-rebalance-method", since="9.2"),
    "crs_ha_auto_rebalance_hold_duration": Option("crs", part="ha-auto-rebalance-hold-duration", since="9.2"),
    "crs_ha_auto_rebalance_margin": Option("crs", part="ha-auto-rebalance-margin", since="9.2"),
    "next_id_lower": Option("next-id", part="lower", since="7.2"),
    "next_id_upper": Option("next-id", part="upper", since="7.2"),
    "next_id_unique": Option("next-id", part="unique", since="9.2.30"),
    "next_id_enforce": Option("next-id", part="enforce", since="9.2.30"),
    "description": Option("description", since="7.1"),
    **{
        key: Option(option.name, part=option.part, since=option.since)
        for key, option in load_options()["datacenter"].items()
    },
}

# The upstream languages. ALT patches Proxmox VE and may support more.
LANGUAGES = {
    **dict.fromkeys(("de", "en"), "4.0"),
    **dict.fromkeys(
        ("ca", "es", "eu", "fa", "fr", "it", "ja", "nb", "nn", "pl", "pt_BR", "ru", "sl", "sv", "tr", "zh_CN", "zh_TW"),
        "5.3",
    ),
    **dict.fromkeys(("da", "he"), "6.1"),
    **dict.fromkeys(("ar", "hr", "ka", "kr", "nl", "ukr"), "8.1"),
}
# Values that are newer than their option, with the version that introduced each.
VALUES: dict[str, dict[str, str]] = {
    "language": LANGUAGES,
    "console": {"xtermjs": "5.2"},
    "crs_ha": {"dynamic": "9.2"},
    "ha_shutdown_policy": {"migrate": "6.1"},
}
KEYBOARDS = (
    "da", "de", "de-ch", "en-gb", "en-us", "es", "fi", "fr", "fr-be", "fr-ca", "fr-ch", "hu", "is", "it", "ja", "lt",
    "mk", "nl", "no", "pl", "pt", "pt-br", "sl", "sv", "tr",
)  # fmt: skip

# Since this version, jobs have IDs and are in jobs.cfg. Earlier versions store them as lines of vzdump.cron.
NAMED_JOBS_SINCE = "7.1"
ZSTD_SINCE = "6.2"
_JOB_KEYS_SINCE = {"pool": "6.0", "comment": NAMED_JOBS_SINCE, "schedule": NAMED_JOBS_SINCE, "notes_template": "7.2"}
_JOB_KEYS_SINCE["unset"] = NAMED_JOBS_SINCE  # no script changes a job in vzdump.cron
_JOB_KEYS_SINCE |= {key: option.since for key, option in load_options()["backup"].items()}
# Values that are newer than their key.
JOB_VALUES_SINCE = {("compress", "zstd"): ZSTD_SINCE, ("notification_mode", "none"): "9.2.27"}
DAYS = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")


def choose_default_compression(target: Any) -> str:
    """Return the best backup compression that every Proxmox VE version on the nodes' OS supports."""
    return "lzo" if get_min_version_to_check_on_node(target, ZSTD_SINCE) else "zstd"


_JOB_ID = re.compile("[A-Za-z][A-Za-z0-9_-]{1,49}|[0-9A-Fa-f]{8}(-[0-9A-Fa-f]{4}){3}-[0-9A-Fa-f]{12}")


def is_valid_backup_job_id(name: str) -> bool:
    """Return whether Proxmox VE accepts a job ID: a pve-configid, or a UUID from create_job in PVE::API2::Backup."""
    return _JOB_ID.fullmatch(name) is not None


def get_backup_setting_min_version(job: Any, name: str) -> str:
    """Return the first Proxmox VE version that supports a backup job's setting with its given value."""
    return JOB_VALUES_SINCE.get((name, getattr(job, name))) or _JOB_KEYS_SINCE.get(name, "4.0")


def get_datacenter_setting_min_version(name: str, value: object) -> str:
    """Return the first Proxmox VE version that supports a `[datacenter]` key with this value."""
    return max(OPTIONS[name].since, VALUES.get(name, {}).get(str(value), "4.0"), key=parse_version)
