"""The value kinds of cluster-wide settings, such as storages, users, backup jobs and firewall rules.

A `Kind` has its name in the manual, its TOML type, a parser and a JSON Schema; `faults` replaces its check of
characters. `make_regex_value_type` takes that name, a pattern, the error for other values, and a maximum length.
"""

import re
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, date, datetime
from typing import Any

from pvegen.describe.model.characters import find_invalid_free_text_characters, find_invalid_latin1_text_characters
from pvegen.describe.model.declarations import declare_optional_key
from pvegen.describe.model.kinds import (
    IP,
    NETWORK,
    SERVER,
    InvalidValue,
    Kind,
    is_valid_for_value_type,
    make_enum_value_type,
    make_integer_value_type,
    make_regex_value_type,
)
from pvegen.pve.access import PATHS, PRIVILEGES
from pvegen.pve.calendar_event import find_invalid_part
from pvegen.support.ip_types import IPNetwork

_ID = "[A-Za-z][A-Za-z0-9_.-]*[A-Za-z0-9]"

# pve-storage-id in PVE::JSONSchema: at least two characters.
STORAGE_ID = make_regex_value_type("storage id", _ID, error_name="invalid_storage_id", max_length=100)
# The paths that PVE::Storage::DirPlugin accepts, without the trailing slashes that it would strip.
STORAGE_PATH = make_regex_value_type(
    "absolute path", r"(?:/(?!\.{1,2}(?:/|$))[A-Za-z0-9_.@-]+)+", error_name="invalid_storage_path", max_length=200
)


def _parse_storage_location(value: str) -> str:
    """Parse the path or export of a storage. The notation of mount(8) for a server gets its own error."""
    if nfs := re.fullmatch(r"\[?(?P<server>[\w.:-]+)\]?:(?P<export>/[\w./@-]*)", value):
        lines = f'type = "nfs", server = "{nfs["server"]}" and export = "{nfs["export"]}"'
    elif smb := re.fullmatch(r"//(?P<server>[\w.-]+)/(?P<share>[\w.$ -]+)/?", value):
        lines = f'type = "cifs", server = "{smb["server"]}" and share = "{smb["share"]}"'
    else:
        return str(STORAGE_PATH.parse(value))
    raise InvalidValue("server_in_storage_path", value=value, lines=lines)


STORAGE_LOCATION = STORAGE_PATH._replace(parse=_parse_storage_location)
# Names of pools, accounts and similar: one word without characters that are special to any program.
WORD = make_regex_value_type(
    "word", "[A-Za-z0-9_/][A-Za-z0-9_./:@!+%=,-]*", error_name="value_not_single_word", max_length=200
)
# PVE::Storage::Plugin, parse_lvm_name; pve_verify_configid of PVE::JSONSchema: two characters at least.
LVM_NAME = make_regex_value_type(
    "name of a volume group or thin pool",
    "[A-Za-z0-9][A-Za-z0-9_.-]*[A-Za-z0-9]",
    error_name="invalid_lvm_name",
    max_length=127,
)
CONFIG_ID = make_regex_value_type(
    "Proxmox VE ID", "[A-Za-z][A-Za-z0-9_-]+", error_name="invalid_object_id", max_length=50
)
# The names of hidden Windows shares end with a dollar sign.
SHARE = make_regex_value_type(
    "share",
    "[A-Za-z0-9_/](?: ?[A-Za-z0-9_./:@!+%=,$-])*",
    error_name="wrong_value_format",
    max_length=200,
    form="letters, digits, single spaces and . _ - / : @ ! + % = , $",
)._replace(faults=find_invalid_free_text_characters)
# Jobs have no ID before 7.1, so the stricter rule of later versions is a target check (is_valid_backup_job_id).
JOB_ID = make_regex_value_type("job ID", "[A-Za-z0-9][A-Za-z0-9_.-]+", error_name="invalid_object_id", max_length=100)
_OPTIONS = make_regex_value_type(
    "mount options", "[A-Za-z0-9_][A-Za-z0-9_=.,:/+-]*", error_name="value_not_single_word", max_length=400
)


