"""The filter for a script's output: secrets stay on the node, and no text adds or hides anything else."""

from __future__ import annotations

import random
import re
import shlex
import tomllib
from pathlib import Path

import pytest
from helpers import workstation
from helpers.awk_support import AWKS
from helpers.password_samples import CEPH_KEYS, CERTAIN, NAMED, NAMES, SHAPED, UNCERTAIN
from helpers.runtime_support import run_runtime

from pvegen.pve.host_paths import is_only_displayed

SECRET = "hunter2"
INTERFACES, SOURCES = "/etc/network/interfaces", "/etc/apt/sources.list"
SETUP = """
line_break='
'
set -u
call=check phase=want step=site change_marks='' stage='' on_change='' touched='' is_planning='' state_dir=/nonexistent
log='' text='' quiet='' tap='' points=0 points_todo=0 points_bad=0 bad=0 changes=0 plan_from=''
"""
SECRET_LINES = [
    (INTERFACES, f"\twpa-psk {SECRET}", "\twpa-psk (hidden)"),
    (INTERFACES, f"\tnew-option {SECRET}", "\tnew-option (hidden)"),
    (INTERFACES, f"{SECRET} is the password", "(hidden)"),
    (INTERFACES, f"# address of the router, login {SECRET}", "# (hidden)"),
    (INTERFACES, f"\taddress 10.0.0.1/24 # {SECRET}", "\taddress 10.0.0.1/24 (hidden)"),
    (INTERFACES, f"\tpost-up /root/login {SECRET}", "\tpost-up /root/login (hidden)"),
    (INTERFACES, f"\tup ip link set a up && curl -d {SECRET} b", "\tup ip link set a up && curl (hidden)"),
    (INTERFACES, f"\tup ip link set a up;login {SECRET}", "\tup ip link set a up;login (hidden)"),
    (INTERFACES, f"\tup ip xfrm state add enc aes {SECRET}", "\tup ip (hidden)"),
    (INTERFACES, f"\tup ip route add $(login {SECRET})", "\tup ip route add (hidden)"),
    (SOURCES, f"deb https://me:{SECRET}/x@y@host/debian trixie main", "deb https://(hidden)@host/debian trixie main"),
    (SOURCES, f"# deb https://host/{SECRET}/debian trixie main", "# deb https://host/(hidden)/debian trixie main"),
    ("/etc/net/ifaces/eth0/options", f"WPA_PSK={SECRET}", "WPA_PSK=(hidden)"),
    ("/etc/net/ifaces/eth0/options", f"TYPE=eth; X={SECRET}", "(hidden)"),
    ("/etc/corosync/corosync.conf", f"  key: {SECRET}", "  (hidden)"),
    ("/etc/ipsec.secrets", f"10.0.0.1 10.0.0.2 : XAUTH {SECRET}", "(hidden)"),
    ("/etc/timezone", f"# login {SECRET}", "# (hidden)"),
    ("/etc/motd", f"password={SECRET}", "password=(hidden)"),
    ("/etc/site.conf", f"address {SECRET}", "(hidden)"),
]
HARMLESS_LINES = [
    (INTERFACES, "iface vmbr0 inet static"),
    (INTERFACES, "\tbridge_ports eno1 eno2"),
    (INTERFACES, "#\tgateway 10.0.0.1"),
    (INTERFACES, "\tpost-up echo 1 > /proc/sys/net/ipv4/ip_forward"),
    (INTERFACES, "\tpost-up /sbin/ip -6 route add default via fe80::1 dev $IFACE 2>/dev/null || true"),
    (INTERFACES, "\tpost-up iptables -t nat -A POSTROUTING -s '10.1.0.0/24' ! -o vmbr1 -j MASQUERADE"),
    (SOURCES, "deb [signed-by=/usr/share/keyrings/a.gpg] http://mirror.example.org/debian/pve trixie pvetest"),
    ("/etc/hosts", "::1 localhost ip6-localhost"),
    ("/etc/hosts", "# BEGIN pvegen office: names"),
    ("/etc/net/ifaces/eth0/options", "HOST='eth0 eth1'"),
    ("/etc/net/ifaces/eth0/ipv4route", "default via 10.0.0.1"),
    ("/etc/net/ifaces/eth0/sysctl.conf", "net/ipv4/conf/eth0.5/forwarding=1"),
    ("/etc/net/ifaces/eth0/fw/iptables/filter/INPUT", "-d $IPV4ADDRESS -p tcp --dport 8006 -j DROP"),
    ("/etc/ssh/sshd_config", "#PermitRootLogin prohibit-password"),
    ("/etc/ssh/sshd_config", '"PermitRootLogin" prohibit-password'),
    ("/etc/chrony/chrony.conf", "pool 2.pool.example.org iburst"),
    ("/etc/timezone", "Etc/UTC"),
    ("/etc/motd", "The programs included with the Debian GNU/Linux system are free software;"),
]
# Pieces of text that mean something to a plan, to TAP, to the shell or to the filter.
PIECES = [
    *("\n", "\n", " ", " ", "\r", "\t", "\x1b[2K", "'", '"', "\\", "#", " # TODO ", "|", "=", "@", "://", "x", "%0A"),
    *("change disks object tank", "mark irreversible", "code 1", "pending", "--- /x", "@@ ", "ok 1 - x", "Bail out!"),
    *("pin=", "pin='", 'token="', "--key", " --password ", "-u", " -u a:", "Bearer", "(hidden)"),
    "-----BEGIN RSA PRIVATE KEY-----",
]


