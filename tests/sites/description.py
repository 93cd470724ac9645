"""The description that the administrator of a site would write."""

from __future__ import annotations

import ipaddress
import json

from helpers.company_ca import get_certificates
from sandbox.iso import get_default_system
from sandbox.systems import load_system

from .spec import SiteSpec

CLUSTER, DOMAIN, TIMEZONE, PACKAGE = "site", "example.org", "Asia/Tokyo", "site-tool"
GATEWAY, WORKSTATION, DNS_SERVER, MIRROR, TIME_SERVER = "10.0.0.1", "10.0.0.2", "10.0.0.53", "10.0.0.80", "10.0.0.123"
MIRROR_NAME, MEDIUM = "apt.example.org", "/media/mirror"
PROXY = f"http://{MIRROR}:80"
LIMITS = {"network": 10, "quorum": 60, "join": 180}


def get_mtu(spec: SiteSpec) -> int:
    return 9000 if spec.has("mtu.jumbo.*") else 1500


def get_second_nic(spec: SiteSpec) -> str:
    return load_system(get_default_system(spec["target"])).nics[0].replace("0", "1")


def get_time_server(spec: SiteSpec) -> str:
    """Returns the address of the described time server, or an empty string."""
    first_node = next(iter(spec.addresses.values()))
    return {"none": "", "node": first_node}.get(spec["time"], TIME_SERVER)


def format_description(spec: SiteSpec) -> str:
    cluster = {"name": CLUSTER, "target": spec["target"], "domain": DOMAIN, "timezone": TIMEZONE, "join": spec["join"]}
    text = "format = 3\n" + _format_table("[cluster]", **cluster)
    text += _format_table("[limits]", **LIMITS)
    text += _format_table("[network]", **_build_network(spec))
    if server := get_time_server(spec):
        text += _format_table("[time]", servers=[server])
    if spec["packages"] != "none":
        url = _get_mirror_url(spec)
        text += _format_table("[packages]", system=f"{url}/debian", security=f"{url}/security", install=[PACKAGE])
    if spec["packages"] == "proxy":
        text += _format_table("[datacenter]", http_proxy=PROXY)
    if spec["packages"] == "company-ca":
        certificate = get_certificates(MIRROR).authority
        path = "/usr/local/share/ca-certificates/company.crt"
        text += _format_table("[[file]]", path=path, content=certificate, run=["update-ca-certificates"])
    prefix_length = 64 if spec["link"] == "ipv6" else 24
    link_addresses = {name: f"{address}/{prefix_length}" for name, address in spec.link_addresses.items()}
    if link_addresses:
        network = ipaddress.ip_interface(next(iter(link_addresses.values()))).network
        text += _format_table("[[link]]", network=str(network), number=0 if spec["link"] == "only" else 1)
    for name, address in spec.addresses.items():
        text += _format_table("[[node]]", name=name, address=f"{address}/24")
        if link_addresses:
            key = "address6" if spec["link"] == "ipv6" else "address"
            text += _format_table("[[node.interface]]", name=get_second_nic(spec), **{key: link_addresses[name]})
    return text


def _build_network(spec: SiteSpec) -> dict[str, object]:
    network: dict[str, object] = {}
    if spec["network"] != "kept":
        network["nic"] = load_system(get_default_system(spec["target"])).nics[0]
        if spec["gateway"] != "none":
            network["gateway"] = GATEWAY
    if spec.has("mtu.jumbo.*"):
        network["mtu"] = get_mtu(spec)
    if spec.has("dns.(server|dead)"):
        network["nameservers"] = [DNS_SERVER]
    if spec["packages"] == "by-hosts":
        network["extra_hosts"] = [f"{MIRROR} {MIRROR_NAME}"]
    return network


def _get_mirror_url(spec: SiteSpec) -> str:
    if spec["packages"] == "medium":
        return f"file://{MEDIUM}"
    if spec.has("packages.(environment-)?proxy"):
        return "http://outside.example.org"
    if spec["packages"] == "company-ca":
        return f"https://{MIRROR}"
    return f"http://{MIRROR_NAME if spec.has('packages.by-.*') else MIRROR}"


def _format_table(heading: str, **keys: object) -> str:
    return f"{heading}\n" + "".join(f"{key} = {json.dumps(value)}\n" for key, value in keys.items())