def _parse_mount_options(value: str) -> str:
    """Parse mount options, rejecting a CIFS password in them."""
    if re.search("(?:^|,)pass(?:word)?2?=", value):
        raise InvalidValue("password_in_description", value="")
    return str(_OPTIONS.parse(value))


MOUNT_OPTIONS = Kind("mount options", "string", _parse_mount_options, _OPTIONS.schema)


def _parse_mountpoint(value: bool | str) -> Any:
    """Parse is_mountpoint, which is either a boolean or the path that must be mounted."""
    return value if isinstance(value, bool) else STORAGE_PATH.parse(value)


MOUNTPOINT = Kind(
    "boolean, or absolute path",
    "boolean or string",
    _parse_mountpoint,
    {
        "type": ["boolean", "string"],
        "pattern": STORAGE_PATH.schema["pattern"],
    },
)


def _parse_iscsi_portal(value: str) -> str:
    """Parse a server with an optional port, such as 10.0.0.9:3261 or [fd00::9]:3261."""
    host, port = value, ""
    if value.startswith("["):
        host, _, port = value[1:].partition("]")
        if port[:1] not in ("", ":"):
            raise InvalidValue("invalid_server_name", value=value)
        port = port[1:]
    elif value.count(":") == 1:
        host, _, port = value.partition(":")
    if port and not (port.isdigit() and 0 < int(port) < 65536):
        raise InvalidValue("invalid_server_name", value=value)
    SERVER.parse(host)
    return value


def split_host_and_port(portal: str, usual: int) -> tuple[str, int]:
    """Split an iSCSI portal such as 10.0.0.9:3261 into host and port. `usual` is the default port."""
    if portal.startswith("["):
        host, _, port = portal[1:].partition("]:")
        return host.rstrip("]"), int(port or usual)
    host, _, port = portal.partition(":") if portal.count(":") == 1 else (portal, "", "")
    return host, int(port or usual)


_NO_BLANK: dict[str, Any] = {"type": "string", "pattern": "^[^ ]+$"}
PORTAL = Kind("host name or IP address, with an optional :port", "string", _parse_iscsi_portal, _NO_BLANK)

# ------------------------------------------------------------ users and permissions

_NAME = "[A-Za-z0-9._-]+"
_REALM = "[A-Za-z][A-Za-z0-9._-]+"
# pve-realm of PVE::Auth::Plugin, and pve-groupid, pve-roleid of PVE::AccessControl.
REALM_NAME = make_regex_value_type("realm", _REALM, error_name="invalid_realm_name", max_length=32)
GROUP_NAME = make_regex_value_type(
    "name of a group or a role", _NAME, error_name="invalid_group_role_or_pool_name", max_length=100
)
# verify_poolname: up to three levels.
POOL_NAME = make_regex_value_type(
    "pool name, such as web or web/shop",
    f"{_NAME}(?:/{_NAME}){{0,2}}",
    error_name="invalid_group_role_or_pool_name",
    max_length=100,
)
# A user name has at most 64 characters including the realm, and no spaces, ":" or "/". Proxmox VE writes letters
# outside Latin-1 in one encoding and reads them in another (write_user_config).
_LOGIN = "[A-Za-z0-9._+À-ÖØ-öø-ÿ-][A-Za-z0-9._+@À-ÖØ-öø-ÿ-]*"
USER_NAME = make_regex_value_type(
    "user name with realm, such as ivan@corp", f"{_LOGIN}@{_REALM}", error_name="invalid_user_name", max_length=64
)._replace(faults=find_invalid_latin1_text_characters)
# pve-tokenid: two characters at least.
TOKEN_NAME = make_regex_value_type(
    "name of a token", "[A-Za-z][A-Za-z0-9._-]+", error_name="invalid_token_name", max_length=64
)
TOKEN_ID = make_regex_value_type(
    "token with its user, such as monitor@pve!prometheus",
    f"{_LOGIN}@{_REALM}![A-Za-z][A-Za-z0-9._-]+",
    error_name="invalid_token_name",
    max_length=129,
)._replace(faults=find_invalid_latin1_text_characters)
RIGHTS_PATH = make_regex_value_type(
    "permission path", "|".join(PATHS), error_name="invalid_permission_path", max_length=200
)
PRIVILEGE = make_enum_value_type(*sorted(PRIVILEGES))
MAIL = make_regex_value_type(
    "mail address", r"[A-Za-z0-9._%+-]+@[A-Za-z0-9.-]+", error_name="value_not_single_word", max_length=254
)


