"""Reading receipts on the workstation: damaged, foreign and hostile files are harmless, and inconsistencies are
found.
"""

from __future__ import annotations

import hashlib
import html.parser
import io
import json
import random
import re
import subprocess
import tomllib
from pathlib import Path
from typing import Any

import pytest
from helpers.formats import remove_commit_scripts
from helpers.properties import limit_examples
from helpers.receipt_support import BUILT, NOW, STEPS, append_digest, build_receipt, build_receipt_bytes, format_members
from hypothesis import given
from hypothesis import strategies as st

from pvegen import build
from pvegen.describe import load as description
from pvegen.main import run
from pvegen.messages import errors
from pvegen.node_output import built, digest
from pvegen.node_output.receipts import tasks, text_report
from pvegen.node_output.receipts.html_report import format_summary_html
from pvegen.node_output.receipts.json_report import format_summary_json
from pvegen.node_output.receipts.parser import BrokenReceipt, Receipt, parse_receipt
from pvegen.node_output.receipts.summary import Build, summarize_receipts

ROOT = Path(__file__).parents[3]
FIXTURES = ROOT / "tests" / "fixtures"


def list_remark_codes(*receipts: Receipt, known: Build | None = BUILT) -> list[str]:
    """Returns the message codes of the summary's inconsistencies and next actions."""
    summary = summarize_receipts(receipts, known, NOW)
    assert text_report.format_summary_text(summary, known) and format_summary_html(summary, known)
    return [remark.code for remark in [*summary.inconsistencies, *summary.next_actions]]


ALL = [build_receipt(node) for node in BUILT.order]


def test_three_healthy_nodes_are_a_complete_cluster() -> None:
    assert list_remark_codes(*ALL) == []
    text = text_report.format_summary_text(summarize_receipts(ALL, BUILT, NOW), BUILT)
    assert text.endswith(
        "Cluster complete: every node of trio ran the current build and is as described, and no fault was found."
    )
    assert re.search(r"^bridge +ok +ok +ok$", text, re.M)


@pytest.mark.parametrize(("step", "why"), [("requirements", "no space; no quorum"), ("join", "stopped")])
def test_a_refusal_names_the_failed_requirements(step: str, why: str) -> None:
    lines = ("point not ok - no space.", "point not ok - no quorum", f"step {step} failed")
    refused = build_receipt("pve1", *lines, call="apply", status=78, bail="stopped")
    [action] = summarize_receipts([refused, *ALL[1:]], BUILT, NOW).next_actions
    assert (action.code, action.facts["why"]) == ("next_mend", why)


def test_a_failure_does_not_hide_a_task_of_verify() -> None:
    command = f"mv -n /etc/pve/nodes/{'n' * 63}-saved/lxc/100.conf /etc/pve/nodes/{'n' * 63}/lxc/"
    task = f"point not ok - {'guest ' * 50}# TODO by hand: {command}"
    failed = build_receipt("pve1", task, "point not ok - a backup has failed", status=1)
    first, second = summarize_receipts([failed, *ALL[1:]], BUILT, NOW).next_actions
    assert first.facts["what"].endswith(command) and second.code == "next_unsound"


def test_a_manual_action_does_not_hide_that_verify_was_aborted() -> None:
    task = "point not ok - storage/nas # TODO run sh /root/pve1.sh secret storage/nas"
    aborted = build_receipt("pve1", task, "step storage waits", status=1, bail="pvesm has failed")
    summary = summarize_receipts([aborted, *ALL[1:]], BUILT, NOW)
    assert [remark.code for remark in summary.next_actions] == ["next_typed", "next_unsound"]


