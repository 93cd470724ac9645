"""The checks and the plan of templates with secret values."""

from __future__ import annotations

import pytest
from helpers.workstation import describe_small_cluster

from pvegen.compose import plan_node_scripts
from pvegen.describe.derivation.views import View
from pvegen.describe.load import LoadResult, load_description_text
from pvegen.runbook.cluster_objects import list_prompted_secrets
from pvegen.tables.files.diff import list_secrets
from pvegen.targets import load_builtin_target

TEXT = 'content = "password = {{ secret.db }}\\n"\n'
TEMPLATE = f"{TEXT}template = true\n"


def load(keys: str, path: str = "/etc/app.conf") -> LoadResult:
    text = f"{describe_small_cluster(target='pve-9')}[[file]]\npath = '{path}'\n{keys}\n"
    return load_description_text("x.toml", text, None, lambda _: b"{{ secret.db }}")


def list_codes(keys: str, path: str = "/etc/app.conf") -> list[str]:
    return [one.code for one in load(keys, path).diagnostics if not one.is_warning]


def load_view(keys: str) -> View:
    view = load(keys).view
    assert view is not None
    return view


@pytest.mark.parametrize(
    ("keys", "code"),
    [
        (TEMPLATE, ""),
        ('source = "a"\ntemplate = true', ""),
        (f'{TEMPLATE}mode = "0640"', ""),
        (f'{TEMPLATE}mode = "0644"', "PVE780"),
        ('content = "[mail.example.org]:587 pve@example.org:{{ secret.relay }}"\ntemplate = true', ""),
        ('content = "{{ secret.db }}\\npassword = Vq7-harbour-Lk29"\ntemplate = true', "PVE177"),
        ('content = "{{ secret.Db }}"\ntemplate = true', "PVE797"),
        ('content = "{{ secret.db | quote }}"\ntemplate = true', "PVE767"),
        ('content = "{{ braces }} secret.db }}"\ntemplate = true\n[values]\nbraces = "{{"', ""),
        (TEXT, "PVE287"),
        ('source = "a"', "PVE287"),
        (f"{TEXT}template = false", "PVE287"),
        ('lines = { a = "a {{ secret.db }}" }\ntemplate = true', "PVE287"),
        (f'{TEMPLATE}run = ["login", "{{{{ secret.db }}}}"]', "PVE287"),
        (f'{TEMPLATE}[values]\nlogin = "{{{{ secret.db }}}}"', "PVE287"),
        (f'{TEMPLATE}[[group]]\nname = "ops"\ncomment = "{{{{secret.db}}}}"', "PVE287"),
    ],
)
def test_a_placeholder_is_valid_only_in_the_text_of_a_private_template(keys: str, code: str) -> None:
    assert list_codes(keys) == code.split()


@pytest.mark.parametrize(
    ("path", "code"),
    [
        ("/etc/apt/auth.conf.d/site.conf", ""),
        ("/etc/ssh/sshd_config.d/a.conf", "PVE288"),
        ("/etc/sudoers.d/a", "PVE288"),
        ("/etc/modprobe.d/a.conf", "PVE288"),
        ("/etc/default/grub.d/a.cfg", "PVE288"),
        ("/etc/initramfs-tools/conf.d/a", "PVE288"),
        ("/etc/systemd/system/a.service.d/a.conf", "PVE288"),
        ("/etc/cron.d/a", "PVE288"),
    ],
)
def test_files_that_are_tested_in_advance_or_shown_to_users_have_no_secret(path: str, code: str) -> None:
    assert list_codes(TEMPLATE, path) == code.split()


def test_the_build_fills_in_all_but_the_secret() -> None:
    view = load_view('content = "{{node.name}} {{secret.db}}\\n"\ntemplate = true\nrun = ["true"]')
    script = next(iter(plan_node_scripts(view, load_builtin_target("pve-9"))))
    (file,) = next(step for step in script.steps if step.name == "files").values["files"]
    assert (file["text"], file["filled"], file["output"]) == ("| pve1 {{ secret.db }}\n", ["db", "0600"], "hidden")
    assert list(list_prompted_secrets(script)) == ["value/db"]


@pytest.mark.parametrize(
    ("old", "new", "is_masked"),
    [
        ("a", "{{ secret.a }}", True),
        ("{{ secret.a }} b", "{{ secret.a }} {{ secret.a }}", True),
        ("{{ secret.a }} b", "{{ secret.a }} c", False),
    ],
)
def test_a_comparison_masks_the_text_that_a_placeholder_may_have_replaced(old: str, new: str, is_masked: bool) -> None:
    before, after = (load_view(f'content = "{text}"\ntemplate = true').description for text in (old, new))
    assert (("file", 0, "content") in list_secrets(before, after)) == is_masked
