"""Generates the starter description that `pvegen init` writes from a few answers."""

import ipaddress
import re
from collections.abc import Iterator, Sequence

from pvegen.describe.load import DEFAULT, load_description_text
from pvegen.document.toml import format_toml_value
from pvegen.messages import catalogue
from pvegen.messages.catalogue import escape_unprintable
from pvegen.messages.diagnostic import Diagnostic
from pvegen.messages.errors import UserError
from pvegen.targets import get_builtin_targets

ANSWERS = ("target", "name", "network", "gateway", "nodes", "nic", "domain", "timezone", "time_server")
"""The questions that are asked on a terminal, in order."""

_DEFAULTS = {
    "target": "pve-9",
    "name": "mypve",
    "nodes": "3",
    "network": "10.0.0.0/24",
    "domain": "example.org",
    "timezone": "",
    "time_server": "",
}
NO_TIME_SERVER = "-"
"""The answer that declines the offered time server."""
# Either of these answers makes the description manage the main bridge.
_NETWORK_ANSWERS = ("gateway", "nic")
# The host number of pve1 if the network is large enough, as in 10.0.0.11.
_FIRST_HOST_NUMBER = 11
_MAX_NODES = 32


class InitAnswers:
    """The answers given to `pvegen init`, with defaults for the questions that were not answered."""

    def __init__(self, given: dict[str, str]) -> None:
        self._given = given

    def __getitem__(self, name: str) -> str:
        answer = self._given.get(name, "").strip()
        # An empty answer counts too, except that an empty gateway or NIC gets its default.
        if answer or (name in self._given and name not in _NETWORK_ANSWERS):
            return answer

        if name in _NETWORK_ANSWERS and not self.manages_main_bridge:
            return ""
        if name == "gateway":
            return str(self._derive_network()[1])
        if name == "nic":
            # The name that each system's installer gives the first NIC.
            return "eth0" if self["target"].startswith("alt-") else "eno1"
        return _DEFAULTS[name]

    @property
    def manages_main_bridge(self) -> bool:
        """Whether the generated description sets `nic`, so that pvegen configures the main bridge.

        This is unnecessary where Proxmox VE's own installer has already created the bridge.
        """
        is_requested = any(self._given.get(name, "").strip() for name in _NETWORK_ANSWERS)
        return is_requested or not self["target"].startswith("pve-")

    def offer_answer(self, name: str) -> str:
        """Return the default of a question on a terminal. The time server is the first node, if it can serve."""
        if name != "time_server" or len(nodes := self.list_nodes()) == 1:
            return self[name]
        first_node, _ = nodes[0]
        return "" if InitAnswers({**self._given, name: first_node}).validate_answer(name) else first_node

    def validate_answer(self, name: str) -> str | None:
        """Return the error message for an answer to a `pvegen init` question, or None if the answer is valid.

        The earlier answers must already be valid.
        """
        try:
            loaded = load_description_text(name, render_starter_description(self))
        except UserError as refused:
            return str(refused)
        for diagnostic in loaded.diagnostics:
            if not diagnostic.is_warning:
                return format_answer_problem(diagnostic)
        return None

    def list_nodes(self) -> list[tuple[str, str]]:
        """Return the name and CIDR address of each node. Raises UserError for an invalid answer.

        The answer is a number of nodes, or a list of NAME and NAME=ADDRESS.
        """
        words = self._split_nodes_answer()
        is_count = len(words) == 1 and words[0].isdecimal() and 1 <= int(words[0][:4]) <= _MAX_NODES
        if is_count:
            words = [f"pve{number}" for number in range(1, int(words[0]) + 1)]

        nodes = []
        for word in words:
            name, _, address = word.partition("=")
            nodes.append((name, address))
        if not nodes or any(not name or name.isdecimal() for name, _ in nodes):
            raise catalogue.make_user_error("init", "node", value=self["nodes"])

        length = self._derive_network().prefixlen
        taken = {address.partition("/")[0] for _, address in nodes}
        free = self._allocate_addresses(taken, len(nodes))
        return [(name, _add_prefix_length(address or next(free), length)) for name, address in nodes]

    def _split_nodes_answer(self) -> list[str]:
        return [word for word in re.split(r"[,;\s]+", self["nodes"]) if word]

    def _derive_network(self) -> ipaddress.IPv4Network:
        """Return the nodes' subnet: the one given to `pvegen init`, or else the subnet of the first node address."""
        stated = self["network"]
        if "network" not in self._given:
            addresses = (word.partition("=")[2] for word in self._split_nodes_answer())
            stated = next((_add_prefix_length(address, 24) for address in addresses if address), stated)
        try:
            network = ipaddress.IPv4Network(stated, strict=False)
        except ValueError:
            raise catalogue.make_user_error("init", "no_network", value=stated) from None
        if network.prefixlen > 30:
            raise catalogue.make_user_error("init", "no_network", value=stated)
        return network

    def _allocate_addresses(self, taken: set[str], count: int) -> Iterator[str]:
        """Yield free addresses for nodes that have none. Raises UserError when the network is full."""
        network = self._derive_network()
        first = _FIRST_HOST_NUMBER if network.num_addresses > _FIRST_HOST_NUMBER + _MAX_NODES else 1
        gateway = self["gateway"] or str(network[1])
        for number in range(first, network.num_addresses - 1):
            address = str(network[number])
            if address != gateway and address not in taken:
                yield address
        raise catalogue.make_user_error("init", "full", network=network, count=count)