def test_manual_action_is_reported_with_the_command_to_type() -> None:
    """Running apply again does not help if a password is missing or the firewall needs confirmation."""
    secret = "run sh /root/pve1.sh secret storage/nas"
    waiting = build_receipt("pve1", f"point not ok - storage/nas # TODO {secret}", "step storage waits", call="apply")
    summary = summarize_receipts([waiting, *ALL[1:]], BUILT, NOW)
    assert f"pve1: manual action needed: storage/nas: {secret}" in " ".join(
        text_report.format_summary_text(summary, BUILT).split()
    )
    assert [remark.code for remark in summary.next_actions] == ["next_typed"]
    # verify reports a failure on every node, but the action is needed only once.
    missing = [
        build_receipt(node, f"point not ok - user/a@pve: run sh /root/{node}.sh secret user/a@pve", status=1)
        for node in BUILT.order
    ]
    summary = summarize_receipts(missing, BUILT, NOW)
    assert [remark.facts["what"] for remark in summary.next_actions] == [
        "user/a@pve: run sh /root/pve1.sh secret user/a@pve"
    ]
    # The firewall is off on all nodes, and is tested on one.
    tried = "firewall: run sh /root/pve1.sh apply --only firewall, and confirm it from a new login"
    off = [
        build_receipt(node, f"point not ok - {how}", status=1)
        for node, how in zip(
            BUILT.order, [tried, *["firewall: turn it on; confirm it from a new login"] * 2], strict=True
        )
    ]
    summary = summarize_receipts(off, BUILT, NOW)
    assert [remark.facts for remark in summary.next_actions] == [{"node": "pve1", "what": tried}]
    assert not summary.complete


@pytest.mark.parametrize("version", ["0.1.0", "0.2.0"])
def test_receipts_that_released_versions_wrote_are_read(version: str) -> None:
    """The fixtures were written by the scripts for the wiki's two nodes."""
    found = [
        parse_receipt(path.name, path.read_bytes()) for path in sorted((FIXTURES / "receipts" / version).iterdir())
    ]
    known = Build("mypve", ["pve1", "pve2"], {one.node: one.script for one in found}, {"pve2": "pve1"})
    summary = summarize_receipts(found, known, found[0].ended + 60)
    assert summary.complete and text_report.format_summary_text(summary, known).count(" as built") == 2


@pytest.mark.parametrize(
    ("changed", "wanted"),
    [
        ({"script": "e" * 64}, ["another", "next_again"]),
        ({"pve": "8.2.0"}, ["versions"]),
        ({"status": 1}, ["next_unsound"]),
        ({"call": "apply", "status": 1}, ["next_mend"]),
        ({"status": 78, "bail": "no"}, ["next_unsound"]),
        ({"call": "apply"}, ["next_verify"]),
        ({"call": "check", "status": 2}, ["next_apply"]),
        ({"part": "only names"}, ["next_whole"]),
        ({"steps": STEPS + " manager"}, ["next_whole"]),
        ({"members": format_members("pve1", "pve2")}, ["unknown_members"]),
        ({"members": format_members("pve1", "pve2", "pve3", quorate=0)}, ["no_quorum"]),
        ({"members": format_members("pve1", "pve2", "pve3", down=("pve3",))}, ["down"]),
        ({"members": format_members("pve1", "pve2", "pve3", "pve9")}, ["foreign_members"]),
        ({"members": format_members("pve1", "pve2", "pve3", cluster="other")}, ["other_cluster"]),
        ({"ended": f"{NOW + 3600} x"}, ["clock_ahead"]),
        ({"began": f"{NOW - 5} x"}, ["clock_back"]),
        ({"members": None}, ["joined_before"]),
    ],
)
def test_deviation_in_one_receipt_is_reported(changed: dict[str, Any], wanted: list[str]) -> None:
    odd = build_receipt("pve2", **changed)
    assert list_remark_codes(ALL[0], odd, ALL[2]) == wanted


@pytest.mark.parametrize(
    ("future_status", "status", "wanted"), [(0, 0, []), (0, 1, ["next_unsound"]), (1, 0, ["future_failure"])]
)
def test_a_receipt_from_the_future_hides_no_other(future_status: int, status: int, wanted: list[str]) -> None:
    future = build_receipt("pve2", status=future_status, ended=f"{NOW + 3600} x")
    summary = summarize_receipts([ALL[0], build_receipt("pve2", status=status), future, ALL[2]], BUILT, NOW)
    assert [remark.code for remark in summary.inconsistencies + summary.next_actions] == wanted
    assert [remark.code for remark in summary.ignored] == ["future"]


def test_conflicting_host_entries_and_unreachable_nodes_are_reported() -> None:
    lines = build_receipt_bytes("pve2").decode().splitlines()[:-1]
    odd = parse_receipt("x", append_digest([line.replace("10.0.0.1 pve1.", "10.0.0.77 pve1.") for line in lines]))
    assert list_remark_codes(ALL[0], odd, ALL[2]) == ["names"]
    # A firewall may drop pings: a node that is online in the cluster is not reported as unreachable.
    lines = [line.replace("pve3 10.0.0.3 answers", "pve3 10.0.0.3 silent") for line in lines]
    assert list_remark_codes(ALL[0], parse_receipt("x", append_digest(lines)), ALL[2]) == []
    members_of = format_members("pve1", "pve2", "pve3", down=("pve3",))
    down = [f"members {members_of}" if line.startswith("members ") else line for line in lines]
    assert list_remark_codes(ALL[0], parse_receipt("x", append_digest(down)), ALL[2]) == ["down", "silent"]


