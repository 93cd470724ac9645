"""The tables of ACME accounts and of a node's ACME domains. DNS plugins are a collection in `pve/collections.toml`."""

import binascii
import re
from contextlib import suppress
from typing import Any
lazy from urllib.parse import urlsplit

from pvegen.describe.model import kinds
from pvegen.describe.model.characters import Fault
from pvegen.describe.model.declarations import Table, declare_table_array, declare_toml_key
from pvegen.describe.model.kinds import InvalidValue, Kind, ListOf
from pvegen.describe.model.kinds_cluster import CONFIG_ID, MAIL
from pvegen.pve import acme
from pvegen.script.risks import Risk
from pvegen.tables.collections.model import declare_cluster_object_tables


def _make_name_type(name: str, *, label: str) -> Kind:
    """Returns the value type of a DNS name with at least two labels, which is converted to lower case."""
    return kinds.make_regex_value_type(
        name,
        rf"{label}(?:\.{label})+",
        error_name="invalid_acme_domain",
        max_length=253,
        make=lambda found: found[0].lower(),
    )


# The formats pve-acme-domain and pve-acme-alias of PVE::NodeConfig.
DOMAIN = _make_name_type("fully qualified domain name", label="[A-Za-z0-9][A-Za-z0-9_-]*")
ALIAS = _make_name_type("DNS name", label="[A-Za-z0-9_][A-Za-z0-9_-]*")
# PVE::ACME allows only HTTPS. The pattern excludes a user name and password.
_HTTPS_URL = kinds.make_regex_value_type(
    "HTTPS URL",
    r"https://(?:[A-Za-z0-9.-]+|\[[0-9A-Fa-f:]+\])(?::[0-9]{1,5})?(?:/[!-~]*)?",
    error_name="invalid_acme_directory",
    max_length=500,
)


def _parse_directory(value: str) -> str:
    """Returns the URL of a directory, after checking its port and an IPv6 address too."""
    _HTTPS_URL.parse(value)
    with suppress(ValueError):
        if urlsplit(value).port != 0:
            return value
    raise InvalidValue("invalid_acme_directory")


DIRECTORY = _HTTPS_URL._replace(parse=_parse_directory)
TERMS = kinds.make_regex_value_type(
    "URL", "[a-z][a-z0-9+.-]*:[!-~]+", error_name="invalid_terms_of_service_url", max_length=500
)

_BEGIN, _END = "-----BEGIN CERTIFICATE-----", "-----END CERTIFICATE-----"
# The pattern has no length limit, because Taplo rejects a schema with so large a repetition.
_PEM = rf"\s*{_BEGIN}([A-Za-z0-9+/=\s]+){_END}\s*"
_MAX_PEM_LENGTH = 20000
_SEQUENCE, _BIT_STRING = 0x30, 0x03


def _split_der_values(data: bytes) -> list[tuple[int, bytes]]:
    """Splits DER data into the tag and content of each value. Raises ValueError if the last one is incomplete."""
    values = []
    while data:
        tag, length = data[:2]
        start = 2
        if length > 0x7F:
            # In the long form, this byte gives the number of bytes that hold the length.
            start += length - 0x80
            length = int.from_bytes(data[2:start])
        if len(data) < start + length:
            raise ValueError("truncated DER value")
        values.append((tag, data[start : start + length]))
        data = data[start + length :]
    return values


def _parse_certificate(value: str) -> str:
    """Returns one PEM certificate in OpenSSL's layout. Only its outer structure is checked, which finds lost lines."""
    found = re.fullmatch(_PEM, value, re.ASCII)
    text = "".join(found[1].split()) if found and len(found[1]) <= _MAX_PEM_LENGTH else ""
    try:
        ((tag, content),) = _split_der_values(binascii.a2b_base64(text, strict_mode=True))
        tags = [tag, *(inner for inner, _ in _split_der_values(content))]
    except ValueError:
        tags = []

    # A certificate is a sequence of its content, the signature's algorithm and the signature (RFC 5280, 4.1).
    if tags != [_SEQUENCE, _SEQUENCE, _SEQUENCE, _BIT_STRING]:
        raise InvalidValue("invalid_ca_certificate")
    lines = [text[start : start + 64] for start in range(0, len(text), 64)]
    return "\n".join([_BEGIN, *lines, _END, ""])


def _find_private_key(text: str) -> list[Fault]:
    """Returns the error for a private key. The parser rejects all other unwanted characters."""
    return [Fault("private_key_in_string", {}, (0, len(text)))] if "PRIVATE KEY" in text else []