def _parse_mail_addresses(value: str | list[Any]) -> str:
    """Parse a list of mail addresses, or a string with several, and join them with commas."""
    addresses = value if isinstance(value, list) else re.split("[,; ]+", value)
    for address in addresses or [""]:
        if not isinstance(address, str) or address.startswith("-") or not is_valid_for_value_type(MAIL, address):
            raise InvalidValue("wrong_value_format", value=str(address), form="mail address, such as ops@example.org")
    return ",".join(dict.fromkeys(addresses))


_ADDRESS = MAIL.schema["pattern"][1:-1]
MAIL_ADDRESSES = Kind(
    "mail address, or a list of them",
    "string or array",
    _parse_mail_addresses,
    {"type": ["string", "array"], "pattern": f"^{_ADDRESS}(?:[,; ]+{_ADDRESS})*$", "items": MAIL.schema, "minItems": 1},
)
# Values for other programs can contain spaces and commas. Human-readable text can use any alphabet.
_FREE: dict[str, Any] = {"type": "string", "minLength": 1}
LINE = make_regex_value_type("printable ASCII text", "[ -~]+", error_name="value_not_single_word", max_length=1000)
# LDAP names and filters can use any alphabet and backslashes, as in cn=Doe\\, Jane.
DIRECTORY = make_regex_value_type(
    "LDAP name or filter", ".+", error_name="value_not_single_word", max_length=1000
)._replace(faults=find_invalid_free_text_characters)
# user_attr of PVE::Auth::LDAP.
ATTRIBUTE = make_regex_value_type(
    "name of an attribute", "[A-Za-z0-9._;-]{2,}", error_name="value_not_single_word", max_length=256
)
TEXT = Kind("text, in any alphabet", "string", lambda value: value, _FREE, free=True)


NEVER = "never"
_MOMENT = "[0-9]{4}-[0-9]{2}-[0-9]{2}(?:T[0-9]{2}:[0-9]{2}:[0-9]{2}Z)?"


def parse_epoch_seconds(moment: str) -> int:
    """Convert a date or UTC timestamp to seconds since 1970, and NEVER to 0. Raises ValueError if it is invalid."""
    if moment == NEVER:
        return 0
    return int(datetime.fromisoformat(moment.removesuffix("Z")).replace(tzinfo=UTC).timestamp())


def format_toml_moment(value: date) -> str:
    """Return an unquoted TOML date or date-time as the text of a MOMENT. A time without an offset stays invalid."""
    if isinstance(value, datetime) and value.tzinfo is not None:
        with suppress(OverflowError):
            return value.astimezone(UTC).isoformat().replace("+00:00", "Z")
    return value.isoformat()


def _parse_timestamp(value: str | int) -> str:
    """Validate a date or a UTC timestamp after 1970, and return it unchanged. Proxmox VE writes NEVER as 0."""
    if value in (NEVER, 0, "0"):
        return NEVER
    try:
        if isinstance(value, str) and re.fullmatch(_MOMENT, value) and parse_epoch_seconds(value) > 0:
            return value
    except ValueError:
        pass
    raise InvalidValue("invalid_date", value=str(value))


MOMENT = Kind(
    'date, such as 2027-01-31, UTC timestamp, such as 2027-01-31T18:00:00Z, or "never"',
    "string or integer",
    _parse_timestamp,
    {"type": ["string", "integer"], "pattern": f"^(?:{_MOMENT}|{NEVER}|0)$", "minimum": 0, "maximum": 0},
)