def test_clock_skew_is_reported() -> None:
    for line in ("clock pve1 5000", "clock pve1 -4999", "clock pve1 1e9", "clock pve1", "clock pve1 999999999"):
        assert list_remark_codes(ALL[0], build_receipt("pve2", line), ALL[2]) == [], line
    summary = summarize_receipts(
        [ALL[0], build_receipt("pve2", "clock pve1 -61000", "clock pve3 7000"), ALL[2]], BUILT, NOW
    )
    assert [text_report.format_report_message(remark) for remark in summary.inconsistencies] == [
        "the clock of pve1 is 61 s behind that of pve2",
        "the clock of pve3 is 7 s ahead of that of pve2",
    ]


def test_missing_receipt_and_undescribed_node_are_reported() -> None:
    assert list_remark_codes(ALL[0], ALL[1]) == ["next_run"]
    assert list_remark_codes(*ALL, build_receipt("pve9", members=None)) == ["not_described"]


def test_earlier_receipt_need_not_list_nodes_that_joined_later() -> None:
    early = build_receipt("pve1", members=format_members("pve1"), began=f"{NOW - 500} x", ended=f"{NOW - 400} x")
    assert list_remark_codes(early, *ALL[1:]) == []


def test_all_members_of_the_largest_cluster_are_read() -> None:
    names = [f"pve{number}" for number in range(description.MOST_NODES)]
    assert list(build_receipt("pve1", members=format_members(*names)).members or ()) == names


def test_latest_receipt_of_a_node_is_used() -> None:
    old = build_receipt("pve1", status=1, began=f"{NOW - 500} x", ended=f"{NOW - 400} x")
    for order in ([old, *ALL], [*ALL, old]):
        assert list_remark_codes(*order) == []


# Examples in the docs -------------------------------------------------------------------------------------------

PAGE = (ROOT / "docs" / "reference" / "formats.md").read_text("utf-8")
BLOCKS = re.findall(r"^```[a-z]*\n(.*?)^```$", PAGE, re.M | re.S)


def test_a_manual_action_is_recognized_by_its_command_whatever_the_wording() -> None:
    point = "point not ok - user/a@pve: no password is set. Set one with `sh /root/{0}.sh secret user/a@pve`"
    summary = summarize_receipts(
        [build_receipt(node, point.format(node), status=1) for node in BUILT.order], BUILT, NOW
    )
    assert [(remark.code, remark.facts["node"]) for remark in summary.next_actions] == [("next_typed", "pve1")]


def build_example_receipts() -> list[Receipt]:
    """Returns receipts for two of three nodes: a healthy one, and a stopped one whose host entries and clock differ."""
    lines = build_receipt_bytes("pve2", "clock pve1 -61200", status=1, call="apply", bail="stopped in join: pve1 does not answer",
                    members=None).decode().splitlines()[:-1]  # fmt: skip
    lines = [
        line.replace("10.0.0.1 pve1.", "10.0.0.77 pve1.").replace("step join ok", "step join failed") for line in lines
    ]
    return [build_receipt("pve1", members=format_members("pve1")), parse_receipt("pve2.receipt", append_digest(lines))]


def test_table_in_the_docs_matches_the_output() -> None:
    shown = [block for block in BLOCKS if block.startswith("$ pvegen receipts")]
    assert shown == [
        f"$ pvegen receipts pve*.receipt\n{text_report.format_summary_text(summarize_receipts(build_example_receipts(), BUILT, NOW), BUILT)}\n"
    ]


def test_receipt_in_the_docs_is_valid() -> None:
    (shown,) = [block for block in BLOCKS if block.startswith("pvegen-receipt")]
    one = parse_receipt("docs", shown.encode())
    assert one.complete and one.quorate and set(one.members or ()) == {"pve1", "pve2", "pve3"}
    assert one.reach == {"pve1": True, "pve3": True} and set(one.clocks) == set(one.reach)