def run(commands: str, awk: str = AWKS[0]) -> str:
    return run_runtime(SETUP + commands, "ifupdown2", awk)


def pipe(text: str, command: str) -> str:
    return f"printf '%s\\n' {shlex.quote(text)} | {command}\n"


def generate_texts(seed: int, count: int, pieces: list[str] = PIECES) -> list[str]:
    """Return each piece alone, and COUNT random combinations."""
    chance = random.Random(seed)
    return [*pieces, *("".join(chance.choices(pieces, k=chance.randint(2, 5))) for _ in range(count))]


def run_each(commands: list[str]) -> list[list[str]]:
    """Run the commands in one shell, and return the output lines of each, without the checksums of hidden parts."""
    outputs = run("".join(f"{command}\nprintf '\\0'\n" for command in commands)).split("\0")[:-1]
    assert len(outputs) == len(commands)
    return [re.sub(r"(?m)^before value [0-9a-f]{32}\n", "", output).split("\n")[:-1] for output in outputs]


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_only_harmless_parts_of_a_nodes_lines_are_shown(awk: str) -> None:
    cases = [*SECRET_LINES, *((path, line, line) for path, line in HARMLESS_LINES)]
    output = run("".join(pipe(f"-{line}", f"hide_secrets diff {path}") for path, line, _ in cases), awk)
    assert output.splitlines() == [f"-{shown}" for _, _, shown in cases]


def test_the_filter_shows_prose_only_in_the_files_that_the_build_calls_displayed() -> None:
    names = (
        "motd",
        "issue",
        "issue.net",
        "issueXnet",
        "motd.d/site",
        "issue.d/site",
        "motd.d/a/b",
        "update-motd.d/site",
    )
    paths = [f"{folder}/{name}{suffix}" for folder in ("/etc", "/srv/etc") for name in names for suffix in ("", ".old")]
    outputs = run_each([pipe("-Welcome to this node", f"hide_secrets diff {path}") for path in paths])
    shown = [path for path, lines in zip(paths, outputs, strict=True) if lines == ["-Welcome to this node"]]
    assert "/etc/motd" in shown and shown == list(filter(is_only_displayed, paths))


