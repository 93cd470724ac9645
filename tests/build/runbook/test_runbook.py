"""Tests that the Markdown and HTML runbooks match the plan and the scripts for any description."""

from __future__ import annotations

import hashlib
import re
import shlex
from functools import cache
from html.parser import HTMLParser
from itertools import pairwise
from pathlib import Path
from typing import Any

import pytest
import tomli_w
from helpers import workstation
from helpers.quote_support import HOSTILE
from helpers.runbook_support import BuiltRunbook, build_runbook, compute_checksums, extract_section, get_markdown
from helpers.strategies import descriptions
from hypothesis import given, settings
from hypothesis import strategies as st

from pvegen import targets
from pvegen.compose import plan_node_scripts
from pvegen.describe.derivation.views import View, sort_nodes_in_run_order
from pvegen.runbook import HTML, MARKDOWN, render_runbook
from pvegen.runbook.bundle_commands import MOUNT, format_all_nodes_command, list_unpack_commands
from pvegen.runbook.content import build_runbook_values
from pvegen.runbook.diagram import CHAR, Tile, draw_cluster_diagram
from pvegen.runbook.renderer import PageRenderer
from pvegen.runbook.tree import build_interface_tree, list_node_networks
from pvegen.shell.render import Renderer

PROFILE = settings(max_examples=15, deadline=None, database=None, derandomize=True)
DESCRIPTIONS = [*workstation.EXAMPLES, *workstation.FIXTURES]
BY_API = workstation.describe_small_cluster(nodes=["pve1", "pve2", "pve3"]).replace(
    "domain =", 'join = "api"\ndomain =', 1
)


@cache
def load_runbook(path: Path) -> BuiltRunbook:
    return build_runbook(workstation.load_view(path))


class ParsedPage(HTMLParser):
    """The tags of an HTML page with their attribute names, and its text."""

    def __init__(self, text: str) -> None:
        super().__init__()
        self.tags: list[tuple[str, ...]] = []
        self.commands: list[str] = []
        self.checksums: list[str] = []
        self.texts: list[str] = []
        self.external_urls: list[str] = []
        self._into: list[str] | None = None
        self.feed(text)
        self.close()

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        # The class "long" only allows line breaks inside long words, so it is ignored.
        self.tags.append((tag, *sorted(name for name, value in attrs if (name, value) != ("class", "long"))))
        if tag == "code":
            self._into = {"type": self.commands, "sum": self.checksums}.get(dict(attrs).get("class") or "")
            if self._into is not None:
                self._into.append("")
        self.external_urls += [value for name, value in attrs if name in ("href", "src") and value and value[0] != "#"]

    def handle_data(self, data: str) -> None:
        self.texts.append(data)
        if self._into is not None:
            self._into[-1] += data

    def handle_endtag(self, tag: str) -> None:
        if tag == "code":
            self._into = None


@cache
def load_page(path: Path) -> ParsedPage:
    return ParsedPage(load_runbook(path).pages[HTML])


def list_commands(text: str) -> list[str]:
    """Returns all commands to type. A checklist line has one command, and a code block may have several."""
    found = re.findall(r"^- \[ \] \*\*.+?\*\*: `([^`]+)`|^```sh\n(.*?)^```$", text, re.MULTILINE | re.DOTALL)
    return [line for ticked, block in found for line in (ticked or block).splitlines()]