# Damaged and foreign receipts -----------------------------------------------------------------------------------


def get_refusal_reason(data: bytes) -> str:
    with pytest.raises(BrokenReceipt) as caught:
        parse_receipt("x", data)
    assert caught.value.reason in text_report.load_receipt_messages()
    return caught.value.reason


@pytest.mark.parametrize(
    ("data", "wanted"),
    [
        (b"", "foreign"),
        (b"TAP version 14\n", "foreign"),
        (b"\x7fELF\0\0", "foreign"),
        (b"pvegen-receipt 2\n", "newer"),
        (b"pvegen-receipt 1\n", "cut"),
        (build_receipt_bytes()[:300], "cut"),
        (build_receipt_bytes()[:-3], "changed"),
        (build_receipt_bytes().replace(b"status 0", b"status 1"), "changed"),
        (append_digest(["pvegen-receipt 1", "node pve1"]), "incomplete"),
        (build_receipt_bytes(node="../x"), "incomplete"),
        (build_receipt_bytes(call="rollback"), "incomplete"),
        (build_receipt_bytes(status="zero"), "incomplete"),
        (build_receipt_bytes(cluster="a\x1b[31m"), "incomplete"),
    ],
)
def test_invalid_receipt_is_refused_with_the_right_reason(data: bytes, wanted: str) -> None:
    assert get_refusal_reason(data) == wanted


def test_any_changed_byte_is_found() -> None:
    data = build_receipt_bytes()
    for position in range(len(data) - 1):
        wrong = bytearray(data)
        wrong[position] ^= 1 << random.Random(position).randrange(7)
        get_refusal_reason(bytes(wrong))


def test_line_ends_that_a_mail_program_changed_do_not_matter() -> None:
    assert parse_receipt("x", build_receipt_bytes().replace(b"\n", b"\r\n")) == parse_receipt(
        "x", build_receipt_bytes()
    )
    assert parse_receipt("x", b"\xef\xbb\xbf" + build_receipt_bytes()) == parse_receipt("x", build_receipt_bytes())
    assert parse_receipt("x", b"\n" + build_receipt_bytes()) == parse_receipt("x", build_receipt_bytes())
    assert parse_receipt("x", build_receipt_bytes().decode().replace("\n", "\r\n").encode("utf-16")) == parse_receipt(
        "x", build_receipt_bytes()
    )
    assert parse_receipt("x", build_receipt_bytes() + b"\n\n") == parse_receipt("x", build_receipt_bytes())
    assert parse_receipt("x", build_receipt_bytes().replace(b"\n", b" \n")) == parse_receipt("x", build_receipt_bytes())


@pytest.mark.not_quick
@given(st.binary(max_size=400))
def test_random_bytes_are_refused(data: bytes) -> None:
    for one in (data, b"pvegen-receipt 1\n" + data):
        with pytest.raises(BrokenReceipt):
            parse_receipt("x", one)


KEYS = st.sampled_from(
    ["step", "point", "name", "reach", "clock", "members", "ended", "status", "pve", "bail", "steps", "cut", ""]
)
NASTY = st.text(max_size=60) | st.sampled_from(
    ["\x1b]0;x\x07", "<script>alert(1)</script>", "a" * 5000, '{"cluster":1}', "{" * 3000, "[" * 3000]
)


@pytest.mark.not_quick
@limit_examples(100)
@given(st.lists(st.tuples(KEYS, NASTY), max_size=12))
def test_hostile_lines_with_a_valid_digest_are_harmless(lines: list[tuple[str, str]]) -> None:
    """Only BrokenReceipt may be raised, and the output has no terminal escapes or active HTML."""
    more = [f"{key} {value}".replace("\n", " ") for key, value in lines]
    try:
        odd = parse_receipt(
            "x",
            append_digest(
                [
                    "pvegen-receipt 1",
                    "cluster trio",
                    "node pve2",
                    "call verify",
                    *more,
                    "status 1",
                    "script x",
                    f"steps {STEPS}",
                ]
            ),
        )
    except BrokenReceipt:
        return
    for known in (BUILT, None):
        summary = summarize_receipts([ALL[0], odd, ALL[2]], known, NOW)
        text, shown = text_report.format_summary_text(summary, known), format_summary_html(summary, known)
        assert all(line.isprintable() for line in text.split("\n"))
        assert len(text) < 100_000
        assert not collect_tags(shown) - {
            "html",
            "head",
            "meta",
            "title",
            "style",
            "body",
            "main",
            "h1",
            "h2",
            "p",
            "strong",
            "div",
            "table",
            "thead",
            "tbody",
            "tr",
            "th",
            "td",
            "ul",
            "li",
        }


