"""Static checks of the awk files in snippets/, for the errors that awk itself reports late or never."""

from __future__ import annotations

import re
import subprocess
import textwrap
from collections import Counter
from collections.abc import Iterator

import pytest
from helpers import workstation
from helpers.awk_support import AWKS, COMMON, FIREWALL_CHAINS, FIREWALL_MERGE, get_awk_command
from mutants.shell_edits import find_awk_programs

from pvegen.shell import layout
from pvegen.shell.awk import quote_awk_program, read_awk_program
from pvegen.shell.library import load_definitions

MODEL = (
    "network/interfaces/ip_commands",
    "network/interfaces/model",
    "network/interfaces/options",
    "network/interfaces/parse",
    "network/interfaces/ports",
)
EDITS = ("edit", "edit_lines", "edit_moves", "edit_hooks", "edit_addresses", "edit_routes", "edit_ports", "edit_mtu")
STATE = (*COMMON, "network/running/state_lines")
HEIRS, MENTIONS = "network/running/heirs", "network/running/mentions"
ETCNET_MODEL = ("network/etcnet/model", "network/etcnet/parse")
ETCNET_EDITS = ("edit", "edit_moves", "edit_addresses", "edit_options", "edit_comments", "print", "main")
REMOVAL = ("model", "undescribed", "verdicts", "storages", "grants", "effects", "print")
# The files that form one program.
PROGRAMS = {
    "all-nodes-disagreements": ("all_nodes/disagreements",),
    "all-nodes-findings": ("all_nodes/findings",),
    "all-nodes-summary": ("all_nodes/summary", "console/plans"),
    "kernel-cmdline": ("kernel/cmdline",),
    "console-plans": ("console/plans",),
    "plan-marks": ("engine/plans/marks",),
    "console-wrap": ("console/wrap",),
    "file-lines": ("files/lines", "files/line_matches", "files/line_findings"),
    "grub-entries": ("guard/grub_entries",),
    "running-network": ("shared/words", "shared/addresses", "install/running_network"),
    "static-interfaces": ("install/static_interfaces",),
    "other-objects": ("objects/other_objects",),
    "entry-faults": ("guard/entry_faults",),
    "text-options": ("guard/text_options",),
    "secrets": ("secrets/text", "secrets/keywords", "secrets/lines", "secrets/places", "secrets/filter"),
    "readable-lines": ("secrets/text", "secrets/readable"),
    "dropped-objects": ("shared/object_names", "objects/dropped", "objects/applied", "objects/origins"),
    "removal-summary": ("objects/removal_summary",),
    "key-checksums": ("shared/checksum", "objects/key_checksums"),
    "guest-references": ("guests/references",),
    "script-references": ("shared/script_references",),
    "removals": ("shared/harmless", "shared/object_names", *(f"exclusive/{name}" for name in REMOVAL)),
    "realm-groups": ("access/realm_groups",),
    "boot-address": ("health/boot_address",),
    "backup-guests": ("jobs/vzdump_defaults", "jobs/backup_guests"),
    "pruning": ("jobs/pruning", "jobs/schedules"),
    "backup-failure": ("jobs/vzdump_defaults", "jobs/backup_failure"),
    "unsafe-packages": ("packages/unsafe",),
    "lacking-components": ("packages/components",),
    "pve-firewall": FIREWALL_MERGE,
    "firewall-flows": ("firewall/flows", *FIREWALL_CHAINS),
    "firewall-order": ("firewall/order", *FIREWALL_CHAINS),
    "firewall-access": (*FIREWALL_CHAINS, "firewall/access"),
    "firewall-overlays": ("shared/words", "shared/addresses", "firewall/overlays"),
    "bridge-filter": (
        "shared/words",
        "shared/addresses",
        *(f"firewall/bridges/{name}" for name in ("main", "rules", "iptables", "nftables", "marks", "nat")),
    ),
    "firewall-loaded": ("firewall/loaded",),
    "local-network": ("shared/words", "shared/addresses", "firewall/local_network"),
    "sdn-changes": ("shared/object_names", "collections/sdn_changes"),
    "disk-nodes": ("health/disk_nodes",),
    "failed-starts": ("health/failed_starts",),
    "time-rejections": ("health/time_rejections",),
    "used-disks": ("health/used_disks",),
    "zpool-vdevs": ("disks/vdevs",),
    "etcnet-merge": (*STATE, HEIRS, *ETCNET_MODEL, *(f"network/etcnet/{name}" for name in ETCNET_EDITS)),
    "etcnet-queries": (*COMMON, *ETCNET_MODEL, "network/etcnet/queries"),
    "probe-interfaces": (*COMMON, *MODEL, "probe/routes", "probe/guest_routing", "probe/interfaces"),
    "probe-etcnet": (*COMMON, *ETCNET_MODEL, "probe/routes", "probe/guest_routing", "probe/etcnet"),
    "present-values": ("shared/harmless", "objects/present_values"),
    "probe-options": ("shared/harmless", "probe/options"),
    "read-ip-output": ("network/running/read_ip_output",),
    "read-settings": ("network/running/read_settings",),
    "missing": (*STATE, "network/running/missing"),
    "floating": (*STATE, MENTIONS, "network/running/floating"),
    "carry-over": (
        *STATE,
        HEIRS,
        MENTIONS,
        "network/running/carry_over",
        "network/running/carry_routes",
        "network/running/carry_links",
    ),
    "conflicts": (*STATE, HEIRS, "network/running/conflicts"),
    "joined-networks": (*STATE, HEIRS, "network/running/joined_networks"),
    "unreachable-routes": (*STATE, "network/running/unreachable_routes"),
    "unconfigured": (*STATE, MENTIONS, "network/running/unconfigured"),
    "dependents": (*COMMON, "network/running/dependents"),
    "references": (*COMMON, "network/rules/rules", "network/running/references"),
    "without-duplicates": ("network/rules/without_duplicates",),
    "restore-lost": (*STATE, "network/rules/rules", "network/rules/restore_lost"),
    "interfaces-queries": (*COMMON, *MODEL, "network/interfaces/queries"),
    "interfaces-compare": (*COMMON, *MODEL, "network/interfaces/compare"),
    "interfaces-merge": (
        *COMMON,
        *MODEL,
        *(f"network/interfaces/{name}" for name in EDITS),
        "network/interfaces/merge",
    ),
}