@pytest.mark.not_quick
@pytest.mark.parametrize("path", DESCRIPTIONS, ids=lambda path: path.stem)
def test_every_node_interface_address_and_link_is_in_the_text_diagram(path: Path) -> None:
    one = load_runbook(path)
    diagram = extract_section(get_markdown(one), "Diagram")
    blocks = dict(re.findall(r"^`([^`]+)`\n\n```text\n(.*?)^```$", diagram, re.MULTILINE | re.DOTALL))
    assert set(blocks) == {node.name for node in one.view.nodes}
    for node in one.view.nodes:
        lines = {line.strip().partition(": ")[0]: line for line in reversed(blocks[node.name].splitlines())}
        storages = {each.id for each in one.view.description.storage if node.name in (each.nodes or [node.name])}
        assert set(lines) == {interface.name for interface in node.interfaces} | storages
        for interface in node.interfaces:
            line = lines[interface.name]
            for address in (interface.address, interface.address6):
                assert address is None or str(address) in line
            assert interface.vlan_id is None or f"VLAN {interface.vlan_id}" in line
            assert interface.mtu is None or f"MTU {interface.mtu}" in line
            assert not interface.bond_mode or interface.bond_mode in line
            assert not interface.vlan_aware or f"({interface.vlans})" in line
        for link in node.links:
            assert any(f"{link.address}" in line and f"cluster link {link.number}" in line for line in lines.values())


def test_lower_interfaces_are_indented_below_their_parent() -> None:
    lines = extract_section(
        get_markdown(load_runbook(workstation.ROOT / "examples" / "trio.toml")), "Diagram"
    ).splitlines()
    at = next(number for number, line in enumerate(lines) if line.startswith("vmbr0:"))
    assert [line.partition(":")[0] for line in lines[at : at + 5]] == [
        "vmbr0",
        "  bond0",
        "    eno1",
        "    eno2",
        "eno3",
    ]


@pytest.mark.not_quick
def test_storages_are_in_the_diagram_of_the_nodes_that_have_them(tmp_path: Path) -> None:
    """Each storage is connected to the network of its server."""
    text = (workstation.ROOT / "examples/company.toml").read_text("utf-8")
    one = '[[storage]]\nid = "scratch"\ntype = "dir"\npath = "/srv/scratch"\nnodes = ["pve2"]\n'
    runbook = build_runbook(
        workstation.load_view_from_text(text.replace("[[storage]]", f"{one}\n[[storage]]", 1), tmp_path)
    )
    outlines = runbook.pages[MARKDOWN].split("```text\n")[1:4]
    assert ["scratch: dir storage, /srv/scratch\n" in outline for outline in outlines] == [False, True, False]
    assert all("guests: nfs storage, /srv/guests, 10.10.10.9\n" in outline for outline in outlines)
    tiles = runbook.pages[HTML].split("<svg ")[1:]
    assert [tile.count('<rect class="storage"') for tile in tiles] == [2, 3, 2]
    # The second network leads to the node's own address, and to both servers.
    assert [tile.count('<path class="c1" d="M327 ') for tile in tiles] == [3, 3, 3]


@pytest.mark.not_quick
@pytest.mark.parametrize("path", DESCRIPTIONS, ids=lambda path: path.stem)
def test_the_checksums_match_the_scripts(path: Path) -> None:
    one = load_runbook(path)
    found = dict(
        re.findall(
            r"^\| \[ \] \| `([^`]+)` \| `([0-9a-f ]+)` \|$", extract_section(get_markdown(one), "Checksums"), re.M
        )
    )
    wanted = {f"{s.node}.sh": hashlib.sha256(s.text.encode()).hexdigest() for s in one.scripts}
    assert {name: digest.replace(" ", "") for name, digest in found.items()} == wanted
    assert all(len(group) == 8 for digest in found.values() for group in digest.split())


def parse_usage(script: str) -> tuple[set[str], set[str]]:
    """Returns the actions and the options in a script's usage text."""
    usage = script.partition("\n# Run it as root ")[2].partition("\n#\n")[0]
    return (
        set(re.findall(r"^#   (\w+) ", usage, re.MULTILINE)),
        {
            option
            for both in re.findall(r"^#   (--[\w-]+(?:, --[\w-]+)*)", usage, re.MULTILINE)
            for option in both.split(", ")
        },
    )


