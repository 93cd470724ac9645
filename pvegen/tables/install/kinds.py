"""The value kinds of installer settings. They accept only values that the Proxmox VE installer accepts."""

from dataclasses import dataclass

from pvegen.describe.model.kinds import MAC, InvalidValue, Kind, make_regex_value_type

# /usr/share/iso-codes/json/iso_3166-1.json, which country.pl of pve-installer reads.
_COUNTRY_CODES = """
ad ae af ag ai al am ao aq ar as at au aw ax az ba bb bd be bf bg bh bi bj bl bm bn bo bq br bs bt bv bw by bz ca cc cd
cf cg ch ci ck cl cm cn co cr cu cv cw cx cy cz de dj dk dm do dz ec ee eg eh er es et fi fj fk fm fo fr ga gb gd ge gf
gg gh gi gl gm gn gp gq gr gs gt gu gw gy hk hm hn hr ht hu id ie il im in io iq ir is it je jm jo jp ke kg kh ki km kn
kp kr kw ky kz la lb lc li lk lr ls lt lu lv ly ma mc md me mf mg mh mk ml mm mn mo mp mq mr ms mt mu mv mw mx my mz na
nc ne nf ng ni nl no np nr nu nz om pa pe pf pg ph pk pl pm pn pr ps pt pw py qa re ro rs ru rw sa sb sc sd se sg sh si
sj sk sl sm sn so sr ss st sv sx sy sz tc td tf tg th tj tk tl tm tn to tr tt tv tw tz ua ug um us uy uz va vc ve vg vi
vn vu wf ws ye yt za zm zw
"""
COUNTRIES = tuple(_COUNTRY_CODES.split())

# KeyboardLayout of proxmox-installer-types.
KEYBOARDS = (
    "de", "de-ch", "dk", "en-gb", "en-us", "es", "fi", "fr", "fr-be", "fr-ca", "fr-ch", "hu", "is", "it", "jp", "lt",
    "mk", "nl", "no", "pl", "pt", "pt-br", "se", "si", "tr",
)  # fmt: skip

# email_validate in proxmox-installer-common, minus the characters that no description can contain.
_PART = "[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?"
_MAIL = rf"[A-Za-z0-9._%+-]+@{_PART}(?:\.{_PART})*"
_PLACEHOLDER = "mail@example.invalid"

# The udev properties that are unique for each disk of a machine. A value without wildcards matches exactly.
DISK_PROPERTIES = ("ID_SERIAL", "ID_SERIAL_SHORT", "ID_WWN_WITH_EXTENSION", "ID_PATH", "ID_PATH_TAG")
SERIAL_PREFIXES = ("ID_SERIAL", "ID_WWN")
"""The properties that identify one physical disk. The others identify a slot, so nodes can share them."""
_DISK = (
    r"(?:sd|vd|hd|xvd)[a-z]{1,3}|nvme\d{1,3}n\d{1,3}|mmcblk\d{1,2}"
    r"|(?!ID_PATH_TAG=.*[^A-Za-z0-9_-])"  # udev replaces all other characters in a tag
    rf"(?:{'|'.join(DISK_PROPERTIES)})=[A-Za-z0-9_.:+@/#-]+"
)

# NetworkInterfacePinningOptions::verify in proxmox-installer-common.
_NIC_NAME = f"([A-Za-z][A-Za-z0-9_]{{1,14}})=({MAC.schema['pattern'].strip('^$')})"


@dataclass(frozen=True)
class NicName:
    """The name to assign to the NIC with a given MAC address."""

    name: str
    mac: str

    def __str__(self) -> str:
        return f"{self.name}={self.mac}"


def _make_case_insensitive_enum_type(name: str, words: tuple[str, ...], *, error_name: str, example: str) -> Kind:
    """Return a value type that accepts `words` in upper or lower case, and reports other values as `error_name`."""

    def parse(value: str) -> str:
        if value.lower() not in words:
            raise InvalidValue(error_name, value=value, known=words)
        return value.lower()

    return Kind(name, "string", parse, {"type": "string", "pattern": f"^(?:{example})$"})


COUNTRY = _make_case_insensitive_enum_type(
    "country code, such as ru", COUNTRIES, error_name="invalid_country_code", example="[A-Za-z]{2}"
)
KEYBOARD = _make_case_insensitive_enum_type(
    "one of " + ", ".join(f'"{one}"' for one in KEYBOARDS),
    KEYBOARDS,
    error_name="unsupported_keyboard_layout",
    example="[A-Za-z]{2}(?:-[A-Za-z]{2})?",
)
MAIL = make_regex_value_type(
    "mail address", rf"(?!{_PLACEHOLDER}$)(?:{_MAIL})", error_name="invalid_installer_mail_address"
)
DISK = make_regex_value_type(
    "disk, such as sda or ID_SERIAL=QEMU_HARDDISK_1",
    _DISK,
    error_name="invalid_install_disk",
    properties=DISK_PROPERTIES,
)
ISO_VERSION = make_regex_value_type("version, such as 9.3", r"[0-9]{1,2}\.[0-9]{1,2}", error_name="invalid_iso_version")
NIC_NAME = make_regex_value_type(
    "name=MAC address, such as lan0=52:54:00:12:34:56",
    _NIC_NAME,
    error_name="invalid_nic_name_assignment",
    make=lambda found: NicName(name=found[1], mac=str(MAC.parse(found[2]))),
)