def test_html_table_headers_have_a_scope() -> None:
    """Screen readers need the scope, and a marker for the start of the main content."""
    shown = format_summary_html(summarize_receipts(ALL, BUILT, NOW), BUILT)
    assert shown.count("<th ") == shown.count('<th scope="col">') + shown.count('<th scope="row">') > len(ALL)
    assert re.search(r"<main>.*<thead>.*</thead>\s*<tbody>.*</tbody>.*</main>", shown, re.DOTALL)


def collect_tags(page: str) -> set[str]:
    """Returns the element names of a page, as a browser would parse them."""
    found: set[str] = set()

    class Reader(html.parser.HTMLParser):
        def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
            assert not [name for name, _ in attrs if name.startswith("on")]
            found.add(tag)

    Reader().feed(page)
    return found


def test_html_from_a_node_is_escaped() -> None:
    odd = build_receipt("pve2", "point not ok - <script>alert(1)</script>", status=1, pve="<img src=x>")
    shown = format_summary_html(summarize_receipts([ALL[0], odd, ALL[2]], BUILT, NOW), BUILT)
    assert "&lt;script&gt;" in shown and "<script" not in shown and "<img" not in shown


def test_a_huge_receipt_is_not_read(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    huge = tmp_path / "huge"
    huge.write_bytes(build_receipt_bytes()[:-1] + b"x" * (2 << 20))
    with pytest.raises(errors.UserError):
        run(["receipts", str(huge)])
    assert "too large" in capsys.readouterr().err


@pytest.mark.parametrize("kind", ["name", "reach", "step"])
def test_summary_size_is_bounded_for_very_many_lines(kind: str) -> None:
    form = {"name": "name 10.0.0.1 n{}", "reach": "reach n{} 10.0.0.1 silent", "step": "step s{} ok"}[kind]
    odd = build_receipt("pve2", *(form.format(number) for number in range(10_000)))
    assert len(text_report.format_summary_text(summarize_receipts([odd], None, NOW), None)) < 200_000


# The digest -----------------------------------------------------------------------------------------------------


@pytest.mark.not_quick
@given(st.binary(max_size=50), st.integers(0, 20), st.sampled_from(digest.ALPHABET))
def test_one_mistyped_digest_character_is_detected(data: bytes, place: int, letter: str) -> None:
    right = digest.compute_short_digest(data)
    assert (
        digest.normalize_user_entered_checksum(right)
        == digest.normalize_user_entered_checksum(right.lower().replace("-", " "))
        == right
    )
    letters = right.replace("-", "")
    wrong = letters[:place] + letter + letters[place + 1 :]
    assert digest.normalize_user_entered_checksum(wrong) == (right if wrong == letters else None)


@pytest.mark.not_quick
@given(st.binary(max_size=50), st.integers(0, 19))
def test_transposed_digest_characters_are_detected(data: bytes, place: int) -> None:
    letters = digest.compute_short_digest(data).replace("-", "")
    one, other = letters[place], letters[place + 1]
    # The Luhn checksum does not detect a swap of the first and last characters of the alphabet.
    if one != other and {one, other} != {digest.ALPHABET[0], digest.ALPHABET[-1]}:
        assert digest.normalize_user_entered_checksum(letters[:place] + other + one + letters[place + 2 :]) is None


def test_digest_alphabet_has_no_confusable_characters() -> None:
    assert len(set(digest.ALPHABET)) == 16
    for pair in ("0O", "1IL", "8B", "5S", "2Z", "UV", "6G", "MN", "QO", "D0", "EF"):
        assert len(set(pair) & set(digest.ALPHABET)) <= 1


# The command ----------------------------------------------------------------------------------------------------


@pytest.fixture
def workstation(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Returns a folder with the trio example built in dist/, and a receipt for each node."""
    monkeypatch.chdir(tmp_path)
    text = remove_commit_scripts((ROOT / "examples" / "trio.toml").read_text("utf-8"))
    view = description.load_description_text("trio.toml", text).view
    assert view is not None
    build.build_clusters([view], tmp_path / "dist", check=False, lint=False, snippets=None, stream=io.StringIO())
    known = built.load_build(tmp_path / "dist" / "trio")
    order = tomllib.loads((tmp_path / "dist/trio/manifest.toml").read_text())["order"]
    assert [f"{node}.sh" for node in known.order] == order
    for node in known.order:
        lines = (tmp_path / "dist" / "trio" / f"{node}.sh").read_bytes().split(b"\n", 2)
        assert known.digests[node] == hashlib.sha256(lines[0] + b"\n" + lines[2]).hexdigest()
        (tmp_path / f"{node}.receipt").write_bytes(
            build_receipt_bytes(node, script=known.digests[node], began="100 x", ended="200 x")
        )
    return tmp_path


PATHS = ["pve1.receipt", "pve2.receipt", "pve3.receipt"]


@pytest.mark.not_quick
def test_the_command_says_that_the_cluster_is_complete(workstation: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert run(["receipts", *PATHS, "--html", "page.html"]) == 0
    assert "Cluster complete" in capsys.readouterr().out and "Cluster complete" in Path("page.html").read_text()
    assert run(["receipts", *PATHS[:2]]) == 1
    assert "pve3: no receipt" in capsys.readouterr().out


@pytest.mark.not_quick
def test_broken_and_foreign_files_are_named_and_the_rest_is_shown(
    workstation: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    Path("cut").write_bytes(build_receipt_bytes()[:200])
    Path("alien").write_bytes(b"hello\n")
    Path("other").write_bytes(build_receipt_bytes(cluster="elsewhere"))
    assert run(["receipts", "--built", "dist/trio", *PATHS, "cut", "alien", "other", "missing"]) == 1
    out = capsys.readouterr()
    assert "Cluster complete" in out.out
    for message in (
        "cut is truncated",
        "alien is not a pvegen receipt",
        "other belongs to cluster elsewhere",
        "cannot read missing",
    ):
        assert message in out.err


@pytest.mark.not_quick
def test_seen_digest_must_match_one_of_the_receipts(workstation: Path, capsys: pytest.CaptureFixture[str]) -> None:
    right = Path("pve1.receipt").read_text().split()[-1]
    assert run(["receipts", *PATHS, "--seen", right.lower()]) == 0
    assert run(["receipts", *PATHS, "--seen", right[:-1] + ("2" if right[-1] != "2" else "3")]) == 1
    assert "is not a valid digest" in capsys.readouterr().err
    assert run(["receipts", *PATHS, "--seen", digest.compute_short_digest(b"another")]) == 1
    assert "none of these receipts" in capsys.readouterr().err


@pytest.mark.not_quick
def test_digest_as_a_positional_argument_acts_like_seen(workstation: Path, capsys: pytest.CaptureFixture[str]) -> None:
    right = Path("pve1.receipt").read_text().split()[-1]
    assert run(["receipts", *PATHS, right]) == 0
    assert run(["receipts", *PATHS, digest.compute_short_digest(b"another")]) == 1
    assert "none of these receipts" in capsys.readouterr().err
    with pytest.raises(errors.UserError):
        run(["receipts", right])


@pytest.mark.not_quick
def test_cluster_is_not_complete_without_a_build_to_compare(
    workstation: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    (workstation / "dist").rename(workstation / "elsewhere")
    assert run(["receipts", *PATHS]) == 1
    out = capsys.readouterr().out
    assert "cannot be compared with a build" in " ".join(out.split()) and "is not complete" in out
    assert run(["receipts", *PATHS, "--built", "elsewhere/trio"]) == 0


@pytest.mark.not_quick
def test_ignored_receipts_are_named_in_text_and_html(workstation: Path, capsys: pytest.CaptureFixture[str]) -> None:
    Path("old").write_bytes(build_receipt_bytes("pve1", status=1, began="10 x", ended="20 x"))
    Path("same").write_bytes(Path("pve2.receipt").read_bytes())
    assert run(["receipts", "old", *PATHS, "same", "--html", "page.html"]) == 0
    messages = [
        "old: an earlier run of pve1 (verify); pve1.receipt is used instead",
        "pve2.receipt: a duplicate of same",
    ]
    for text in (" ".join(capsys.readouterr().out.split()), Path("page.html").read_text()):
        assert all(one in text for one in messages), text
    Path("cut").write_bytes(build_receipt_bytes()[:200])
    assert run(["receipts", *PATHS, "cut", "--html", "page.html"]) == 1
    assert "cut is truncated" in Path("page.html").read_text()


@pytest.mark.not_quick
def test_json_summary_lists_nodes_next_actions_and_ignored_receipts(
    workstation: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    Path("old").write_bytes(build_receipt_bytes("pve1", status=1, began="10 x", ended="20 x", bail="\x1b[2J"))
    assert run(["receipts", "old", *PATHS[:2], "--format", "json"]) == 1
    out = capsys.readouterr().out
    assert out.isascii() and "\x1b" not in out
    found = json.loads(out)
    assert (found["cluster"], found["complete"], found["contradictions"]) == ("trio", False, [])
    assert [(one["code"], one["node"]) for one in found["next"]] == [("next_run", "pve3")]
    assert [(one["code"], one["path"]) for one in found["left_out"]] == [("earlier", "old")]
    one, _, none = found["nodes"]
    assert none == {"node": "pve3", "receipt": None}
    assert (one["node"], one["receipt"]["status"], one["receipt"]["as_built"]) == ("pve1", 0, True)
    assert one["receipt"]["steps"]["bridge"] == "ok" and one["receipt"]["members"]["pve3"] is True
    assert run(["receipts", *PATHS, "--format", "json"]) == 0


@pytest.mark.not_quick
def test_different_build_is_identified_from_git_history(workstation: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """The build is older than the checkout, newer, on another branch, or not in the history."""

    def git(*words: str) -> str:
        who = ["-c", "user.name=x", "-c", "user.email=x@example.org", "-c", "commit.gpgsign=false"]
        return subprocess.run(["git", *who, *words], check=True, capture_output=True, text=True).stdout.strip()

    def commit(word: str, on: str) -> str:
        """Commits a build with a different pve2 script, and returns the commit."""
        git("checkout", "-q", *on.split())
        script = Path("dist/trio/pve2.sh")
        script.write_bytes(text.replace(right, scripts[word]))
        git("add", "dist")
        git("commit", "-q", "--date", "2020-01-01T00:00:00Z", "-m", word)
        return git("rev-parse", "--short", "HEAD")

    def summarize_with(script: bytes) -> tuple[str, dict[str, Any]]:
        """Returns the text and JSON summaries for the case that pve2 ran the given script."""
        Path("pve2.receipt").write_bytes(
            build_receipt_bytes("pve2", script=script.decode(), began="100 x", ended="200 x")
        )
        assert run(["receipts", *PATHS]) == 1
        words = " ".join(capsys.readouterr().out.split())
        assert run(["receipts", *PATHS, "--format", "json"]) == 1
        return words, json.loads(capsys.readouterr().out)

    text = Path("dist/trio/pve2.sh").read_bytes()
    right = built.load_build(Path("dist/trio")).digests["pve2"].encode()
    scripts = {word: word[0].encode() * 64 for word in ("before", "coming", "aside")}
    words, data = summarize_with(scripts["before"])
    assert "NOT AS BUILT" in words and "these nodes ran a different build than the local one: pve2" in words
    assert data["nodes"][1]["receipt"]["build"] is None
    git("init", "-q", "-b", "main")
    before = commit("before", "-b main")
    git("checkout", "-q", "-b", "side")
    aside = commit("aside", "side")
    git("checkout", "-q", "main")
    Path("dist/trio/pve2.sh").write_bytes(text)
    git("commit", "-q", "-am", "now")
    after = commit("coming", "-b later")
    git("checkout", "-q", "main")

    day = git("log", "-1", "--format=%cs")
    words, data = summarize_with(scripts["before"])
    assert f"pve2 ran an older build, from commit {before} ({day})" in words and "OLDER BUILD" in words
    assert "pve2: copy the current script to the node" in words
    assert data["nodes"][1]["receipt"]["build"] == {"age": "older", "commit": before, "date": day}
    assert [one["code"] for one in data["contradictions"] + data["next"]] == ["ran_older", "next_again"]
    words, data = summarize_with(scripts["coming"])
    assert f"pve2 ran a newer build, from commit {after} ({day})" in words and "NEWER BUILD" in words
    assert f"pve2: review commit {after}, merge it and build again" in words
    assert [one["code"] for one in data["next"]] == ["next_newer"]
    words, data = summarize_with(scripts["aside"])
    assert f"pve2 ran a build from another branch, commit {aside} ({day})" in words and "OTHER BRANCH" in words
    assert [one["code"] for one in data["next"]] == ["next_branch"]
    words, data = summarize_with(b"f" * 64)
    assert "these nodes ran a different build than the local one: pve2" in words


# Scheduled checks


def test_node_with_an_overdue_scheduled_check_is_not_healthy() -> None:
    """The table shows the age of a receipt only for nodes with scheduled checks."""
    watching = [
        build_receipt(node, "watch 86400", ended=f"{NOW - 7300} x", began=f"{NOW - 7310} x")
        for node in ("pve1", "pve2", "pve3")
    ]
    summary = summarize_receipts(watching, BUILT, NOW)
    rows = [line.split() for line in text_report.format_summary_text(summary, BUILT).splitlines()]
    assert summary.complete and ["age", "2", "h", "2", "h", "2", "h"] in rows
    assert "\nage" not in text_report.format_summary_text(summarize_receipts(ALL, BUILT, NOW), BUILT)
    watching[1] = build_receipt("pve2", "watch 86400", ended=f"{NOW - 2 * 86400} x", began=f"{NOW - 2 * 86400} x")
    late = summarize_receipts(watching, BUILT, NOW)
    assert not late.complete and [remark.code for remark in late.next_actions] == ["next_late"]
    assert "2 d, LATE" in text_report.format_summary_text(late, BUILT)
    weekly = build_receipt("pve2", "watch 604800", ended=f"{NOW - 5 * 86400} x", began=f"{NOW - 5 * 86400} x")
    assert summarize_receipts([watching[0], weekly, watching[2]], BUILT, NOW).complete


def test_accepted_drift_is_not_a_failure() -> None:
    body = build_receipt_bytes("pve1").decode().splitlines()[:-1]
    at = body.index("step names ok")
    body[at : at + 1] = ["point not ok - /etc/hosts: change", "step names accepted"]
    accepted = parse_receipt("pve1.receipt", append_digest(body))
    assert accepted.failures == [] and accepted.complete
    summary = summarize_receipts([accepted, *ALL[1:]], BUILT, NOW)
    assert summary.complete and "\nnames         accepted" in text_report.format_summary_text(summary, BUILT)
    assert '<td class="waits">accepted</td>' in format_summary_html(summary, BUILT)


@pytest.mark.parametrize(
    ("point", "down", "expected"),
    [
        ("point not ok - any text", ("pve3",), [("next_unsound", "next_members"), ("next_run", "next_offline")]),
        (f"id {tasks.PENDING_REBOOT}\npoint not ok - any text", (), [("next_unsound", "next_reboot")]),
        (f"id {tasks.MISSING_SECRET}\npoint not ok - any text", (), [("next_unsound", "next_secret")]),
        (f"id {tasks.DUE_SECRET}\npoint not ok - any text", (), [("next_unsound", "next_secret")]),
        (f"id {tasks.MISSING_SECRET}\npoint not ok - a\npoint not ok - b", (), [("next_unsound", "next_unsound")]),
        (f"id {tasks.OTHER_RELEASE}\npoint not ok - any text", (), [("next_unsound", "next_upgrade")]),
        (f"id {tasks.PENDING_REBOOT}\npoint ok - a\npoint not ok - b", (), [("next_unsound", "next_unsound")]),
    ],
)
def test_all_formats_give_the_advice_that_fits_the_cause(
    point: str, down: tuple[str, ...], expected: list[tuple[str, str]]
) -> None:
    failed = build_receipt("pve1", point, status=1, members=format_members(*BUILT.order, down=down))
    summary = summarize_receipts([failed, *(other for other in ALL[1:] if other.node not in down)], BUILT, NOW)
    actions = json.loads(format_summary_json(summary, BUILT))["next"]
    assert [(action["code"], action["advice"]) for action in actions] == expected
    for report in (text_report.format_summary_text(summary, BUILT), html.unescape(format_summary_html(summary, BUILT))):
        assert all(action["text"] in " ".join(report.split()) for action in actions), report


@pytest.mark.parametrize(("lines", "needs_new_login"), [((), False), (("cut",), True)])
def test_a_shortened_receipt_may_hide_a_change(lines: tuple[str, ...], needs_new_login: bool) -> None:
    assert build_receipt("pve1", *lines).needs_new_login == needs_new_login
