"""The commands that are known to only read. A pattern matches a command's arguments, each after one space."""

from typing import NamedTuple

TEMPORARY = "<temporary>"
"""Stands for a file or folder from mktemp, or a path below it."""

_OPERAND = r" (?!-)\S*"
_IP_OPTIONS = r"( -([46cdjops]|br|brief|details|json|oneline))*"
_IP_OBJECTS = ("a", "addr", "address", "link", "neigh", "r", "route", "rule")
_XARGS_OPTIONS = r"( -[0r]+| -[dnL] \S+| -[nL]\d+)*"

_SHELL_COMMANDS = """
: [ break case cd continue done echo esac exit export false fi for getopts local printf pwd read readonly return set
shift test true type ulimit umask unset wait
"""
_PROGRAMS = """
arch base64 basename cat cksum cmp column comm cut df diff dirname dpkg-query du expr findmnt fold free getconf getent
getfacl grep groups head id ifquery join jq ls lsattr lsblk lscpu lsmod lspci lsusb lvs md5sum modinfo mountpoint nl
nproc numfmt od paste pgrep pidof ping printenv ps pveversion pvs readlink realpath rev seq sha1sum sha256sum sha512sum
sleep stat systemd-detect-virt systemd-escape tac tail tr uname uptime vgs wc which whoami xzcat zcat zgrep
"""
ALWAYS_READING = frozenset((_SHELL_COMMANDS + _PROGRAMS).split())

WITH_VERSION_OPTION = frozenset({"ceph", "curl", "git", "nano", "python3", "rsync", "systemctl", "vim", "vim.tiny"})

READING_ARGUMENTS = {
    ".": r" (/etc/os-release|/usr/lib/os-release|/etc/default/[\w.-]+)",
    "apt-get": rf"({_OPERAND}| -[qy]+)* (-s|--simulate|--dry-run)({_OPERAND}| -[qy]+)*",
    "blkid": rf"( -[LUost]|{_OPERAND})*",
    "ceph": r" (-s|health)( (-f|--format) \S+)?",
    "command": r" -[vV] \S+",
    "crontab": r"( -u \S+)? -l( -u \S+)?",
    "date": r"( -[uR]| -I\w*| -[dr] \S*| --date=\S*| \+\S*)*",
    "dpkg": rf" (-[lLsSV]|--(list|status|get-selections|print-architecture|compare-versions))({_OPERAND})*",
    "env": r"",
    "ethtool": rf"( -[acgiklPS])?{_OPERAND}",
    "find": r"( -([HL]|a|o|not|i?name|i?path|lname|regex|type|m(in|ax)depth|[acm](time|min)|newer\w*|perm|size|user"
    r"|group|[gu]id|links|empty|executable|readable|writable|samefile|xdev|prune|quit|print[0f]?)| (?!-[a-zA-Z])\S*)*",
    "hostname": r"( -[dfiIs]| --fqdn)?",
    "hostnamectl": r"",
    "ip": rf"{_IP_OPTIONS} ({'|'.join(_IP_OBJECTS)})",
    "iptables": r"( -w| -t \w+)*( -C .*|( -[LSnv]+| [A-Z][\w-]*)+)",
    "iptables-save": r"( -t \w+)?",
    "journalctl": rf"( -[bkqr]+| -[gnoptuSU]| --(no-pager|since|until|unit|grep)(=\S*)?| -\d\w*|{_OPERAND})*",
    "kill": r" -0( \S+)+",
    "modprobe": rf" (-n|--dry-run|-c|--showconfig)( -[qv]|{_OPERAND})*",
    "mount": r"",
    "openssl": r" x509( -(in|noout|checkend|dates|enddate|ext|fingerprint|issuer|serial|sha256|subject|text)"
    rf"|{_OPERAND})*",
    "postconf": r"( -[dhnx]+)*( \w+)*",
    "rpm": r" -q\w*( .*)?",
    "smartctl": rf"( -[aAHijx]+| -d|{_OPERAND})*",
    "sort": rf"( -[bcCfghnrsuVz]+| -[kt]\S*| -o {TEMPORARY}|{_OPERAND})*",
    "ss": rf"( -[46Halnptuwx]+|{_OPERAND})*",
    "sshd": r" -[tT]( -C \S+)?",
    "swapon": r" (-s|--show\S*)( --noheadings)?",
    "sysctl": r"( -[ne]+)*( \w[\w.$/{}-]*| \$[\w{}]+)+",
    "systemctl": r" --failed( -q| --(quiet|no-legend|no-pager|plain))*",
    "timedatectl": r"",
    "uniq": rf"( -[cdiu]+)*({_OPERAND})?",
    "wipefs": rf"( -n| --no-act)?({_OPERAND})+",
    # The input adds arguments, so the program must accept any.
    "xargs": rf"{_XARGS_OPTIONS}( (echo|printf|{'|'.join(_PROGRAMS.split())})( .*)?)?",
    # These write, but only to temporary files.
    "chmod": rf"{_OPERAND}( {TEMPORARY})+",
    "cp": rf"( -[afpr]+| --)*({_OPERAND})+ {TEMPORARY}",
    "mkdir": rf"( -p| {TEMPORARY})+",
    "mktemp": r"( -[dq]+| --suffix=[\w.]+| -t [\w.-]+| /tmp/[\w.-]+)*",
    "mv": rf"( -f| --| {TEMPORARY})+",
    "rm": rf"( -[frR]+| --| {TEMPORARY})+",
    "rmdir": rf"( {TEMPORARY})+",
    "tee": rf"( -a| /dev/(null|stderr)| {TEMPORARY})*",
    "touch": rf"( {TEMPORARY})+",
}
"""Programs that can also write, and the arguments with which they do not."""


