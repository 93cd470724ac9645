"""Lays out the cluster diagram: one tile for each node, with the shared networks at the top.

Lengths are in SVG units. The font is monospaced and each character is CHAR wide, so text needs no measuring. Tiles are
placed side by side without a gap, so that the network lines continue from node to node.

A network's rail is its horizontal line. Its lane is the vertical line from there down to an interface.
"""

from collections.abc import Iterator
from typing import Any, NamedTuple

from pvegen.messages.catalogue import escape_unprintable
from pvegen.runbook.tree import Network, Row

WIDTH = 340
CHAR, LINE = 6.7, 15
# The space around a node, inside a box and between boxes, and the offset of a child interface.
EDGE, PAD, GAP, INDENT = 8, 6, 8, 14
# The number of networks that are drawn as lines, and the width that each line needs beside the boxes.
MAX_NETWORKS, LANE = 8, 9
COLOURS = 6


class Text(NamedTuple):
    """A line of text in the SVG diagram, placed at its baseline. `name` is its bold start and `rest` the rest."""

    x: float
    y: float
    name: str
    rest: str = ""
    kind: str = ""


class Box(NamedTuple):
    """A rectangle in the SVG diagram. `kind` is its CSS class: the type of a network interface, or "node"."""

    x: float
    y: float
    width: float
    height: float
    kind: str


class Line(NamedTuple):
    """A line in the SVG diagram, as a path. `kind` is its CSS class: "tree", or the colour of a network."""

    path: str
    kind: str


class Tile:
    """The area of the cluster diagram that shows one node. Shapes are added and the height grows during drawing."""

    def __init__(self, node: str) -> None:
        self.node = node
        self.width = WIDTH
        self.height: float = 0
        self.boxes: list[Box] = []
        self.lines: list[Line] = []
        self.dots: list[tuple[float, float, str]] = []
        self.texts: list[Text] = []


def draw_cluster_diagram(nodes: list[dict[str, Any]], networks: list[Network]) -> list[Tile]:
    """Lay out the cluster's network diagram, and return one drawing area (tile) per node.

    Each item of `nodes` is a dict with the keys "name", "role" and "tree".
    """
    shared = []
    for network in networks:
        connected_nodes = {node for node, _, _ in network.endpoints}
        if len(connected_nodes) > 1 or len(nodes) == 1:
            shared.append(network)
    return [_draw_node_tile(node["name"], node["role"], node["tree"], shared[:MAX_NETWORKS]) for node in nodes]


def _draw_node_tile(name: str, role: str, rows: list[Row], networks: list[Network]) -> Tile:
    tile = Tile(name)
    right = WIDTH - EDGE - LANE * len(networks)
    rails = _draw_network_lines(tile, networks, right)

    top = tile.height + GAP
    y = top + PAD
    for number, line in enumerate(_wrap_text(name, right - 2 * EDGE)):
        y += LINE
        tile.texts.append(Text(EDGE + PAD, y, line, kind="node" if number == 0 else "more"))
    for line in _wrap_text(role, right - 2 * EDGE):
        y += LINE
        tile.texts.append(Text(EDGE + PAD, y, name="", rest=line, kind="role"))
    tile.height = y + GAP

    # For each depth, the point at which the lines to the child interfaces start.
    above: list[tuple[float, float]] = []
    for row in rows:
        box = _draw_interface_box(tile, row, right - PAD, rails)
        del above[row.depth :]
        if above:
            x, start = above[-1]
            middle = box.y + PAD + LINE / 2
            tile.lines.append(Line(_format_right_angle_svg_path(x, start, box.x, middle), "tree"))
        above.append((box.x + INDENT / 2, box.y + box.height))

    tile.boxes.insert(0, Box(EDGE, top, right - EDGE, tile.height - top, "node"))
    tile.height += GAP
    return tile


def _draw_network_lines(tile: Tile, networks: list[Network], right: float) -> dict[Any, tuple[float, float, str]]:
    """Draw a horizontal line for each network. Return the branching point (x, y) and the colour of each network."""
    rails = {}
    y: float = 0
    for number, network in enumerate(networks):
        links = "".join(f" link {link}" for link in network.links)
        for line in _wrap_text(f"{network.network}{links}", right - EDGE):
            y += LINE
            tile.texts.append(Text(EDGE, y, name="", rest=line, kind="network"))
        y += 6
        colour = f"c{number % COLOURS}"
        tile.lines.append(Line(f"M0 {_format_coordinate(y)}H{WIDTH}", colour))
        rails[network.network] = (WIDTH - EDGE / 2 - LANE * number, y, colour)
        y += 2
    tile.height = y
    return rails


def _draw_interface_box(tile: Tile, row: Row, right: float, rails: dict[Any, tuple[float, float, str]]) -> Box:
    """Draw the labelled box of one interface, and connect it to its networks."""
    x = EDGE + PAD + INDENT * row.depth
    room = right - x - 2 * PAD
    y = tile.height + PAD - 3
    lines = _wrap_text(f"{row.name} {row.details}", room)
    name, _, rest = lines[0].partition(" ")
    for number, line in enumerate(lines):
        y += LINE
        tile.texts.append(Text(x + PAD, y, name, rest) if number == 0 else Text(x + PAD, y, name="", rest=line))

    for address, links, network in row.addresses:
        if network in rails:
            lane, rail, colour = rails[network]
            tile.lines.append(Line(_format_right_angle_svg_path(lane, rail, right, y + LINE - 4), colour))
            tile.dots.append((lane, rail, colour))
        for line in _wrap_text(f"{address} {links}".strip(), room):
            y += LINE
            tile.texts.append(Text(x + PAD, y, name="", rest=line, kind="address"))

    kind = "repeated" if row.is_repeated else row.kind
    box = Box(x, tile.height, right - x, y + PAD - tile.height, kind)
    tile.boxes.append(box)
    tile.height = box.y + box.height + GAP
    return box


def _wrap_text(text: str, room: float) -> list[str]:
    """Wrap text to the given width. A word that is too long is split."""
    max_length = max(4, int(room / CHAR))
    lines = [""]
    for word in escape_unprintable(text).split():
        for piece in _split_long_word(word, max_length):
            if lines[-1] and len(lines[-1]) + 1 + len(piece) <= max_length:
                lines[-1] += f" {piece}"
            elif lines[-1]:
                lines.append(piece)
            else:
                lines[-1] = piece
    return lines


def _split_long_word(word: str, max_length: int) -> Iterator[str]:
    """Yield parts of a word that fit on a line, split after a separator if there is one."""
    while len(word) > max_length:
        last_separator = max(word.rfind(separator, 0, max_length) for separator in ":/-.")
        cut = last_separator + 1 if last_separator >= 0 else max_length
        yield word[:cut]
        word = word[cut:]
    yield word


def _format_right_angle_svg_path(start_x: float, start_y: float, end_x: float, end_y: float) -> str:
    """Return an SVG path that goes vertically from the start, and then horizontally to the end."""
    return "M{} {}V{}H{}".format(*map(_format_coordinate, (start_x, start_y, end_y, end_x)))


def _format_coordinate(number: float) -> str:
    """Format a coordinate with at most one decimal, so that the output is the same on every machine."""
    return f"{number:.1f}".removesuffix(".0")
