"""The files of /etc/pve with a marker in every free-text option, to find out which values leave a node.

A marker starts with HARMLESS if its option is declared harmless with any value, and with PLANTED otherwise. The options
in CREDENTIALS get PLANTED whatever the declaration says.
"""

from __future__ import annotations

import re
from base64 import b64decode, b64encode
from collections.abc import Iterable
from contextlib import suppress

from pvegen.pve import access, storage
from pvegen.pve.collections import Collection, load_cluster_object_kinds
from pvegen.pve.harmless import get_harmless_options
from pvegen.tables.access.model import Realm
from pvegen.tables.storage.model import Storage

# Where Proxmox VE or its administrators put credentials, by section type. "{}" is the marker, "{base64}" its encoding.
CREDENTIALS = {
    "cifs": {"options": "vers=3.0,password={}", "username": "backup%{}", "password": "{}"},
    "nfs": {"options": "vers=4.2,unknown={}"},
    "pbs": {"encryption-key": "{}", "master-pubkey": "{}"},
    "rbd": {"keyring": "{}"},
    "ldap": {"password": "{}", "tfa": "type=yubico,id=1,key={}", "server2": "ldap://me:{}@10.0.0.5"},
    "openid": {"client-key": "{}", "issuer-url": "https://me:{}/x@sso.example.org"},
    "influxdb": {"token": "{}", "bucket": "pve&u=me&p={}"},
    "opentelemetry": {"otel-headers": "{base64}", "otel-path": "/v1/metrics?key={}"},
    "gotify": {"server": "https://me:{}@gotify.example.org"},
    "webhook": {"url": "https://{}.example.org/hook", "header": "name=Authorization,value={base64}", "body": "{base64}"},
    "netbox": {"token": "{}", "url": "https://ipam.example.org/api?token={}"},
    "powerdns": {"key": "{}", "url": "http://me:{}@10.0.0.7:8081/api"},
    "dns": {"data": "{base64}"},
}  # fmt: skip
_FREE_KINDS = ("text", "line", "word", "pattern")
_OTHER_FILES = {
    "datacenter.cfg": "#HARMLESSnotes\nkeyboard: de\nhttp_proxy: http://me:PLANTEDproxy/x@10.0.0.3:3128\n"
    "webauthn: rp=HARMLESSwebauthn\nfuture: PLANTEDdatacenter\n",
    "user.cfg": "user:root@pam:1:0:::::x!PLANTEDroot:\n"
    "user:anna@pve:1:0:HARMLESSfirst:HARMLESSlast:anna@example.org:HARMLESSuser:PLANTEDkeys:\n"
    "token:anna@pve!ci:0:1:HARMLESStoken:\ngroup:admins:anna@pve:HARMLESSgroup:\npool:web:HARMLESSpool:::\n",
    "jobs.cfg": "vzdump: nightly\n\tschedule 21:00\n\tall 1\n\tstorage local\n\tcomment HARMLESSjob\n"
    "\tscript /root/hook --key=PLANTEDscript\n\tfuture PLANTEDjob\n",
    "vzdump.cron": "0 21 * * * root vzdump 100 --storage local --future PLANTEDcron && curl https://example.org/PLANTEDping\n",
    "firewall/cluster.fw": "# PLANTEDfirewall\n[RULES]\nIN SSH(ACCEPT) # HARMLESSrule\n",
    "plugin.cfg": "password: PLANTEDunknownfile\n",
    "priv/acme/default": '{"directory": "https://ca.example.org/acme?key=PLANTEDdirectory", "key": "PLANTEDaccount"}\n',
}


def find_planted(text: str) -> set[str]:
    """Return the markers of credentials in a text, also those in Base64."""
    decoded = []
    for word in re.findall(r"UExBTlRF[A-Za-z0-9+/]*", text):
        with suppress(ValueError):
            decoded.append(b64decode(word[: len(word) // 4 * 4]).decode())
    return set(re.findall(r"PLANTED[a-z0-9]*", " ".join([text, *decoded]), re.IGNORECASE))


def _format_section(file: str, header: str, examples: dict[str, str], free_options: Iterable[str]) -> str:
    """Return a section with the example values, markers in its free-text options, and an unknown option."""
    section_type, harmless = header.partition(":")[0], get_harmless_options(file)
    templates = {option: "{}" for option in (*free_options, "future") if not harmless.get(option)}
    credentials = CREDENTIALS.get(section_type, {})
    values = dict(examples)
    for option, template in (templates | credentials).items():
        is_harmless = option in harmless and option not in credentials
        marker = ("HARMLESS" if is_harmless else "PLANTED") + re.sub("[^a-z0-9]", "", section_type + option)
        values[option] = template.format(marker, base64=b64encode(f"{marker}   ".encode()).decode())
    return "".join([f"{header}\n", *(f"\t{option} {value}\n" for option, value in values.items()), "\n"])


def _format_typed_section(file: str, section_type: str, keys: Iterable[str], table: type, **more: str) -> str:
    """Return the section of a storage or realm, which is named after its type."""
    to_option = storage.to_storage_option_name if table is Storage else access.to_realm_option_name
    declared = {to_option(key): table.KEYS[key] for key in keys if key not in access.SYNC}  # type: ignore[attr-defined]
    texts = {option: key for option, key in declared.items() if key.example.startswith('"')}
    examples = {option: key.example.strip('"') for option, key in texts.items()}
    free = [option for option, key in texts.items() if re.search("word|text|filter", key.kind.name)]
    return _format_section(file, f"{section_type}: {section_type}", examples | more, free)


def _format_collection_section(collection: Collection, section_type: str) -> str:
    name = section_type if collection.types else collection.keys[collection.id].example.strip('"')
    header = {"": name.replace(":", ": "), "id": name, "subnet": "subnet: simple-10.1.0.0-24"}
    options = sorted(collection.list_settings_for_object_type(section_type) - {collection.id})
    needed = collection.get_object_type(section_type).needs
    examples = {
        option: re.sub(r'[]["]| (?=")', "", collection.keys[option].example)
        for option in options
        if collection.keys[option].is_needed or option in (*needed, *collection.needs_one_of[:1])
    }
    free = [option for option in options if collection.keys[option].item_kind in _FREE_KINDS]
    return _format_section(collection.file, header.get(section_type, f"{section_type}: {name}"), examples, free)


def build_planted_files() -> dict[str, str]:
    """Return one object of each type in each file, by the path below /etc/pve."""
    files = {"storage.cfg": "", "domains.cfg": "", **_OTHER_FILES}
    for name, kind in storage.TYPES.items():
        keys = (*kind.needs, *kind.takes)
        files["storage.cfg"] += _format_typed_section("storage.cfg", name, keys, Storage, disable="1")
    for name, realm in access.REALMS.items():
        keys = ("comment", *realm.needs, *realm.takes)
        files["domains.cfg"] += _format_typed_section("domains.cfg", name, keys, Realm)
    for collection in load_cluster_object_kinds().values():
        for section_type in collection.types or [collection.type]:
            section = _format_collection_section(collection, section_type)
            files[collection.file] = files.get(collection.file, "") + section
    return files