def assert_valid_commands(typed: list[str], view: View, scripts: dict[str, str]) -> None:
    """Asserts that the commands open and apply the bundle, and that all others are valid for a node script."""
    cluster = view.description.cluster.name
    apply_all = format_all_nodes_command(cluster, has_launcher=bool(view.description.bundle.signers))
    bundle_commands = {MOUNT, *list_unpack_commands(cluster), apply_all}
    assert bundle_commands <= set(typed)
    for command in set(typed) - bundle_commands:
        assert_valid_command(command, scripts)


def assert_valid_command(command: str, scripts: dict[str, str]) -> None:
    """Asserts that the command runs an existing script with an action and options from its usage text."""
    words = shlex.split(command)
    assert words[0] == "sh" and words[1] in scripts, command
    calls, options = parse_usage(scripts[words[1]])
    assert words[2:3] == [] or words[2] in calls, command
    assert all(word in options for word in words if word.startswith("--")), command


@pytest.mark.not_quick
@pytest.mark.parametrize("path", DESCRIPTIONS, ids=lambda path: path.stem)
def test_every_command_is_in_the_usage_of_its_script(path: Path) -> None:
    one = load_runbook(path)
    scripts = {f"{script.node}.sh": script.text for script in one.scripts}
    typed = list_commands(get_markdown(one))
    assert_valid_commands(typed, one.view, scripts)
    for name in scripts:
        assert f"sh {name} apply --ask" in {one.partition(" --fingerprint")[0] for one in typed}
    explained = re.findall(
        r"^\| `(.+?)` \|", extract_section(get_markdown(one), "Expected prompts and output"), re.MULTILINE
    )
    # The last command has its expected output beside it.
    ticked = list_commands(extract_section(get_markdown(one), "Procedure"))[:-1]
    assert set(explained) <= set(ticked)
    assert {tuple(call.split()[2:3]) for call in explained} == {tuple(command.split()[2:3]) for command in ticked}


@pytest.mark.not_quick
@pytest.mark.parametrize("packages", ["", '[packages]\ninstall = ["corosync-qdevice"]\n'], ids=["none", "described"])
def test_the_prerequisites_name_the_described_packages_and_their_medium(tmp_path: Path, packages: str) -> None:
    text = workstation.describe_small_cluster(target="pve-9", nodes=["pve1", "pve2"]) + packages
    runbook = get_markdown(build_runbook(workstation.load_view_from_text(text, tmp_path)))
    prerequisites = extract_section(runbook, "Prerequisites")
    assert ("`corosync-qdevice`" in prerequisites) == ("medium --first-visit" in prerequisites) == bool(packages)


def test_one_console_comes_first_and_otherwise_each_node_is_visited_once() -> None:
    typed = list_commands(
        extract_section(get_markdown(load_runbook(workstation.ROOT / "examples" / "trio.toml")), "Procedure")
    )
    assert typed == [
        "sh all_nodes.sh apply",
        *(f"sh pve{number}.sh apply --ask" for number in (1, 2, 3)),
        "sh all_nodes.sh apply",
    ]


@pytest.mark.not_quick
def test_a_join_through_the_api_asks_for_the_password_and_needs_the_fingerprint(tmp_path: Path) -> None:
    one = build_runbook(workstation.load_view_from_text(BY_API, tmp_path))
    order = extract_section(get_markdown(one), "Procedure")
    typed = list_commands(order)
    assert "sh pve1.sh fingerprint" in typed and "sh pve2.sh apply --ask --fingerprint AA:BB:..." in typed
    assert not [command for command in typed if "admit" in command]
    assert "`Root's password on pve1`" in extract_section(get_markdown(one), "Expected prompts and output")
    stated = ":".join(["AB"] * 32)
    text = BY_API.replace('name = "pve1"', f'name = "pve1"\nfingerprint = "{stated}"')
    order = extract_section(get_markdown(build_runbook(workstation.load_view_from_text(text, tmp_path))), "Procedure")
    assert "sh pve2.sh apply --ask" in list_commands(order) and stated in order


