"""The step `certificate` and the command "secret certificate" in a sandbox, with real openssl and a mock of pvenode.

tests/lab/certificate/test_custom_certificate.py runs them on real Proxmox VE.
"""

from __future__ import annotations

import random
import tomllib
from collections.abc import Callable, Iterator

import pytest
from helpers.messages import has_script_message
from sandbox import Sandbox
from sandbox.shells import KINDS

from scripts import support
from scripts.certificate_support import (
    CUSTOM,
    GIVEN_KEY,
    GIVEN_PEM,
    KEY,
    PEM,
    RSA,
    Authority,
    Pair,
    find_leaks,
    install,
    list_served_certificates,
    run_openssl,
)
from scripts.disks_support import import_description
from scripts.nodes import Nodes, describe_plain_nodes, get_bail_reason
from scripts.support import Run

pytestmark = [pytest.mark.sandbox, pytest.mark.xdist_group("custom-certificate")]

# Like upload_custom_cert in PVE/API2/Certificates.pm, it reads two files. It also records what other users could see.
PVENODE = f"""#!/bin/sh
[ "$1 $2 $5 $6" = 'cert set --force 1' ] || exit 255
cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ >/tmp/processes 2>/dev/null
cat "$3" >{PEM} && cat "$4" >{KEY}
[ ! -e /root/after-pvenode ] || . /root/after-pvenode
"""
# A signal during pvenode is ignored. The second one arrives during the reload.
INTERRUPTED_RELOAD = """kill -TERM $(cat /root/pid)
printf '#!/bin/sh\\nrm /usr/sbin/systemctl; kill -TERM $(cat /root/pid)\\n' >/usr/sbin/systemctl
chmod 755 /usr/sbin/systemctl
"""
DESCRIPTION = support.PLAIN + CUSTOM
Files = Callable[[Authority, Pair], tuple[str | bytes, str | bytes]]


@pytest.fixture(scope="module")
def authority(tmp_path_factory: pytest.TempPathFactory) -> Authority:
    return Authority(tmp_path_factory.mktemp("authority"))


@pytest.fixture(scope="module")
def shared_box() -> Iterator[Sandbox]:
    with Sandbox("pve-9", hostname="pve1") as node:
        node.put(support.PLACE, support.build(DESCRIPTION)["pve1"])
        support.apply(node).expect(0)
        node.put("/usr/bin/pvenode", PVENODE)
        node.run("chmod 755 /usr/bin/pvenode").check()
        yield node


@pytest.fixture
def box(shared_box: Sandbox) -> Sandbox:
    """Returns a standalone node without a custom certificate."""
    shared_box.run(f"""rm -f /root/after-pvenode /etc/default/pveproxy /etc/pve/local/config
        if [ -e {PEM} ]; then rm -f {PEM} {KEY}; systemctl reset-failed pveproxy; systemctl restart pveproxy; fi
        systemctl reset-failed pveproxy""").check()
    return shared_box


def run_step(box: Sandbox, *arguments: str) -> Run:
    return support.run(box, *arguments, "--only", "certificate")


def place(box: Sandbox, pair: Pair) -> None:
    """Puts a certificate in place without the script, and without reloading pveproxy."""
    box.run(f"cat >{PEM}", stdin=pair.pem).check()
    box.run(f"cat >{KEY}", stdin=pair.key).check()


def import_node(box: Sandbox) -> str:
    return import_description(lambda probe: box.run("sh -s", stdin=probe))


@pytest.mark.core
def test_a_certificate_is_requested_installed_and_renewed(box: Sandbox, authority: Authority) -> None:
    assert "secret certificate --cert-file FILE --key-file FILE" in run_step(box, "apply").expect(0).stdout
    run_step(box, "check").expect(2)
    assert run_step(box, "verify").expect(1).failures == ["pve1 is waiting for its custom certificate"]
    for pair in (authority.add_chain(authority.issue()), authority.issue()):
        done = install(box, *pair).expect(0)
        assert done.changes == 1 and pair.fingerprint in done.stdout and pair.key_line not in done.stdout
        assert (box.read(PEM), box.read(KEY)) == pair
        assert pair.pem.startswith(list_served_certificates(box) or "none")
        assert box.exists("/tmp/processes") and find_leaks(box, pair) == []
    assert install(box, *pair).expect(0).changes == 0
    run_step(box, "check").expect(0)
    assert "Warning" not in run_step(box, "verify").expect(0).stdout


def encrypt(key: str, *options: str) -> str:
    return run_openssl("pkey", "-aes128", "-passout", "pass:secret", *options, text=key)


