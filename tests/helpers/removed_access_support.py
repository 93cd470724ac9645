"""Runs the steps that give and take away access on text. The lists and the decisions are real; the changes are not."""

from __future__ import annotations

import shlex
from collections.abc import Collection
from pathlib import Path
from typing import NamedTuple

from helpers.awk_support import AWKS
from helpers.runtime_support import read_chapters, run_runtime


class Kind(NamedTuple):
    """An item: its name in the lists, the call that describes it, and its text in user.cfg if it is there."""

    step: str
    name: str
    call: str
    entry: str = ""


KINDS = {
    "user/carl@pam": Kind("access", "user/carl@pam", "want_thing user/carl@pam a b", "user:carl@pam:1:0::"),
    "user/j%C3%BC@ad": Kind("access", "user/j%C3%BC@ad", "want_realm_user user/j%C3%BC@ad a b", "user:jü@ad:1:0::"),
    "token/anna@pam!ci": Kind("access", "token/anna@pam!ci", "want_token anna@pam ci", "token:anna@pam!ci:0:1::"),
    "user/anna@pam/group/ops": Kind(
        "access", "user/anna@pam/group/ops", "want_thing user/anna@pam a b groups=dev,ops", "group:ops:anna@pam::"
    ),
    "acl//:@ops:PVEAdmin": Kind(
        "access", "acl//:@ops:PVEAdmin", "want_rights / groups ops PVEAdmin=0", "acl:0:/:@ops:PVEAdmin:"
    ),
    "user/dora@pam/enabled": Kind("access", "user/dora@pam/enabled", "want_thing user/dora@pam a b enable=1"),
    "account/carl": Kind("accounts", "carl", "want_account carl '' '' ''"),
    "account/anna/group/adm": Kind("accounts", "anna/group/adm", "want_account_group anna adm"),
    "account/anna/key/SHA256:a/b": Kind("accounts", "anna/key/SHA256:a/b", "want_account_key anna SHA256:a/b line"),
    "account/anna/sudo": Kind("accounts", "anna/sudo", "want_sudo anna 440"),
    "root-key/SHA256:root": Kind("root-keys", "SHA256:root", "want_cluster_key SHA256:root line"),
    "bundle-signer/SHA256:sign": Kind("bundle", "SHA256:sign", "want_bundle_signer SHA256:sign line"),
}
"""One item of each kind, by its name in messages."""

_CHAPTERS = (
    "cluster", "objects", "permissions", "realm-users", "secrets", "accounts", "authorized-keys", "root-keys",
    "bundle-signers",
)  # fmt: skip
_MOCKS = """
    has_item() { grep -q -x -F -e "$1" "$state_dir/present"; }
    is_regular_account() { [ "$1" = anna ] || has_item "$1"; }
    is_in_group() { has_item "$1/group/$2"; }
    has_key() { has_item "$1/key/$2" || has_item "$2"; }
    print_bundle_signer() { if has_item "$1"; then echo key; fi; }
    list_files_with_key() { if has_item "$2"; then echo cluster file; fi; }
    get_sudo_file() { echo "$state_dir/$1.sudo"; }
    is_login_account() { false; }
    differs() { if [ "$call" = apply ]; then echo changed; fi; }
    stop() { echo "stopped: $1"; exit; }
    for mocked in get_account_field need_account getent read_account_defaults need_quorum list_node_keys judge_root_key \\
        revoke_key_of end_guard finish_foreign_code need_pve_answers flush; do eval "$mocked() { :; }"; done
    node=pve1 cluster=mypve digest=new again=pve1.sh step_names='access accounts root-keys bundle' call=apply
    only='' from='' take_back='' plan_to='' plan_from='' repeated_options='' tap='' text='' quiet='' log='' stage=''
    subtest='' top=0 bad=0 changes=0
"""


