"""Reads and writes PVE's section files (storage.cfg, domains.cfg, jobs.cfg). Each write reorders the entire file.

The format is that of PVE::SectionConfig: "type: id", then lines of TAB key SPACE value, then an empty line
(facts-tried 5). The order of a set changes with each write (facts-tried 1). `disable` has no value, and comments are
percent-encoded. Omitted defaults appear from the second write on.
"""

import random
import re

from .settings import setting, version

Section = dict[str, str]

SETS = {"content", "nodes", "prune-backups", "content-dirs"}
FIRST = {"storage": ("path", "pool", "vgname"), "jobs": ("schedule",), "domains": ()}


def encode_text(text: str) -> str:
    """Percent-encodes `:`, control and non-ASCII characters, and `%` since pve-common 8.2.2
    (PVE::Tools::encode_text).
    """
    unsafe = "%:" if version(setting("pve-version", "8.4.1")) >= (8, 3) else ":"
    return "".join(
        chr(byte) if 32 <= byte < 127 and chr(byte) not in unsafe else f"%{byte:02X}" for byte in text.encode()
    )


def decode_text(text: str) -> str:
    """Decodes percent-encoded text."""
    plain = re.sub(rb"%([0-9A-Fa-f]{2})", lambda found: bytes([int(found[1], 16)]), text.encode())
    return plain.decode("utf-8", "replace")


def read(text: str) -> dict[str, Section]:
    """Returns {id: {key: value}}, with the type under "". Comment lines and unknown lines are dropped."""
    found: dict[str, Section] = {}
    section: Section | None = None
    for line in text.split("\n"):
        if not line.strip():
            section = None
        elif head := re.fullmatch(r"([a-z-]+): (\S+)", line):
            section = found[head[2]] = {"": head[1]}
        elif section is not None and (body := re.fullmatch(r"\s+(\S+)(?:\s+(.*))?", line)):
            section[body[1]] = decode_text(body[2] or "1") if body[1] == "comment" else body[2] or "1"
    return found


def format_sections(sections: dict[str, Section], kind: str, chance: random.Random) -> str:
    """Returns the text of a section file. KIND is the file name without .cfg."""
    names = list(sections)
    if kind == "storage":
        # "local" comes first, the others as they are numbered in memory.
        names = sorted(names, key=lambda name: (name != "local", chance.random()))
    return "".join(f"{sections[name]['']}: {name}\n{_body(sections[name], kind, chance)}\n" for name in names)


def _body(section: Section, kind: str, chance: random.Random) -> str:
    first = [key for key in ("comment", "disable", *FIRST[kind]) if key in section]
    lines = []
    for key in [*first, *sorted(key for key in section if key and key not in first)]:
        value = section[key]
        # format_config_line writes nothing for it.
        if value == "":
            continue
        if key in SETS:
            parts = value.split(",")
            chance.shuffle(parts)
            value = ",".join(parts)
        if key in ("disable", "sparse") and value == "1":
            lines.append(f"\t{key}\n")
        else:
            lines.append(f"\t{key} {encode_text(value) if key == 'comment' else value}\n")
    return "".join(lines)