REFUSED: dict[str, tuple[Files, str]] = {
    "other-key": (lambda ca, pair: (pair.pem, ca.issue().key), "does not match"),
    "expired": (lambda ca, pair: ca.issue(days=(-9, -1)), "expired on"),
    "early": (lambda ca, pair: ca.issue(days=(1, 9)), "is not valid before"),
    "expired-issuer": (lambda ca, pair: (pair.pem + ca.issue_intermediate((-9, -1)).pem, pair.key), "position 2 of"),
    "short-key": (lambda ca, pair: ca.issue(kind=(*RSA[:-1], "rsa_keygen_bits:1024")), "has a short key"),
    "sha1": (lambda ca, pair: ca.issue(digest="sha1"), "SHA-1"),
    "encrypted": (lambda ca, pair: (pair.pem, encrypt(pair.key)), "is encrypted"),
    "encrypted-traditional": (lambda ca, pair: (pair.pem, encrypt(pair.key, "-traditional")), "is encrypted"),
    "reversed": (lambda ca, pair: (ca.intermediate.pem + pair.pem, pair.key), "is not the first"),
    "root-too-early": (
        lambda ca, pair: (pair.pem + ca.root.pem + ca.intermediate.pem, pair.key),
        "2 is not the issuer",
    ),
    "swapped": (lambda ca, pair: (pair.key, pair.pem), "are swapped"),
    "key-twice": (lambda ca, pair: (pair.key, pair.key), "no valid PEM certificate"),
    "certificate-twice": (lambda ca, pair: (pair.pem, pair.pem), "no valid PEM private key"),
    "cut-off": (lambda ca, pair: (pair.pem + ca.intermediate.pem[:300] + "\n" + pair.key, pair.key), "cut off"),
    "binary": (lambda ca, pair: (random.Random(1).randbytes(900), pair.key), "no valid PEM certificate"),
    "empty": (lambda ca, pair: (pair.pem, ""), "is empty"),
    "huge": (lambda ca, pair: (pair.pem * 900, pair.key), "larger than"),
}


@pytest.mark.core("other-key", "expired")
@pytest.mark.parametrize("case", REFUSED)
def test_unusable_files_are_refused_before_any_change(box: Sandbox, authority: Authority, case: str) -> None:
    make_files, fault = REFUSED[case]
    pair = authority.issue()
    refused = install(box, *make_files(authority, pair)).expect(78)
    assert len(refused.failures) == 1 and fault in refused.failures[0], str(refused)
    assert pair.key_line not in refused.stdout
    assert not box.exists(PEM) and not box.exists(KEY)


def test_wrong_options_and_paths_are_refused(box: Sandbox, authority: Authority) -> None:
    box.put(GIVEN_PEM, authority.issue().pem)
    for arguments, fault in (
        (("secret", "certificate", "--cert-file", GIVEN_PEM), "needs both"),
        (("apply", "--only", "certificate", "--cert-file", GIVEN_PEM, "--key-file", GIVEN_PEM), "needs both"),
        (("secret", "certificate", "--cert-file", GIVEN_PEM, "--key-file", "/root/none"), "does not exist"),
        (("secret", "certificate", "--cert-file", GIVEN_PEM, "--key-file", "/root"), "not a file or a pipe"),
    ):
        assert fault in support.run(box, *arguments).expect(78).failures[0]
    box.put("/etc/default/pveproxy", 'TLS_KEY_FILE="/etc/ssl/web.key"\n')
    assert "reads its key from /etc/ssl/web.key," in install(box, *authority.issue()).expect(78).failures[0]


def disguise(text: str, chance: random.Random) -> bytes:
    """Returns PEM text as editors, mail programs and export tools may leave it."""
    changes: list[Callable[[str], str]] = [
        lambda text: text.replace("-----\n-----", "----------"),
        lambda text: text.replace("-----BEGIN", "Bag Attributes\n    friendlyName: M\u00fcller\n-----BEGIN", 1),
        lambda text: text.replace("\n", " \n  "),
        lambda text: text.replace("\n", "\n\n"),
        lambda text: text.replace("\n", chance.choice(["\r\n", "\r"])),
        str.rstrip,
    ]
    for change in changes:
        text = change(text) if chance.random() < 0.5 else text
    return text.encode(chance.choice(["utf-8", "utf-8-sig", "utf-16"]))


@pytest.mark.parametrize("seed", range(10))
def test_files_are_accepted_as_users_save_them(box: Sandbox, authority: Authority, seed: int) -> None:
    """Each shell installs the same clean files, and a key in the certificate's file goes only to the key's file."""
    chance = random.Random(seed)
    pair = authority.add_chain(authority.issue(kind=RSA) if seed % 3 == 0 else authority.issue())
    key = run_openssl("pkey", "-traditional", text=pair.key) if chance.random() < 0.5 else pair.key
    pem = chance.choice([pair.pem, key + pair.pem, pair.pem + key])
    key = chance.choice([key, pair.pem + key, run_openssl("ecparam", "-name", "prime256v1") + key])
    install(box, disguise(pem, chance), disguise(key, chance), shell=KINDS[seed % len(KINDS)]).expect(0)
    assert (box.read(PEM), box.read(KEY)) == pair
    assert find_leaks(box, pair) == []


def test_one_pipe_can_supply_both_certificate_and_key(box: Sandbox, authority: Authority) -> None:
    pair = authority.issue()
    command = f"cat | sh {support.PLACE} secret certificate --cert-file /dev/stdin --key-file /dev/stdin"
    box.run(command, stdin=pair.key + pair.pem, timeout=90).check()
    assert (box.read(PEM), box.read(KEY)) == pair


