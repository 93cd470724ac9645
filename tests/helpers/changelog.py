"""Reads the error codes that the changelog announces."""

import re


def list_announced_codes(text: str) -> set[str]:
    """Returns the codes that the text names, singly or in a range such as "PVE260 to PVE280"."""
    ranges = re.findall(r"PVE(\d+)(?: to PVE(\d+))?", text)
    return {f"PVE{number:03}" for first, last in ranges for number in range(int(first), int(last or first) + 1)}
