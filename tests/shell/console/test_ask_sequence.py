"""The commands that `apply --ask` runs, in their order. A mock takes the place of each."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.runtime_support import read_chapters, run_runtime

# Each call of the mock runs the shell code in the variable that has its name and number, such as $plan2.
MOCKS = """
    copy=$0 again=pve1.sh node=pve1 cluster=c step_names=access secret_names='subscription user/anna@pve'
    has_terminal() { true; }
    need_this_host() { true; }
    copy_scripts() { : >copied; }
    make_ask_folder() { ask_folder=$PWD; }
    confirm_plans() { echo question >>calls; echo "$1" >notice; [ "$(grep -c question calls)" != "$declined" ]; }
    prompt_secret() { secret_form=line; [ -z "$skips" ]; }
    save() { printf '%s\\n' 'node pve1' "$@" 'code X' >"$asked_plan"; }
    run_own_command() {
        echo "$*" >>calls
        : >receipt
        eval "mock_code=\\$$1$(grep -c "^$1" calls)"
        eval "$mock_code"
    }
    plan1='save "change access object a"' plan2=save
"""
NEEDS_PASSWORD = "apply1='echo secret user/anna@pve >receipt'"
NEEDS_TOKEN = NEEDS_PASSWORD + "; prompt_secret() { secret_form=token; }; read_typed_answer() { echo token >>calls; }"
FURTHER_CHANGE = """plan2='save "change access object b"'"""


def run_ask(folder: Path, setup: str, options: str = "") -> tuple[list[str], int]:
    """Returns the commands and questions, and the exit status."""
    commands = f"cd {folder}\n{MOCKS}\n{setup}\nset -- apply --ask --receipt receipt {options}\n"
    status = run_runtime(f'{commands}read_call "$@"; (apply_interactively "$@") >output 2>&1; echo $?')
    return (folder / "calls").read_text().splitlines(), int(status)


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("setup", "sequence", "status"),
    [
        ("", "plan question apply verify", 0),
        ("plan1=save", "plan apply verify", 0),
        ("declined=1", "plan question", 2),
        ("plan1='echo secret user/anna@pve >receipt'", "plan", 78),
        (f"plan1='echo secret subscription >receipt' {FURTHER_CHANGE}", "plan secret plan question apply verify", 0),
        ("apply1='return 78'", "plan question apply", 78),
        ("apply1='return 2'", "plan question apply verify", 0),
        ("apply1='return 2' verify1='return 2'", "plan question apply verify", 2),
        (NEEDS_PASSWORD, "plan question apply secret plan verify", 0),
        (f"{NEEDS_PASSWORD} secret1=false", "plan question apply secret secret plan verify", 0),
        (f"{NEEDS_TOKEN}; secret1=true", "plan question apply secret token plan verify", 0),
        (f"{NEEDS_TOKEN}; secret1=false", "plan question apply secret secret token plan verify", 0),
        (f"{NEEDS_PASSWORD} skips=yes verify1=false", "plan question apply verify", 1),
        (f"{NEEDS_PASSWORD} plan2=$plan1", "plan question apply secret plan apply verify", 0),
        (f"{NEEDS_PASSWORD} plan2=false", "plan question apply secret plan", 1),
        (f"{NEEDS_PASSWORD} {FURTHER_CHANGE}", "plan question apply secret plan question apply verify", 0),
        (f"""apply1='echo "# TODO by plan" >receipt' declined=2 {FURTHER_CHANGE}""", "plan question apply plan question", 2),
    ],
)  # fmt: skip
def test_only_approved_plans_are_applied(setup: str, sequence: str, status: int, tmp_path: Path) -> None:
    calls, found_status = run_ask(tmp_path, setup)
    assert ([call.split()[0] for call in calls], found_status) == (sequence.split(), status)


@pytest.mark.parametrize("obstacle", ["", "declined=1", "apply1='return 78'", "is_last_applied() { false; }"])
def test_only_the_last_applied_script_is_copied(obstacle: str, tmp_path: Path) -> None:
    run_ask(tmp_path, f"is_last_applied() {{ true; }}; {obstacle}")
    assert (tmp_path / "copied").exists() == (not obstacle)


def test_the_options_reach_each_command(tmp_path: Path) -> None:
    (plan, _, apply, verify), _ = run_ask(tmp_path, "", "--only access --take-back --overwrite")
    assert all("--only access --take-back --overwrite" in call for call in (plan, apply))
    assert apply.startswith(f"apply --plan {plan.split()[1]} ")
    assert verify.startswith("verify --only access ")


@pytest.mark.parametrize("arguments", ["--ask", "verify --ask", "apply --ask --plan file"])
def test_ask_is_only_for_an_apply_without_a_plan(arguments: str) -> None:
    assert run_runtime(f'end_call() {{ echo "$1"; exit; }}; read_call {arguments}') == "64\n"


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("members", "blocker", "sequence"),
    [
        ("pve1", "permitrootlogin no", "verify admit"),
        ("pve1", "", "verify"),
        ("pve1 pve2", "permitrootlogin no", "close verify"),
    ],
)
def test_admit_is_offered_only_if_a_join_needs_it(members: str, blocker: str, sequence: str, tmp_path: Path) -> None:
    setup = f"""{read_chapters("admission")}
        other_nodes=pve2=10.0.0.2 admission_ends=calls ssh_dir=.
        is_member() {{ true; }}
        ask_yes() {{ true; }}
        look_member() {{ member_nodes='{members}'; }}
        list_root_login_blockers() {{ echo '{blocker}'; }}
        for kind in ecdsa ed25519; do ssh-keygen -q -t $kind -N '' -f ssh_host_${{kind}}_key; done
    """
    calls, _ = run_ask(tmp_path, setup)
    assert [call.split()[0] for call in calls[3:]] == sequence.split()
    assert (tmp_path / "output").read_text().count("  SHA256:") == (2 if members == "pve1" else 0)


def test_the_command_that_continues_has_all_options(tmp_path: Path) -> None:
    run_ask(tmp_path, "apply1=false", "--confirm manual")
    assert (tmp_path / "output").read_text().endswith(" sh pve1.sh apply --ask --receipt receipt --confirm manual\n")