# ------------------------------------------------------------ guests


def make_formatted_string_type(name: str, shape: str) -> Kind:
    """Return a value type for strings in a fixed format. Its error message shows `name` as the expected format."""
    return make_regex_value_type(name, shape, error_name="wrong_value_format", form=name)


_NUMBER = "[1-9][0-9]{2,8}"
GUEST = make_formatted_string_type("guest type and ID, such as vm:100", f"(?:vm|ct):{_NUMBER}")
REPLICATION = make_formatted_string_type("guest ID and job number, such as 100-0", f"{_NUMBER}-[0-9]{{1,9}}")
SHORT = make_formatted_string_type("2 to 8 lower-case letters and digits, starting with a letter", "[a-z][a-z0-9]{1,7}")
NODE_PRIORITY = make_formatted_string_type(
    "node name with an optional priority, such as pve1:2", "[A-Za-z0-9-]{1,63}(?::[0-9]{1,4})?"
)

# ------------------------------------------------------------ options and jobs

TIME = make_regex_value_type(
    "time of day, such as 21:00", "(?:[01][0-9]|2[0-3]):[0-5][0-9]", error_name="invalid_time_of_day", max_length=5
)


def _parse_backup_time(value: str) -> str:
    """Parse the time of a backup job. A calendar event that is more than a time belongs to another key."""
    if not re.fullmatch("[0-9:]*", value) and find_invalid_part(value) is None:
        raise InvalidValue("calendar_event_as_time", value=value)
    return str(TIME.parse(value))


BACKUP_TIME = TIME._replace(parse=_parse_backup_time)


def _parse_calendar_event(value: str) -> str:
    if (part := find_invalid_part(value)) is not None:
        raise InvalidValue("invalid_calendar_event", value=value, word=part)
    return value


CALENDAR_EVENT = Kind("calendar event", "string", _parse_calendar_event, {"type": "string", "minLength": 1})
# pve_verify_mac_prefix in PVE::DataCenterConfig: the first byte must be even (unicast).
MAC_PREFIX = make_regex_value_type(
    "MAC address prefix",
    "[0-9A-Fa-f][02468ACEace](?::[0-9A-Fa-f]{2}){0,2}:?",
    error_name="invalid_mac_prefix",
    max_length=9,
)
# Credentials are not allowed, because a description must not contain secrets.
PROXY = make_regex_value_type(
    "HTTP proxy URL", "http://[A-Za-z0-9.:-]+/?", error_name="invalid_proxy_url", max_length=200
)


def declare_backup_retention_setting(what: str) -> Any:
    """Declare a backup retention setting such as `keep_daily`. `what` is its adjective, such as "daily"."""
    doc = f"The number of {what} backups to keep for each guest. If every count is 0, all backups are kept."
    return declare_optional_key(
        make_integer_value_type(0, 10000), doc, example="7", applied_to="`prune-backups`; before PVE 6.3 `maxfiles`"
    )


# ------------------------------------------------------------ the firewall


def _parse_network_or_host(value: str) -> Any:
    if is_valid_for_value_type(IP, value):
        value += "/128" if ":" in value else "/32"
    return NETWORK.parse(value)


NETWORK_OR_HOST = Kind("network/prefix, or one address", "string", _parse_network_or_host, NETWORK.schema)

_PORT = re.compile("([0-9]{1,5})(?::([0-9]{1,5}))?/(tcp|udp)(?: from ([^ ]+))?")


@dataclass(frozen=True)
class Port:
    """An allowed port range: its first and last port, its protocol, and the source network (None for any)."""

    first: int
    last: int
    protocol: str
    source: IPNetwork | None

    def __str__(self) -> str:
        ports = f"{self.first}:{self.last}" if self.last != self.first else f"{self.first}"
        return f"{ports}/{self.protocol}" + (f" from {self.source}" if self.source else "")