def test_nodes_that_join_by_keys_create_and_print_them_first(tmp_path: Path) -> None:
    text = workstation.describe_small_cluster(nodes=["a", "b"]) + ""
    text = text.replace("[network]", '[ssh]\ntrust = "keys"\n[network]', 1)
    typed = list_commands(
        extract_section(get_markdown(build_runbook(workstation.load_view_from_text(text, tmp_path))), "Procedure")
    )
    assert typed[:4] == ["sh a.sh apply --only trust", "sh a.sh keys", "sh b.sh apply --only trust", "sh b.sh keys"]
    with_all_keys = workstation.ROOT / "tests" / "fixtures" / "descriptions" / "trust_by_keys.toml"
    assert not [
        command for command in list_commands(get_markdown(load_runbook(with_all_keys))) if command.endswith(".sh keys")
    ]


@pytest.mark.not_quick
def test_the_ports_match_the_corosync_version_of_the_target(tmp_path: Path) -> None:
    for name, ports in (("alt-p8", "udp ports 5404-5405 (multicast)"), ("pve-8", "udp ports 5405-5412")):
        text = get_markdown(
            build_runbook(workstation.load_view_from_text(workstation.describe_small_cluster(target=name), tmp_path))
        )
        assert f"| `{ports}` |" in extract_section(text, "Ports to open"), name
        assert ("multicast" in extract_section(text, "Prerequisites")) == (name == "alt-p8")
    alone = extract_section(
        get_markdown(
            build_runbook(workstation.load_view_from_text(workstation.describe_small_cluster(nodes=["pve1"]), tmp_path))
        ),
        "Ports to open",
    )
    assert "corosync" not in alone and "`tcp 8006`" in alone


@pytest.mark.not_quick
def test_the_exit_statuses_match_the_scripts() -> None:
    one = load_runbook(workstation.ROOT / "examples" / "trio.toml")
    stated = re.findall(r"^\| `([0-9, ]+)` \|", extract_section(get_markdown(one), "Troubleshooting"), re.MULTILINE)
    numbers = {number for cell in stated for number in cell.split(", ")}
    shared = one.scripts[0].text.removeprefix(one.scripts[0].head)
    found = re.findall(r"\bexit ([1-9]\d*)\b|'interrupted (\d+)'|\bend(?:_call)? ([1-9]\d*) ", shared)
    assert numbers == {"1", "2", "64", "78", "129", "130", "143"}
    assert numbers <= {status for statuses in found for status in statuses}


def test_the_timeouts_match_the_script(tmp_path: Path) -> None:
    text = workstation.describe_small_cluster() + "[limits]\njoin = 777\nquorum = 333\napi = 222\nunit = 111\n"
    one = build_runbook(workstation.load_view_from_text(text, tmp_path))
    order = extract_section(get_markdown(one), "Expected prompts and output")
    within = re.search(r"confirm_within=(\d+)", one.scripts[0].text)
    assert within and f"{within[1]} s for the new network" in order
    assert all(f"{seconds} s for" in order for seconds in (777, 333, 222, 111))


@pytest.mark.not_quick
def test_custom_messages_appear_escaped_in_the_runbook(tmp_path: Path) -> None:
    (tmp_path / "messages").mkdir()
    (tmp_path / "messages" / "en.toml").write_text('"end.verify" = "Alles <b>gut</b> | hier."\n')
    view = workstation.load_view(workstation.ROOT / "examples" / "mypve.toml")
    system = targets.load_builtin_target(view.description.cluster.target)
    own = Renderer(tmp_path)
    scripts = plan_node_scripts(view, system)
    rendered = [own.render_script(script) for script in scripts]
    made = render_runbook(view, system, scripts, rendered, compute_checksums(rendered), own)
    assert "Alles \\<b\\>gut\\</b\\> \\| hier." in made[MARKDOWN]