def test_the_samples_of_the_build_have_each_name_that_the_filter_knows() -> None:
    program = (workstation.ROOT / "snippets/secrets/text.awk").read_text()
    pattern = "".join(re.findall(r'SecretName = (?:SecretName )?"(.*)"', program))
    words = re.findall("[a-z]{3,}", pattern)
    assert words and [word for word in words if not any(name.startswith(word) for name in NAMES)] == []


def test_the_filter_hides_the_samples_that_the_build_refuses() -> None:
    named = "\n".join(form.format(SECRET) for form in NAMED)
    assert SECRET not in run(pipe(named, "hide_secrets text"))
    lines = [*(form.format(SECRET) for form in CERTAIN + UNCERTAIN + NAMED), *SHAPED]
    shown = run(pipe("\n".join(f"-{line}" for line in lines), "hide_secrets diff /etc/site.conf"))
    assert [secret for secret in (SECRET, *SHAPED) if secret in shown] == []


def test_a_line_stays_hidden_when_it_is_moved_or_disabled() -> None:
    hook = f"\tpost-up login {SECRET}"
    output = run(
        "described_lines='post-up described'\n"
        + pipe(f"-{hook} eth0\n+{hook} vmbr0\n+\tpost-up described", f"hide_in_change {INTERFACES} '' edited")
        + pipe(f"+login {SECRET}", "hide_in_change /etc/net/ifaces/vmbr0/options")
        + pipe(f"-login {SECRET}\n+# login {SECRET}\n+ours", "hide_in_change /etc/site.conf '' edited")
        + pipe(f"+login {SECRET}", "hide_in_change /etc/site.conf 600")
    )
    assert SECRET not in output and "\n+\tpost-up described\n" in output and "\n+ours\n" in output


def test_a_comment_stays_hidden_when_its_line_in_the_hosts_file_is_rewritten() -> None:
    diff = f"-10.0.0.9 old pve1 # {SECRET}\n+10.0.0.9 old # {SECRET}\n+# BEGIN pvegen office\n+10.0.0.1 pve1"
    output = run(pipe(diff, "hide_in_change /etc/hosts '' edited"))
    assert output == diff.replace(f"# {SECRET}", "(hidden)") + "\n"


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        ("--url https://a.example.org/x?to=ops@b.example.org --mode all", "--url https://(hidden) --mode all"),
        ("https://me:a/b@host/path", "https://(hidden)@host/path"),
        (
            "+-----BEGIN RSA PRIVATE KEY-----\n+Proc-Type: 4,ENCRYPTED\n+DEK-Info: AES-128-CBC,0A\n+\n+AAAA",
            "+-----BEGIN RSA PRIVATE KEY-----\n+Proc-Type: 4,ENCRYPTED\n+DEK-Info: AES-128-CBC,0A\n+\n+(hidden)",
        ),
    ],
    ids=["no false host", "slash in a password", "encrypted key"],
)
def test_free_text_is_hidden_without_misleading(text: str, shown: str) -> None:
    assert run(pipe(text, "hide_secrets text")) == f"{shown}\n"