# The fragment of snippets/shared whose functions a program calls.
FRAGMENTS = {"all-nodes-disagreements": "awk_members"}
FILES = [path.removesuffix(".awk") for path in layout.list_files(".awk") if not path.startswith("update/")]
# Linux limits one argument of a command to 128 KiB (MAX_ARG_STRLEN), and a program is passed as one.
LONGEST_ARGUMENT = 128 * 1024
KEYWORDS = set(
    "function if else while for in do return continue break delete print printf next exit getline "  # noqa: SIM905
    "length substr index split sub gsub match sprintf tolower toupper int close system".split()
)
# A slash after one of these characters or words starts a regular expression; elsewhere it divides.
_NOT_CODE = re.compile(
    r'"(?:\\.|[^"\\\n])*"|#.*|(?P<before>(?:^|[(,~!&|{;=?:]|\breturn)[ \t]*)/(?:\\.|\[\^?\]?(?:\\.|[^]\n])*\]|[^/\\\n])+/',
    re.MULTILINE,
)
_FUNCTION = re.compile(r"^function (\w+)\(([^)]*)\) \{(.*?)^\}", re.MULTILINE | re.DOTALL)
_FIELD = re.compile(r'\b([A-Z]\w*)\[(?:[^][]|\[(?:[^][]|\[[^]]*\])*\])*?, "(\w+)"\]')


def read_whole_program(name: str) -> str:
    fragment = (
        load_definitions()[FRAGMENTS[name]].text.partition("='")[2].rpartition("'")[0] if name in FRAGMENTS else ""
    )
    return textwrap.dedent(fragment) + read_awk_program(*PROGRAMS[name])


def strip_literals(program: str) -> str:
    """Remove strings, regular expressions and comments."""
    return _NOT_CODE.sub(lambda found: found["before"] or "", program)


def find_faults(program: str) -> Iterator[str]:
    """Yield undeclared and unused locals. Globals start with a capital letter; all other variables must be parameters."""
    code = strip_literals(program)
    functions = {found[1]: found for found in _FUNCTION.finditer(code)}
    bodies = [(name, set(re.findall(r"\w+", found[2])), found[3]) for name, found in functions.items()]
    for name, declared, body in [*bodies, ("the rules", set(), _FUNCTION.sub("", code))]:
        used = set(re.findall(r"\b[A-Za-z_]\w*", body))
        free = used - declared - KEYWORDS - functions.keys()
        yield from (f"{name}: {word} is not declared" for word in sorted(free) if not word[0].isupper())
        yield from (f"{name}: {word} is not used" for word in sorted(declared - used))
        yield from (f"{name}: {word} is also a function" for word in sorted(declared & functions.keys()))


