"""The Ceph options that [ceph.config] can set.

Each is known to hold no secret, to need no restart, and not to cut off a daemon or client. The types are those of
src/common/options/*.yaml.in in Ceph.
"""

from typing import Any, NamedTuple

from pvegen.describe.model import kinds
from pvegen.describe.model.kinds import InvalidValue, Kind
from pvegen.tables.disks.model import parse_size

SECTIONS = ("global", "mon", "mgr", "osd", "mds")
MCLOCK_OVERRIDE = "osd_mclock_override_recovery_settings"
MCLOCK_LIMITS = ("osd_max_backfills", "osd_recovery_max_active")
"""Without MCLOCK_OVERRIDE, OSDs delete these from the database (OSD::maybe_override_options_for_qos)."""

_MIB = 1 << 20
_LARGEST_MEMORY = 1 << 40
_YEAR = 365 * 24 * 3600
_TOML_TYPES = {bool: "boolean", int: "integer", float: "float", str: "string"}


class Setting(NamedTuple):
    """One option: the `section` in which it is allowed besides `global`, and the type of its value."""

    section: str
    kind: Kind


def _make_memory_type(*, least_mib: int) -> Kind:
    name = f'size from {least_mib} MiB, such as "8GiB", or bytes'

    def parse(value: int | str) -> int:
        size = parse_size(value)
        if not least_mib * _MIB <= size <= _LARGEST_MEMORY:
            raise InvalidValue("wrong_value_format")
        return size

    return Kind(name, "integer or string", parse)


def _make_float_type(low: float, high: float) -> Kind:
    def parse(value: float) -> str:
        if not low <= value <= high:
            raise InvalidValue("wrong_value_format")
        # Ceph stores six decimal places (Option::to_str).
        return f"{value:.6f}".rstrip("0").removesuffix(".")

    return Kind(f"number from {low} to {high}", "float or integer", parse)


_integer, _one_of = kinds.make_integer_value_type, kinds.make_enum_value_type
_SCRUB_INTERVAL = _make_float_type(3600, _YEAR)

SETTINGS = {
    "mon_max_pg_per_osd": Setting("global", _integer(250, 10000)),
    "mon_clock_drift_allowed": Setting("mon", _make_float_type(0.01, 2)),
    "mon_data_avail_warn": Setting("mon", _integer(5, 99)),
    "mon_osd_down_out_interval": Setting("mon", _integer(60, _YEAR)),
    "mon_target_pg_per_osd": Setting("mgr", _integer(30, 250)),
    "target_max_misplaced_ratio": Setting("mgr", _make_float_type(0.001, 1)),
    "osd_memory_target": Setting("osd", _make_memory_type(least_mib=896)),
    "osd_mclock_profile": Setting("osd", _one_of("balanced", "high_client_ops", "high_recovery_ops")),
    MCLOCK_OVERRIDE: Setting("osd", kinds.BOOLEAN),
    "osd_max_backfills": Setting("osd", _integer(1, 100)),
    "osd_recovery_max_active": Setting("osd", _integer(0, 100)),
    "osd_max_scrubs": Setting("osd", _integer(1, 100)),
    "osd_scrub_begin_hour": Setting("osd", _integer(0, 23)),
    "osd_scrub_end_hour": Setting("osd", _integer(0, 23)),
    "osd_scrub_begin_week_day": Setting("osd", _integer(0, 6)),
    "osd_scrub_end_week_day": Setting("osd", _integer(0, 6)),
    "osd_scrub_min_interval": Setting("osd", _SCRUB_INTERVAL),
    # The manager needs these two as well, for its warnings of overdue scrubs (PGMap::get_health_checks).
    "osd_scrub_max_interval": Setting("global", _SCRUB_INTERVAL),
    "osd_deep_scrub_interval": Setting("global", _SCRUB_INTERVAL),
    "osd_scrub_load_threshold": Setting("osd", _make_float_type(0, 1000)),
    "osd_scrub_during_recovery": Setting("osd", kinds.BOOLEAN),
    "osd_scrub_auto_repair": Setting("osd", kinds.BOOLEAN),
    "bluestore_compression_mode": Setting("osd", _one_of("none", "passive", "aggressive", "force")),
    "bluestore_compression_algorithm": Setting("osd", _one_of("snappy", "zlib", "zstd", "lz4")),
    "mds_cache_memory_limit": Setting("mds", _make_memory_type(least_mib=256)),
}


def is_allowed_in_section(name: str, section: str) -> bool:
    """Returns whether an option is known, and has an effect in this section."""
    return name in SETTINGS and section in ("global", SETTINGS[name].section)


def normalize_setting(name: str, value: Any) -> str | None:
    """Returns the value of a known option in the form that the scripts compare, or None if it is invalid."""
    kind = SETTINGS[name].kind
    if _TOML_TYPES[type(value)] not in kind.base.split(" or ") or not kinds.is_valid_for_value_type(kind, value):
        return None
    return str(kind.parse(value)).lower()