@pytest.mark.parametrize("has_previous", [False, True])
@pytest.mark.parametrize(
    ("fault", "status"), [("exit 255", 1), (INTERRUPTED_RELOAD, 143)], ids=["rejected", "interrupted"]
)
def test_a_failed_installation_is_undone(
    box: Sandbox, authority: Authority, has_previous: bool, fault: str, status: int
) -> None:
    previous, new = authority.issue(), authority.issue()
    if has_previous:
        install(box, *previous).expect(0)
    served = list_served_certificates(box)
    for path, text in {"/root/after-pvenode": fault, GIVEN_PEM: new.pem, GIVEN_KEY: new.key}.items():
        box.put(path, text)
    command = f"echo $$ >/root/pid; exec sh {support.PLACE} secret certificate --cert-file '{GIVEN_PEM}' --key-file {GIVEN_KEY}"
    done = box.run(command, timeout=90)
    assert done.status == status and "The previous certificate is in use again" in done.stdout, done
    assert list_served_certificates(box) == served != ""
    assert box.run(f"cat {PEM} {KEY}").stdout == ("".join(previous) if has_previous else "")
    assert find_leaks(box, previous, new) == []


def test_apply_loads_a_certificate_that_pveproxy_does_not_present(box: Sandbox, authority: Authority) -> None:
    """This is the state after a run that was killed between pvenode and the reload."""
    pair = authority.issue()
    place(box, pair)
    assert run_step(box, "verify").expect(1).failures == [f"the web interface does not present {PEM}"]
    run_step(box, "plan", "/root/plan").expect(2)
    assert "run systemctl reload-or-restart pveproxy" in box.read("/root/plan") and pair.key_line not in box.read(
        "/root/plan"
    )
    assert run_step(box, "apply", "--plan", "/root/plan").expect(0).changes == 1
    assert list_served_certificates(box) == pair.pem


def test_verify_and_import_validate_the_installed_certificate(box: Sandbox, authority: Authority) -> None:
    assert "custom_certificate" not in import_node(box)
    valid = authority.issue()
    for pair, fault in (
        (authority.issue(days=(-9, -1)), "expired on"),
        (authority.issue(days=(1, 9)), "is not valid before"),
        (Pair(valid.pem, authority.issue().key), "does not match"),
        (Pair("text", valid.key), "no valid PEM certificate"),
    ):
        place(box, pair)
        assert fault in run_step(box, "verify").expect(1).failures[0]
        imported = import_node(box)
        assert "# The custom certificate has expired" in imported
        assert "custom_certificate" not in tomllib.loads(imported)["node"][0]
    install(box, *valid).expect(0)
    assert tomllib.loads(import_node(box))["node"][0]["custom_certificate"] is True


def test_a_name_mismatch_near_expiry_and_acme_domains_cause_warnings(box: Sandbox, authority: Authority) -> None:
    assert (
        "valid for none of these names" in install(box, *authority.issue("pve2.example.org", (-1, 25))).expect(0).stdout
    )
    assert f"Warning: the certificate in {PEM} expires on" in run_step(box, "verify").expect(0).stdout
    box.run("echo 'acmedomain0: pve1.example.org' >/etc/pve/local/config").check()
    assert "this node has ACME domains" in run_step(box, "verify").expect(0).stdout
    assert "custom_certificate" not in import_node(box)


def test_a_reinstalled_first_node_recognizes_a_member_by_its_custom_certificate(authority: Authority) -> None:
    """Without a login, only the certificate shows that pve2 is in a cluster, and it is not from the cluster's CA."""
    with Nodes(describe_plain_nodes("alt-p11", 2)) as nodes:
        nodes.prepare("pve2")
        nodes["pve2"].run("pvecm updatecerts").check()
        place(nodes["pve2"], authority.issue("pve2.example.org"))
        nodes["pve2"].run("systemctl restart pvedaemon pveproxy").check()
        assert has_script_message(get_bail_reason(nodes.apply("pve1").expect(78)), "create.may_exist", names="pve2")


@pytest.mark.weekly
def test_backups_of_every_member_leave_out_the_described_keys(authority: Authority) -> None:
    """pve1 backs up a /etc/pve in which pve2 has a described certificate, and pve1 one that is not described."""
    described, other = authority.issue("pve2.example.org"), authority.issue()
    with Nodes(describe_plain_nodes("alt-p11", ["", CUSTOM])) as nodes:
        nodes.apply("pve1").expect(0)
        node = nodes["pve1"]
        node.run(
            f"mkdir -p /etc/pve/nodes/pve2 && cat >/etc/pve/nodes/pve2/{KEY.rpartition('/')[2]}", stdin=described.key
        ).check()
        place(node, other)
        node.run("systemctl restart pve-cluster pveproxy").check()
        nodes.apply("pve1").expect(0)
        node.run(["grep", "-r", "-q", "-F", "-e", described.key_line, "/var/lib/pve-cluster"]).check()
        assert find_leaks(node, described) == []
        assert [path.rpartition("/")[2] for path in find_leaks(node, other)] == ["config.db"]