def format_answer_problem(diagnostic: Diagnostic) -> str:
    """Return an error or warning with its advice. It has no line numbers, because there is no file yet."""
    texts = catalogue.load_catalogue()
    entry = texts.get_diagnostic_texts(diagnostic.code)
    message = " ".join(texts.format_diagnostic(text, diagnostic) for text in (entry.what, entry.do))
    return re.sub(r" \(line \d+\)|, line \d+(?=\))", "", message)


def _add_prefix_length(address: str, length: int) -> str:
    return address if "/" in address else f"{address}/{length}"


def render_starter_description(answers: InitAnswers, file: str = DEFAULT, accepted_warnings: Sequence[str] = ()) -> str:
    """Return the text of the description, with explanatory comments. Raises UserError for an unusable answer."""
    templates = catalogue.load_catalogue().get_message_section("init")
    targets = get_builtin_targets()
    title = targets.load(answers["target"]).title if answers["target"] in targets.list_names() else ""
    values = {
        name: format_toml_value(answers[name]) for name in ("target", "name", "domain", "timezone", "gateway", "nic")
    }
    nodes = [
        templates["file_node"].format(name=format_toml_value(name), address=format_toml_value(address))
        for name, address in answers.list_nodes()
    ]

    # The padding aligns the comments after the keys `name` and `target`.
    width = max(map(len, ("target" + values["target"], "name" + values["name"]))) + 3
    form = "managed" if answers.manages_main_bridge else "existing"
    accepted_line = templates["file_accepted"].format(codes=", ".join(map(format_toml_value, accepted_warnings)))
    head = templates["file"].format(
        **values,
        network=templates[f"file_{form}_network"].format(**values),
        timezone_line=templates["file_timezone" if answers["timezone"] else "file_no_timezone"].format(**values),
        accepted_line=accepted_line if accepted_warnings else "",
        plain=escape_unprintable(answers["name"]),
        title=title,
        argument=format_file_argument(file),
        name_pad=" " * (width - len("name" + values["name"])),
        target_pad=" " * (width - len("target" + values["target"])),
    )

    if answers["time_server"] in ("", NO_TIME_SERVER):
        server = format_toml_value(answers["gateway"] or "ntp.example.org")
        time, time_hint = "", templates["file_time_hint"].format(server=server)
    else:
        time, time_hint = templates["file_time"].format(server=format_toml_value(answers["time_server"])), ""
    more = templates["file_more"].format(time_hint=time_hint, link=templates[f"file_{form}_link"])
    return "".join([head, *nodes, time, more]).lstrip("\n")


def format_file_argument(file: str) -> str:
    """Return the file name as a command argument with a leading space, or "" for the default file."""
    return "" if file in (DEFAULT, "-") else f" {escape_unprintable(file)}"