@pytest.mark.parametrize(
    ("program", "faults"),
    [
        ("function f(a,    i) {\n    for (i = 1; i < a / 2; i++) Sum += a ~ /b[/]c/  # d\n}\n", []),
        ("function f(a) {\n    for (i = 1; i < a; i++) print \"x\"\n}\n", ["f: i is not declared"]),
        ("function f(a,    b) {\n    return g(a)\n}\n", ["f: g is not declared", "f: b is not used"]),
        ("/x/ { count++ }\n", ["the rules: count is not declared"]),
    ],
)  # fmt: skip
def test_lint_finds_undeclared_and_unused_variables(program: str, faults: list[str]) -> None:
    assert list(find_faults(program)) == faults


def test_every_file_belongs_to_a_program() -> None:
    assert set(FILES) == {name for files in PROGRAMS.values() for name in files}


@pytest.mark.parametrize("name", PROGRAMS)
def test_variables_are_declared(name: str) -> None:
    assert list(find_faults(read_whole_program(name))) == []


@pytest.mark.parametrize("name", PROGRAMS)
def test_fields_are_documented(name: str) -> None:
    """A misspelt field, as in Line[line, "txet"], would silently read as empty."""
    program = read_whole_program(name)
    comments = set(re.findall(r"\w+", "\n".join(re.findall(r"^#.*", program, re.MULTILINE))))
    assert sorted({found for found in _FIELD.findall(program) if found[1] not in comments}) == []


@pytest.mark.not_quick
def test_every_function_is_called() -> None:
    snippets = "".join(path.read_text("utf-8") for path in (workstation.ROOT / "snippets").rglob("*.sh"))
    code = strip_literals(read_awk_program(*FILES))
    definitions = Counter(found[1] for found in _FUNCTION.finditer(code))
    mentions = Counter(re.findall(r"\b(\w+)\(", code + snippets))
    assert [name for name, count in definitions.items() if mentions[name] == count] == []


@pytest.mark.parametrize("name", FILES)
def test_lines_fit_into_120_columns_after_shell_quoting(name: str) -> None:
    assert [line for line in read_awk_program(name).splitlines() if len(line.replace("'", "'\\''")) > 120] == []


@pytest.mark.parametrize("name", PROGRAMS)
def test_program_fits_into_one_argument(name: str) -> None:
    assert len(read_whole_program(name).encode()) < LONGEST_ARGUMENT


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize("name", PROGRAMS)
def test_program_compiles(name: str, awk: str) -> None:
    # An exit in BEGIN runs the END rules, so the first of those exits as well.
    program = "BEGIN { exit }\nEND { exit }\n" + read_whole_program(name)
    done = subprocess.run([*get_awk_command(awk), program], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.needs("original-awk")
@pytest.mark.core
def test_programs_within_shell_files_compile_in_the_strictest_awk() -> None:
    """Unlike mawk and gawk, original-awk rejects "print a == b" and the empty alternative in /(a|)/."""
    files = [file for folder in ("snippets", "pvegen") for file in (workstation.ROOT / folder).rglob("*.sh")]
    programs = [(file, text) for file in files for _, text in find_awk_programs(file.read_text("utf-8"))]
    errors = []
    for file, text in programs:
        command = ["original-awk", "BEGIN { exit }\nEND { exit }\n" + text]
        if error := subprocess.run(command, capture_output=True, text=True, check=False).stderr:
            errors.append(f"{file}: {error}")
    assert programs and errors == []


@pytest.mark.needs("gawk")
@pytest.mark.core
@pytest.mark.parametrize("name", PROGRAMS)
def test_gawk_lint_reports_nothing(name: str) -> None:
    program = "BEGIN { exit }\nEND { exit }\n" + read_whole_program(name)
    done = subprocess.run(["gawk", "--lint", "--posix", program], capture_output=True, text=True, check=False)
    # No program uses all of the shared functions; test_every_function_is_called covers that.
    assert [line for line in done.stderr.splitlines() if "never called" not in line] == []


def test_quoted_program_reaches_awk_unchanged() -> None:
    done = subprocess.run(
        ["sh", "-s"], input=f"printf %s {quote_awk_program(*FILES)}", capture_output=True, text=True, check=True
    )
    assert done.stdout == "\n" + read_awk_program(*FILES)