def draw_diagram(view: View) -> list[Tile]:
    nodes = [
        {"name": node.name, "role": "", "tree": build_interface_tree(node, alone=not view.is_cluster)}
        for node in sort_nodes_in_run_order(view.nodes)
    ]
    return draw_cluster_diagram(nodes, list_node_networks(view))


def assert_fits(tile: Tile) -> None:
    """Asserts that no text line is wider than its box or the drawing, and that no lines overlap."""
    for text in tile.texts:
        right = text.x + CHAR * len(f"{text.name} {text.rest}".strip())
        inside = [
            box for box in tile.boxes if box.x <= text.x <= box.x + box.width and box.y < text.y < box.y + box.height
        ]
        assert all(right <= box.x + box.width for box in inside) and right <= tile.width, text
        assert text.y < tile.height
    heights = [text.y for text in tile.texts]
    assert all(high - low >= 11 for low, high in pairwise(heights))


@pytest.mark.not_quick
@PROFILE
@given(data=descriptions(), chance=st.integers(0, 3))
def test_the_runbook_is_complete_and_well_formed_for_any_description(
    data: dict[str, Any], chance: int, tmp_path_factory: pytest.TempPathFactory
) -> None:
    one = build_runbook(workstation.load_view_from_text(tomli_w.dumps(data), tmp_path_factory.mktemp("any")))
    text = get_markdown(one)
    scripts = {f"{script.node}.sh": script.text for script in one.scripts}
    assert_valid_commands(list_commands(text), one.view, scripts)
    for node in one.view.nodes:
        assert f"\n`{node.name}`\n" in text
        for interface in node.interfaces:
            assert f"{interface.name}: " in text
    read = ParsedPage(one.pages[HTML])
    assert read.commands == list_commands(text)
    for tile, node in zip(draw_diagram(one.view), sort_nodes_in_run_order(one.view.nodes), strict=True):
        assert tile.node == node.name
        drawn = "".join(f"{text.name} {text.rest}".replace(" ", "") for text in tile.texts)
        for interface in node.interfaces:
            assert interface.name in drawn
            assert all(str(address) in drawn for address in (interface.address, interface.address6) if address)
        assert_fits(tile)
    assert text.endswith("\n") and not text.endswith("\n\n") and "\n\n\n" not in text
    assert not [line for line in text.splitlines() if line.rstrip() != line or not line.isprintable()]


@pytest.mark.not_quick
@pytest.mark.parametrize("path", DESCRIPTIONS, ids=lambda path: path.stem)
def test_the_markdown_and_html_runbooks_have_the_same_content(path: Path) -> None:
    one, read = load_runbook(path), load_page(path)
    assert read.commands == list_commands(get_markdown(one))
    checksums = [hashlib.sha256(script.text.encode()).hexdigest() for script in one.scripts]
    assert [text.replace(" ", "") for text in read.checksums] == checksums
    words = re.sub(r"\W+", "", "".join(read.texts))
    for text in ("Expected prompts and output", "Ports to open", "Troubleshooting"):
        for cell in re.findall(r"(?<=\| )[^|`]{20,}(?= \|)", extract_section(get_markdown(one), text)):
            assert re.sub(r"\W+", "", cell) in words, cell


@pytest.mark.not_quick
@pytest.mark.parametrize("path", DESCRIPTIONS, ids=lambda path: path.stem)
def test_the_html_runbook_has_no_scripts_or_external_resources(path: Path) -> None:
    read = load_page(path)
    assert read.external_urls == ["data:,"]
    assert not {tag[0] for tag in read.tags} & {"script", "img", "iframe", "object", "embed", "base", "form"}
    assert not [tag for tag in read.tags if any(name.startswith("on") for name in tag[1:])]
    assert "url(" not in load_runbook(path).pages[HTML] and "@import" not in load_runbook(path).pages[HTML]


