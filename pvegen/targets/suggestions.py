"""Targets by what people call their systems, and all of them as lines to choose from."""

from __future__ import annotations

import re

from pvegen.spelling import find_closest_match
from pvegen.targets import Targets


def guess_target_name(name: str, targets: Targets) -> str | None:
    """The target that was probably meant by a name that none has: PVE-9, pve-9.1, "ALT p10", debian-13, trixie."""
    known = {_normalize_name(target): target for target in targets.list_names()}
    if (squeezed := _normalize_name(name)) in known:
        return known[squeezed]
    if (release := re.search(r"\d+", name)) is None:
        words = set(re.findall(r"\w+", name.lower()))
        titled = [
            one for one in targets.list_names() if words <= set(re.findall(r"\w+", targets.load(one).title.lower()))
        ]
        return titled[0] if len(titled) == 1 else find_closest_match(name, targets.list_names())
    if "debian" in squeezed:
        systems = {target: targets.load(target).title.lower() for target in targets.list_names()}
        return next((target for target, title in systems.items() if f"debian {release[0]} " in f"{title} "), None)
    is_alt = re.search(r"alt|(?<![a-z])p\d", name.lower())
    return known.get(f"altp{release[0]}" if is_alt else f"pve{release[0]}") or find_closest_match(
        name, targets.list_names()
    )


def _normalize_name(name: str) -> str:
    """A name without what people leave out or put in: small letters and digits alone."""
    return re.sub("[^a-z0-9]", "", name.lower())


def format_target_choices(targets: Targets) -> list[str]:
    """A line that states each target, with its system behind it."""
    width = max(len(name) for name in targets.list_names())
    return [
        f'target = "{name}"{" " * (width - len(name))}  # {targets.load(name).title}' for name in targets.list_names()
    ]