# Each message has a place for its secret.
PROGRAM_MESSAGES = [
    *(("auth: [client.admin] type=key val={}: Malformed input", key) for key in CEPH_KEYS),
    *(("{}", key) for key in CEPH_KEYS),
    *(
        (form, login)
        for form in ("curl: (5) Unsupported proxy syntax in 'http://{}@proxy:3128/'", "proxy URL http://{}@proxy: Bad")
        for login in ("me:a b", "me:a b c", "me:it's a b", "me: a", "me:a/b c")
    ),
    ("Unsupported proxy syntax in 'http://{}@proxy:3128/'", "first last:1234 -a"),
    ("E: Failed to fetch https://host/{}/debian/dists/trixie/InRelease  404  Not Found", SECRET),
    ("    #   Failed to fetch https://host/{}/pool/main/a/agent_2_all.deb", SECRET),
    ("Err:1 http://host:8080/{} trixie InRelease", SECRET),
    ("E: The repository 'https://host/debian/{} trixie Release' is not signed.", SECRET),
    ("E: Unable to parse package file /var/lib/apt/lists/host_{}_dists_trixie_InRelease (1)", SECRET),
]
HARMLESS_MESSAGES = [
    "tool --url http://host:8006 --mailto ops@example.org",
    "tool http://host:8006/api ops@example.org",
    "tool 'http://a:b' ops@example.org",
    "see http://[fd00::1]:8006 or ask ops@example.org",
    "curl https://downloads.example.org/agent/1.4",
    "E: Failed to fetch file:///media/usb/updates/dists/trixie/InRelease",
    "W: See https://pve.proxmox.com/wiki/Package_Repositories.",
    "ssh-rsa AAAAB3NzaC1yc2EAAAADAQABAAABAQC7vbqajDw4o6gJy8UtmIbkcpnkO3Kwc4qsEnSZp AgA=",
]


@pytest.mark.parametrize("awk", AWKS)
def test_a_programs_message_loses_only_its_secret(awk: str) -> None:
    text = "\n".join([*(form.format(secret) for form, secret in PROGRAM_MESSAGES), *HARMLESS_MESSAGES])
    shown = [*(form.format("(hidden)") for form, _ in PROGRAM_MESSAGES), *HARMLESS_MESSAGES]
    for command in ("hide_secrets text", "hide_secrets text | hide_secrets text"):
        assert run(pipe(text, command), awk).splitlines() == shown


@pytest.mark.parametrize("awk", AWKS)
def test_a_name_with_a_colon_hides_a_value_but_no_sentence(awk: str) -> None:
    settings = [
        ("password: {}", SECRET),
        ("    #   - DB_Password:\t{} # old", f"'a {SECRET}'"),
        ('  "api_key": {},', f'"a {SECRET}"'),
        ("run curl -H 'X-Auth-Token: {}' --next a", SECRET),
    ]
    harmless = [
        "password: value must have at least 8 characters",
        "title /etc/site-secret: change",
        "    ok 1 - changed: api-token: start",
        "      secret: |2",
        "  NOPASSWD: ALL",
        "monkey: 1",
    ]
    text = "\n".join([*(form.format(value) for form, value in settings), *harmless])
    shown = [*(form.format("(hidden)") for form, _ in settings), *harmless]
    for command in ("hide_secrets text", "hide_secrets text | hide_secrets plan"):
        assert run(pipe(text, command), awk).splitlines() == shown


@pytest.mark.not_quick
def test_the_filter_changes_no_message_of_the_catalogue() -> None:
    paths = sorted(workstation.ROOT.glob("snippets/**/*messages.toml"))
    messages = "\n".join(text for path in paths for text in tomllib.loads(path.read_text("utf-8")).values())
    assert run(pipe(messages, "hide_secrets text")).splitlines() == messages.splitlines()


def test_a_refusal_quotes_only_the_keyword_and_addresses_of_an_unknown_line() -> None:
    lines = f"/etc/ppp/peers/dsl: connect {SECRET} 10.0.0.1:80\nin use: python3 is bound to eth0"
    output = run(
        pipe(lines, "hide_secrets quote") + pipe(f"pppoe-password {SECRET}", f"hide_secrets quote {INTERFACES}")
    )
    assert output.splitlines() == [
        "/etc/ppp/peers/dsl: connect (hidden) 10.0.0.1:80",
        "in use: python3 is bound to eth0",
        "pppoe-password (hidden)",
    ]


def test_a_refusal_names_the_program_of_a_hook_without_its_arguments() -> None:
    quoted = "a command of the interface: post-up /usr/local/sbin/tune"
    assert run(pipe(f"{quoted} {SECRET}", "hide_secrets quote")) == f"{quoted} (hidden)\n"