def replace_all_strings(value: Any, text: str) -> Any:
    """Returns the runbook values with every string replaced by this text."""
    if isinstance(value, dict):
        kept = ("bond", "vlan", "bridge", "nic")
        return {name: item if item in kept else replace_all_strings(item, text) for name, item in value.items()}
    if isinstance(value, tuple) and hasattr(value, "_replace"):
        names = [name for name in value._fields if name not in ("kind", "direction", "purpose", "network")]
        return value._replace(**{name: replace_all_strings(getattr(value, name), text) for name in names})
    if isinstance(value, (list, tuple)):
        return type(value)(replace_all_strings(item, text) for item in value)
    return text if isinstance(value, str) and value else value


@cache
def build_trio_values() -> dict[str, Any]:
    view = workstation.load_view(workstation.ROOT / "examples" / "trio.toml")
    system = targets.load_builtin_target(view.description.cluster.target)
    scripts = plan_node_scripts(view, system)
    rendered = [workstation.get_renderer().render_script(script) for script in scripts]
    return build_runbook_values(
        view, system, scripts, rendered, compute_checksums(rendered), workstation.get_renderer()
    )


def list_line_prefixes(text: str) -> list[str]:
    """Returns the Markdown markup at the start of each line, ignoring code blocks."""
    without = re.sub(r"^ *(`{3,})\w+\n(.*\n)*? *\1$", "", text, flags=re.MULTILINE)
    return [line[:2] if line.startswith(("# ", "##", "- ", "| ", "|-")) else "" for line in without.splitlines()]


HOSTILE_TEXTS = [
    *HOSTILE,
    "</code></svg><script>alert(1)</script>",
    "\" onload=x '",
    "a|b`c",
    "*_x_* [y](z) <b>",
    "&amp;&lt;",
    "x\n# y\n",
]


@cache
def render_trio_with_text(text: str) -> tuple[ParsedPage, list[str]]:
    """Returns the parsed page and the Markdown line prefixes, with every string replaced by this text."""
    values = build_trio_values()
    replaced = {
        name: replace_all_strings(value, text) for name, value in values.items() if name not in ("message", "tiles")
    }
    replaced |= {"tiles": draw_cluster_diagram(replaced["nodes"], replaced["networks"]), "message": values["message"]}
    return ParsedPage(PageRenderer().render_html(replaced)), list_line_prefixes(
        PageRenderer().render_markdown(replaced)
    )


@pytest.mark.not_quick
@pytest.mark.parametrize("text", HOSTILE_TEXTS)
def test_hostile_text_cannot_change_the_structure_of_a_runbook(text: str) -> None:
    """With every string replaced, the HTML has the same kinds of tags and the Markdown has the same kinds of lines."""
    (plain_page, plain_lines), (hard_page, hard_lines) = render_trio_with_text("harmless"), render_trio_with_text(text)
    # Only a long word gets break points, and a text with spaces leaves none.
    assert {*hard_page.tags, ("wbr",)} == set(plain_page.tags)
    assert hard_page.external_urls == plain_page.external_urls
    assert hard_lines == plain_lines


@pytest.mark.parametrize("path", DESCRIPTIONS, ids=lambda path: path.stem)
def test_no_placeholder_is_left_unfilled(path: Path) -> None:
    """Only COUNT and STEP, which the runbook explains, and arguments in usage lines may appear in capitals."""
    placeholders = {name.upper() for names in workstation.get_renderer().messages.fields.values() for name in names}
    usage = r"(--token-file|pvegen plan) FILE|--confirm-within SECONDS|(quorum|guests) NODE"
    usage += r"|(unpack|restore) COPY( FOLDER)?"
    usage += r"|\| GROUP [a-z]+"  # a firewall rule
    words = set(re.findall(r"\b[A-Z]{3,}\b", re.sub(usage, "", get_markdown(load_runbook(path)))))
    acronyms = {"API", "MAC", "MTU", "NIC", "VLAN", "DNS", "SSH", "OSD", "SDN"}
    assert words & placeholders <= {"COUNT", "STEP", "REASON", "FAILED", *acronyms}