def _parse_port_rule(value: str) -> Port:
    match = _PORT.fullmatch(value)
    if match is None:
        raise InvalidValue("invalid_firewall_port", value=value)
    first_text, last_text, protocol, source = match.groups()
    first, last = int(first_text), int(last_text or first_text)
    if not 0 < first <= last < 65536:
        raise InvalidValue("invalid_firewall_port", value=value)
    return Port(first, last, protocol, NETWORK_OR_HOST.parse(source) if source else None)


PORT = Kind(
    "port, such as 9100/tcp, 6800:7300/tcp or 9100/tcp from 10.0.5.0/24",
    "string",
    _parse_port_rule,
    {
        "type": "string",
        "pattern": "^[0-9]{1,5}(?::[0-9]{1,5})?/(?:tcp|udp)(?: from [^ ]+)?$",
    },
)

# ------------------------------------------------------------ Ceph

# Kernel names such as /dev/sdb can change at every boot.
CEPH_DISK = make_regex_value_type(
    "persistent disk path",
    "/dev/disk/by-(?:id|path)/(?!\\.{1,2}$)[A-Za-z0-9][A-Za-z0-9_.:+@=-]*",
    error_name="disk_name_not_persistent",
    max_length=250,
)
CEPH_POOL = make_regex_value_type(
    "Ceph pool name", "[A-Za-z0-9][A-Za-z0-9_.-]*", error_name="value_not_single_word", max_length=100
)

# ------------------------------------------------------------ drift detection

_DAY = "(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)"
# The commonly used subset of the calendar syntax in systemd.time(7).
CALENDAR = make_regex_value_type(
    'schedule, such as "daily" or "Sun 03:00"',
    f"hourly|daily|weekly|(?:{_DAY} )?(?:[01][0-9]|2[0-3]):[0-5][0-9]",
    error_name="invalid_watch_schedule",
    max_length=20,
)

# ------------------------------------------------------------ APT repositories

_HTTP_SERVER = "https?://[A-Za-z0-9.-]+(?::[0-9]{1,5})?"
_NOT_DOT_OR_DOT_DOT = r"(?!\.{1,2}(?:/|$))"
_MIRROR = f"(?:{_HTTP_SERVER}|file://)(?:/{_NOT_DOT_OR_DOT_DOT}[A-Za-z0-9_.:+~-]+)*/?"
_COMPONENT = "[a-z][a-z0-9-]*"
CEPH_RELEASE = make_regex_value_type(
    "Ceph release, such as tentacle", "[a-z]{3,20}", error_name="invalid_apt_repository", max_length=20
)


@dataclass(frozen=True)
class PackageRepository:
    """An APT repository: "enterprise", "no-subscription", or a URL with an optional component."""

    at: str
    component: str = ""

    def __str__(self) -> str:
        return f"{self.at} {self.component}".strip()


def _parse_mirror_url(value: str) -> str:
    if re.match("[a-z]+://.*@", value):
        raise InvalidValue("password_in_description", value="")
    if not re.fullmatch(_MIRROR, value) or value.rstrip("/") == "file:":
        raise InvalidValue("invalid_apt_repository", value=value)
    return value.rstrip("/")


def _parse_repository(value: str) -> PackageRepository:
    if value in ("enterprise", "no-subscription"):
        return PackageRepository(value)
    at, _, component = value.partition(" ")
    if component and not re.fullmatch(_COMPONENT, component):
        raise InvalidValue("invalid_apt_repository", value=value)
    return PackageRepository(_parse_mirror_url(at), component)


MIRROR = Kind(
    "URL of a mirror or a mounted medium",
    "string",
    _parse_mirror_url,
    {
        "type": "string",
        "pattern": f"^{_MIRROR}$",
    },
)
SOURCE = Kind(
    '"enterprise", "no-subscription", or the URL of a mirror or a mounted medium',
    "string",
    _parse_repository,
    {"type": "string", "pattern": f"^(?:enterprise|no-subscription|{_MIRROR}(?: {_COMPONENT})?)$"},
)