@pytest.mark.not_quick
def test_the_output_the_log_and_the_source_of_the_receipt_are_filtered(tmp_path: Path) -> None:
    (tmp_path / "file").write_text(f"login {SECRET}\n")
    output = run(f"""
        log={tmp_path}/log; exec 8>"$log"
        want_content {tmp_path}/file 'newx'
        failed --fault 'a|key=mtu|command=b --token {SECRET}' 'c http://me:{SECRET}/x@d' found "PIN='a {SECRET}'"
        note 'curl -u me:{SECRET}'
        out "$(margin '    #   ' '-----BEGIN PRIVATE KEY-----\n{SECRET}')" lines
        say 'Authorization: Bearer {SECRET}'
        note 'password: {SECRET}'
        printf '%s' "$tap" | cat - "$log"
    """)
    assert SECRET not in output
    assert output.count("# id: a|key=mtu|command=b --token (hidden)\n") == output.count("        +new\n") == 3


@pytest.mark.not_quick
def test_a_scheduled_check_sees_each_edit_of_a_hidden_line(tmp_path: Path) -> None:
    path = tmp_path / "file"
    commands = [f"call=verify watching=yes points=0; echo {word} >{path}; want_content {path} newx" for word in "aab"]
    first, same, edited = run_each(commands)
    assert "        -(hidden)" in first and first == same != edited


def test_ordinary_output_starts_no_process() -> None:
    output = run(
        "PATH=; awk() { :; }; subtest=''; top=0\n"
        "subtest ssh keys; same /root/.ssh/authorized_keys; note '+ pvesh set /a --b c=d'; subtest_end"
    )
    assert len(output.splitlines()) == 5 and "" not in output.splitlines()


@pytest.mark.not_quick
def test_text_that_skips_the_filter_would_not_be_changed_by_it() -> None:
    names = [*NAMES, "PASSWORD", "pin1"]
    texts = [form.format(name) for name in names for form in ("{}=x", "a --{} x", "-{} x", "{}: x", "{}:\t'x: y'")]
    texts += [form.format(secret) for form, secret in PROGRAM_MESSAGES]
    texts += ["--user=a:b", "--user a:b", *generate_texts(1, 2000, [piece for piece in PIECES if piece != "\n"])]
    script = "".join(f"may_need_filter {shlex.quote(text)} || printf '%s\\n' {shlex.quote(text)}\n" for text in texts)
    skipped = run(script)
    assert skipped.count("\n") > 100 and run(f"printf %s {shlex.quote(skipped)} | hide_secrets text") == skipped


@pytest.mark.not_quick
@pytest.mark.parametrize("seed", range(2))
def test_no_argument_adds_a_line_or_hides_another_argument(seed: int) -> None:
    texts = generate_texts(seed, 40)
    commands = [
        f"set -- tool --comment {shlex.quote(text)} --next 'a b' --last c\n"
        """format_change "$3" how '' run what "$@"; points=0; point 'not ok' "$3" 'TODO kept'"""
        for text in texts
    ]
    for text, lines in zip(texts, run_each(commands), strict=True):
        assert [line.split()[0] for line in lines] == ["change", "title", "run", "not"], text
        assert lines[2].endswith(" --next 'a b' --last c") and lines[3].endswith(" # TODO kept"), text
        assert not {"\r", "\x1b"} & set("".join(lines)), text