class TextNode:
    """A folder with /etc/pve and the store of the first node."""

    def __init__(self, folder: Path, awk: str = AWKS[0]) -> None:
        self.folder, self.pve, self._awk = folder, folder / "pve", awk
        self.pve.mkdir()
        (self.pve / "local").symlink_to("nodes/pve1")
        self.set_present(())

    def set_present(self, items: Collection[str], suffix: str = "") -> None:
        """Makes exactly these items exist, as an administrator could without pvegen."""
        kinds = [KINDS[item] for item in items]
        users = ["user:anna@pam:1:0::", f"user:dora@pam:{int('user/dora@pam/enabled' in items)}:0::"]
        (self.pve / f"user.cfg{suffix}").write_text("\n".join(users + [kind.entry for kind in kinds]), "latin-1")
        (self.folder / f"present{suffix}").write_text("".join(f"{kind.name}\n" for kind in kinds))

    def run(self, commands: str) -> str:
        """Runs commands with the functions of the steps. The sudo rule exists if its item is present."""
        chapters = read_chapters(*_CHAPTERS).replace("/etc/pve", str(self.pve))
        sudo = 'if has_item anna/sudo; then touch "$state_dir/anna.sudo"; else rm -f "$state_dir/anna.sudo"; fi'
        setup = f"line_break='\n' state_dir={shlex.quote(str(self.folder))}"
        script = "\n".join([chapters, _MOCKS, setup, sudo, commands])
        return run_runtime(script, awk=self._awk, paths={"/etc/pve": self.pve})

    def judge(self, items: Collection[str], variables: str = "") -> str:
        """Returns the output of the requirements of a script that describes these items."""
        return self.run(format_requirements(items, variables))

    def apply(self, items: Collection[str], variables: str = "") -> str:
        """Applies a description with these items, unless it is refused. Returns the output."""
        self.set_present(items, ".next")
        kept = " ".join(shlex.quote(KINDS[item].name) for item in items)
        sudo = ":" if "account/anna/sudo" in items else "revoke_sudo anna"
        described = " ".join(KINDS[item].name for item in items if KINDS[item].step == "access")
        output = self.run(f"""
            {format_requirements(items, variables)}
            if [ "$bad" -gt 0 ]; then exit; fi
            phase=want
            step access ''; made_by pve1; described='{described}'; mv {self.pve}/user.cfg.next {self.pve}/user.cfg
            step accounts ''; {sudo}; undo_entries true {kept}
            step root-keys ''; made_by pve1; undo_other_root_keys {kept}
            step bundle ''; undo_entries true {kept}
            subtest_end
            mv "$state_dir/present.next" "$state_dir/present"
        """)
        if "not ok" not in output:
            self._record([KINDS[item] for item in items])
        return output

    def list_dates(self) -> dict[str, int]:
        """Returns the latest time of each listed item."""
        output = self.run(f'read_removed_access {self.pve}/pvegen-removals; read_removed_access "$state_dir/removals"')
        items = {(kind.step, kind.name): item for item, kind in KINDS.items()}
        entries = sorted((int(time), step, name) for time, step, name in map(str.split, output.splitlines()))
        return {items.get((step, name), name): time for time, step, name in entries}

    def _record(self, kinds: Collection[Kind]) -> None:
        (self.pve / "pvegen-described").write_text("".join(f"object {one.name}\n" for one in kinds if one.entry))
        entries = [one for one in kinds if one.step != "access" and not one.name.endswith("/sudo")]
        (self.folder / "entries").write_text("".join(f"{one.step} {one.name} added\n" for one in entries))


def format_requirements(items: Collection[str], variables: str = "") -> str:
    """Returns the first phase of a script with these items. Without the item for Dora, the script disables her."""
    kinds = [KINDS[item] for item in items]
    if "user/dora@pam/enabled" not in items:
        kinds.append(Kind("access", "", "want_thing user/dora@pam a b enable=0"))
    steps = [f"if step {kind.step} ''; then made_by pve1; {kind.call}; fi" for kind in kinds]
    return "\n".join([variables, "phase=need; subtest requirements", *steps, "need_no_returns; subtest_end"])
