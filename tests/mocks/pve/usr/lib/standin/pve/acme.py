"""Mock of ACME in pve-manager: PVE::API2::ACMEAccount, PVE::API2::ACME and the options of PVE::NodeConfig.

It opens no connection. The setting `acme-meta` is the server's metadata, and the failures `acme-unreachable`,
`acme-untrusted`, `acme-register` and `acme-challenge` are its faults. tests/lab/acme/test_acme.py runs the real programs.
"""

import base64
import json
import re
import string
import subprocess
from pathlib import Path
from urllib.parse import quote

from . import command
from .settings import die, failing, setting

USAGE = "pvenode <COMMAND> [ARGS] [OPTIONS]"
NODE_OPTIONS = {"acme", *(f"acmedomain{number}" for number in range(6))}
NODE_OPTIONS |= {"description", "wakeonlan", "startall-onboot-delay", "ballooning-target"}
PLUGINS = "priv/acme/plugins.cfg"


def _connect() -> None:
    """Fails as `do` in PVE::ACME does."""
    for failure, reason in (
        ("acme-unreachable", "Connection refused"),
        ("acme-untrusted", "certificate verify failed"),
    ):
        if failing(failure):
            die(f"Error: GET to the directory\nCan't connect ({reason})\n")


def print_meta(_: str, words: list[str]) -> None:
    """`pvesh get /cluster/acme/meta`: get_meta."""
    command.options(words, {"directory", "output-format"}, USAGE)
    _connect()
    print(setting("acme-meta", "null"))


def register_account(_: str, words: list[str]) -> None:
    """`pvesh create /cluster/acme/account`: register_account. It saves the key first, and exits with 0 if it fails."""
    _, found = command.options(words, {"name", "contact", "directory", "tos_url"}, USAGE)
    path = f"priv/acme/{found['name']}"
    if command.content(path):
        die(f"400 Parameter verification failed.\nname: ACME account config file '{found['name']}' already exists.\n")
    account: dict[str, object] = {"directory": found["directory"], "key": "mock-account-key"}
    if failing("acme-register"):
        print("received interrupt")
    else:
        account |= {"account": _format_contacts(found["contact"]), "location": f"{found['directory']}/account"}
        account |= {"tos": found["tos_url"]} if "tos_url" in found else {}
    _store_account(path, account)


def _format_contacts(contacts: str) -> dict[str, list[str]]:
    return {"contact": [f"mailto:{address}" for address in contacts.split(",")]}


def _store_account(path: str, account: dict[str, object]) -> None:
    command.store(path, json.dumps(account, indent=3, separators=(",", " : "), sort_keys=True))


def main(words: list[str]) -> None:
    """Runs one pvenode command."""
    arguments, found = command.options(words, {*NODE_OPTIONS, "delete", "contact", "data", "force"}, USAGE)
    match arguments:
        case ["config", "set"]:
            _set_node_options(found)
        case ["acme", "account", "update", name]:
            _connect()
            path = f"priv/acme/{name}"
            _store_account(path, json.loads(command.content(path)) | {"account": _format_contacts(found["contact"])})
        case ["acme", "plugin", "set", name]:
            _set_plugin_data(name, Path(found["data"]).read_bytes())
        case ["acme", "cert", "order"]:
            _order_certificate(is_forced="force" in found)
        case ["acme", "cert", "renew"]:
            _renew_certificate(is_forced="force" in found)
        case _:
            die(f"ERROR: unknown command\n{USAGE}\n")


def _set_node_options(found: dict[str, str]) -> None:
    """set_options in PVE::API2::NodeConfig, with verify_conf and write_node_config."""
    lines = command.content("local/config").splitlines()
    options = dict(line.split(": ", 1) for line in lines if not line.startswith("#"))
    deleted = found.pop("delete", "").split(",")
    notes = [line for line in lines if line.startswith("#") and "description" not in deleted]
    if "description" in found:
        plain = " " + string.punctuation.replace("%", "").replace(":", "")
        notes = [f"#{quote(line, plain)}" for line in found.pop("description").splitlines()]
    text = "".join(f"{line}\n" for line in notes)
    text += "".join(f"{key}: {value}\n" for key, value in sorted((options | found).items()) if key not in deleted)
    for plugin in re.findall(r"plugin=([\w-]+)", text):
        if f"dns: {plugin}\n" not in command.content(PLUGINS):
            die(f"plugin '{plugin}' not found!\n")
    command.store("local/config", text)


def _set_plugin_data(name: str, data: bytes) -> None:
    """update_plugin in PVE::API2::ACMEPlugin, with encode_value in PVE::ACME::Challenge."""
    line = f"\tdata {base64.urlsafe_b64encode(data).decode().rstrip('=')}\n"
    section = rf"(dns: {name}\n\tapi .*\n)(?:\tdata .*\n)?"
    command.store(PLUGINS, re.sub(section, lambda found: found[1] + line, command.content(PLUGINS)))


def _renew_certificate(*, is_forced: bool) -> None:
    """renew_certificate."""
    path = command.PVE / "local/pveproxy-ssl.pem"
    if not path.exists():
        die("No current (custom) certificate found, please order a new certificate!\n")
    is_valid = ["openssl", "x509", "-noout", "-checkend", str(30 * 86400), "-in", str(path)]
    if not is_forced and subprocess.run(is_valid, check=False, capture_output=True).returncode == 0:
        die("400 Parameter verification failed.\nforce: Certificate does not expire within the next 30 days\n")
    _order_certificate(is_forced=True)


def _order_certificate(*, is_forced: bool) -> None:
    """new_certificate. In a failed challenge, the DNS plugins print their credentials, which nothing prevents."""
    prefix = command.PVE / "local/pveproxy-ssl"
    if not is_forced and prefix.with_suffix(".pem").exists():
        die("400 Parameter verification failed.\nforce: Custom certificate exists but 'force' is not set.\n")
    _connect()
    if failing("acme-challenge"):
        for data in re.findall(r"\tdata (\S+)", command.content(PLUGINS)):
            print(base64.urlsafe_b64decode(f"{data}==").decode(), end="", flush=True)
        die("validating challenge failed - status: invalid\n")
    lists = re.findall(r"(?m)(?:domains=|^acmedomain\d: (?:domain=)?)([^,\n]+)", command.content("local/config"))
    names = ",".join(f"DNS:{name}" for name in ";".join(lists).lower().split(";"))
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=acme"
    files = ["-keyout", f"{prefix}.key", "-out", f"{prefix}.pem"]
    subprocess.run([*request.split(), *files, "-addext", f"subjectAltName={names}"], check=True, capture_output=True)
    subprocess.run(["systemctl", "reload-or-restart", "pveproxy"], check=True)