@pytest.mark.not_quick
def test_no_comment_of_an_object_adds_a_line_or_hides_another_value() -> None:
    runtime = workstation.get_renderer().get_runtime("ifupdown2")
    chapter = next(chapter.text for chapter in runtime.chapters if chapter.name == "cluster")
    texts = generate_texts(2, 20)
    commands = [f"{chapter}\nmakes=yes is_planning=yes thing=user/a changed_object=user/a"]
    for text in texts:
        # cluster_values escapes like this.
        value = "".join(one if " " <= one <= "~" and one not in "%:" else f"%{ord(one):02X}" for one in text)
        difference = shlex.quote(f"-comment={value}\n+comment=new\n-enable=0\n+enable=1")
        commands.append(
            f"planned_changes='' thing_lacks={difference}\n"
            f"change_thing tool --description {shlex.quote(value)} --next 'a b' >/dev/null\n"
            'filter_recorded_changes; printf %s "$planned_changes"'
        )
    for text, lines in zip(texts, run_each(commands)[1:], strict=True):
        assert len(lines) == 8 and lines[-3:] == ["+comment=new", "-enable=0", "+enable=1"], text
        assert lines[3].endswith(" --next 'a b'"), text


@pytest.mark.not_quick
@pytest.mark.parametrize("seed", range(2))
def test_no_content_or_name_of_a_file_adds_a_line_or_hides_a_change(tmp_path: Path, seed: int) -> None:
    texts = generate_texts(seed, 15, [*PIECES, "\0"])[-16 if seed else 0 :]
    commands = []
    for number, text in enumerate(texts):
        path = tmp_path / f"{number}\nmark irreversible"
        path.write_bytes(f"{text}\nold\n".encode())
        path.chmod(0o644)
        content = shlex.quote(text.replace("\0", "") + "\nour line\n")
        commands.append(f"format_change what how '' write_file {shlex.quote(str(path))} {content} '' edited")
    for text, lines in zip(texts, run_each(commands), strict=True):
        assert [line.split()[0] for line in lines[:7]] == ["change", "title", "before", "after", "---", "+++", "@@"]
        assert all(line[:1] in "-+ @" for line in lines[7:]) and lines[-1] == "+our line", text


@pytest.mark.parametrize("awk", AWKS)
def test_a_hidden_line_of_a_refusal_is_named_by_file_and_line(tmp_path: Path, awk: str) -> None:
    main, sourced = tmp_path / "interfaces", tmp_path / "sourced"
    hook = f"post-up sh -c 'tune eth0 {SECRET}'"
    main.write_text(f"iface eth0 inet manual\n\t# {hook}\n\tpost-up sh /root/other eth0\n\t{hook}\n")
    sourced.write_text(f"\n\tup ip link set eth0 up; \\\n\t\tlogin $IFACE {SECRET}\n\tup vpn a \\\n b\n\tup vpn a b\n")
    quoted = [hook, f"login eth0 {SECRET}", "up vpn a b", "IFACE=eth0 /root/other"]
    lines = [f"{main}: {hook}", *(f"a command of the interface: {one}" for one in quoted)]
    output = run(pipe("\n".join(lines), f"hide_secrets quote '' '' '{main}\n{sourced}'"), awk)
    assert [line.partition(": ")[2] for line in output.splitlines()] == [
        f"post-up (hidden) at {main}:4",
        f"post-up sh (hidden) at {main}:4",
        f"login (hidden) at {sourced}:2",
        f"up vpn (hidden) at {sourced}:4, {sourced}:6",
        "IFACE=eth0 /root/other",
    ]
    assert SECRET not in output


def test_a_hidden_line_of_a_diff_gets_its_number_on_a_terminal() -> None:
    diff = "@@ -7,3 +9 @@\n one\n-two\n-a (hidden)\n+b (hidden)"
    output = run(f"again=x; failed what diff '{diff}' >/dev/null; text=all; printf %s \"$tap\" | convert_tap_to_text")
    assert [line.strip() for line in output.splitlines()[1:]] == [
        "-two",
        "-a (hidden) at line 9",
        "+b (hidden) at line 10",
    ]


def test_the_tag_of_a_sudo_rule_is_no_secret() -> None:
    rule = "+%adm ALL=(ALL) NOPASSWD: ALL"
    assert run(pipe(rule, "hide_secrets diff /etc/sudoers.d/ops '+ '")) == f"{rule}\n"