class Queries(NamedTuple):
    """The read-only subcommands of a program, separated by commas, and the arguments before and after them."""

    names: str
    options: str = ""
    arguments: str = "( .*)?"

    @property
    def subcommands(self) -> list[str]:
        return self.names.split(", ")

    @property
    def pattern(self) -> str:
        return f"{self.options} ({'|'.join(self.subcommands)}){self.arguments}"


QUERIES = {
    "apt": Queries("list, policy, show"),
    "apt-cache": Queries("depends, madison, policy, search, show"),
    "apt-config": Queries("dump, shell"),
    "apt-mark": Queries("showauto, showhold, showmanual"),
    "bridge": Queries("fdb show, link show, vlan show", options=r"( -[cdjps])*"),
    "ceph": Queries(
        "config dump, config get, df, fs ls, fs status, health detail, mgr module ls, mon dump, mon stat, osd df, "
        "osd dump, osd ls, osd pool get, osd pool ls, osd stat, osd tree, status, versions",
        arguments=rf"( -f| --format\S*|{_OPERAND})*",
    ),
    "chronyc": Queries("sources, tracking", options=r"( -[cnN])*"),
    "ha-manager": Queries("config, status"),
    "hostnamectl": Queries("status"),
    "ip": Queries(
        ", ".join(f"{name} {verb}" for name in _IP_OBJECTS for verb in ("get", "list", "show")),
        options=_IP_OPTIONS,
    ),
    "nft": Queries("list", options=r"( -[ajn])*", arguments=r"( [\w-]+)+"),
    "pct": Queries("config, list, listsnapshot, pending, status"),
    "proxmox-boot-tool": Queries("kernel list, status"),
    "pve-firewall": Queries("localnet, status"),
    "pveam": Queries("available, list"),
    "pveceph": Queries("pool get, pool ls, status"),
    "pvecm": Queries("nodes, status"),
    "pvenode": Queries("acme account list, acme plugin list, cert info, config get, task list"),
    "pvesh": Queries("get, ls, usage"),
    "pvesm": Queries("list, path, status"),
    "pvesr": Queries("list, read, status"),
    "pvesubscription": Queries("get"),
    "pveum": Queries(
        "acl list, group list, pool list, realm list, role list, user list, user permissions, user tfa list, "
        "user token list, user token permissions"
    ),
    "qm": Queries("config, list, listsnapshot, pending, status"),
    "rbd": Queries("info, list, ls, status"),
    "systemctl": Queries(
        "cat, get-default, is-active, is-enabled, is-failed, is-system-running, list-dependencies, list-sockets, "
        "list-timers, list-unit-files, list-units, show, status",
        options=r"( -q| --(all|failed|quiet|no-legend|no-pager|plain|value|(property|state|type)=\S+))*",
    ),
    "timedatectl": Queries("list-timezones, show, status"),
    "udevadm": Queries("info", arguments=rf"( -[npq]| --(name|path|query)\S*|{_OPERAND})*"),
    "update-alternatives": Queries("--display, --get-selections, --list, --query"),
    "zfs": Queries("get, holds, list, userspace, version"),
    "zpool": Queries("get, history, iostat, list, status, version"),
}

WRAPPERS = {
    "command": r"",
    "env": r"( -i| -u \S+| \w+=\S*)*",
    "exec": r"",
    "nice": r"( -n \S+)?",
    "runuser": r" -u \S+( --)?",
    "sudo": r"( -[Hn]| -[gu] \S+| --)*",
    "time": r"",
    "timeout": rf"( -[ks] \S+| --foreground)*{_OPERAND}",
}
"""Programs that only run the command after their own arguments. That command is judged in their place."""

_OPTIONS = r"( -\S*)*"
INTERPRETERS = {
    **dict.fromkeys(("ash", "bash", "busybox", "dash", "ksh", "sh", "zsh", "eval", "source", "trap"), _OPTIONS),
    **dict.fromkeys(("node", "perl", "php", "python", "python3", "ruby"), _OPTIONS),
    **dict.fromkeys(("ionice", "nohup", "nsenter", "setsid", "stdbuf", "systemd-run", "unshare", "watch"), _OPTIONS),
    **dict.fromkeys(("chroot", "flock", "su"), rf"{_OPTIONS}{_OPERAND}{_OPTIONS}"),
    "ssh": rf"( -[FiJlop]{_OPERAND}| -\S*)*{_OPERAND}",
    "xargs": rf"{_XARGS_OPTIONS}( -I \S+| -I\S+)?",
}
"""Other programs that run any code, and their own arguments. A declaration must name that code too."""