CERTIFICATE = Kind(
    "PEM certificate",
    "string",
    _parse_certificate,
    {"type": "string", "pattern": f"^{_PEM}$"},
    faults=_find_private_key,
)
_NODE_CONFIG = "`/etc/pve/nodes/<node>/config`: "


class AcmeAccount(Table):
    """An account at an ACME server."""

    SECRETS = ("key", "eab-hmac-key", "eab_hmac_key")

    name: str = declare_toml_key(
        CONFIG_ID,
        'Name of the account. Nodes use `"default"` unless they name another.',
        applied_to="`/etc/pve/priv/acme/<name>`",
        example='"default"',
    )
    directory: str | None = declare_toml_key(
        DIRECTORY,
        "URL of the ACME server's directory. It cannot be changed later.",
        applied_to="`pvesh create /cluster/acme/account --directory`",
        example='"https://ca.example.org/acme/acme/directory"',
        default=None,
        derived="the account must already exist",
        risk=Risk.ACME_DIRECTORY,
    )
    contact: tuple[str, ...] = declare_toml_key(
        ListOf(MAIL, at_least=1),
        "Contact addresses.",
        applied_to="`--contact`",
        example='["ops@example.org"]',
        default=(),
        derived="the account must already exist",
        unmanaged=True,
    )
    tos_url: str | None = declare_toml_key(
        TERMS,
        "URL of the server's terms of service. **Setting it means that you accept them.** It is used only for the "
        "registration, and must then be the URL that the server announces.",
        applied_to="`--tos_url`",
        example='"https://ca.example.org/terms.pdf"',
        default=None,
        derived="no account is registered at a server that has terms of service",
    )
    ca: str | None = declare_toml_key(
        CERTIFICATE,
        "The root certificate of a private server's HTTPS port, best written as a multi-line string. "
        "**All programs on all nodes then trust this CA**.",
        applied_to="`/usr/local/share/ca-certificates/pvegen-acme-<name>.crt`; "
        "on ALT in `/etc/pki/ca-trust/source/anchors`",
        example=rf'"{_BEGIN}\nMAcwADAAAwEA\n{_END}"',
        default=None,
        derived="the nodes must already trust the server",
        unmanaged=True,
    )


class Acme(Table):
    """ACME accounts and DNS plugins, with which nodes order the certificates of their web interface."""

    account: tuple[AcmeAccount, ...] = declare_table_array(AcmeAccount, "An account at an ACME server.")
    plugin: tuple[Any, ...] = declare_cluster_object_tables("acme.plugin")


class NodeAcme(Table):
    """A node's ACME account, and the domains that are validated over HTTP."""

    account: str | None = declare_toml_key(
        CONFIG_ID,
        "The account that orders this node's certificate.",
        applied_to=_NODE_CONFIG + "`acme: account=`",
        example='"internal"',
        default=None,
        derived=f'"{acme.DEFAULT_ACCOUNT}"',
    )
    domains: tuple[str, ...] = declare_toml_key(
        ListOf(DOMAIN),
        "Domains that the ACME server validates through port 80 of this node (http-01). Together with "
        "`[[node.acmedomain]]`, they replace all other ACME domains of the node.",
        applied_to=_NODE_CONFIG + "`acme: domains=`",
        example='["pve1.example.org"]',
        default=(),
        derived="only the domains of `[[node.acmedomain]]`",
    )
    order: bool | None = declare_toml_key(
        kinds.BOOLEAN,
        "Whether the script orders a certificate if the node has no valid one for its domains, and verifies it.",
        applied_to="`pvenode acme cert order`",
        example="false",
        default=None,
        derived="true",
    )

    @property
    def account_name(self) -> str:
        return self.account or acme.DEFAULT_ACCOUNT

    @property
    def should_order(self) -> bool:
        return self.order is not False


class AcmeDomain(Table):
    """A domain of a node's ACME certificate, with the plugin that validates it."""

    domain: str = declare_toml_key(
        DOMAIN, "The domain.", applied_to=_NODE_CONFIG + "`acmedomain<n>`", example='"web.example.org"'
    )
    plugin: str = declare_toml_key(
        CONFIG_ID,
        'The `[[acme.plugin]]` that validates the domain through DNS, or `"standalone"` for http-01.',
        applied_to=_NODE_CONFIG + "`acmedomain<n>: plugin=`",
        example='"zone"',
        default=acme.STANDALONE,
    )
    alias: str | None = declare_toml_key(
        ALIAS,
        "The plugin creates its record below this name instead. `_acme-challenge.<domain>` must be a CNAME for "
        "`_acme-challenge.<alias>`.",
        applied_to=_NODE_CONFIG + "`acmedomain<n>: alias=`",
        example='"web.acme.example.net"',
        default=None,
        derived="none",
    )
