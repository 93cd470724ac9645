"""The ways to write a password, and the values that are none, as regular expressions for Python and Perl.

The forms include the names by which a node's filter hides a value (SecretName in snippets/secrets/text.awk).
"""

from typing import NamedTuple

TOKEN_LENGTH = 12

# A text of words, as in code and paths: each has one case, or is in camel case. A generated password rarely is one.
_CAMEL_CASE = r"(?:[a-z]{2,}[0-9]*)?(?:[A-Z]{1,5}[a-z]{2,}[0-9]*)*(?:[A-Z]{2,}[0-9]*)?"
_NAME = rf"(?-i:(?:[a-z]*+[0-9]*+){{2}}|(?:[A-Z]*+[0-9]*+){{2}}|{_CAMEL_CASE})(?![A-Za-z0-9])"
_WORDS = rf"(?:[^A-Za-z0-9]|{_NAME})*+$"

# The endings of a setting's name, as in `db_password` or `bindpw`.
_NOT_NGINX = r"(?<!proxy)(?<!cgi)(?<!wsgi)(?<!grpc)(?<!cached)"
_PASSWORD_WORD = r"password|passphrase|passwort|kennwort|пароль"
_PASSWORD = rf"(?:{_PASSWORD_WORD}|(?:require|auth|{_NOT_NGINX}[_-])pass|(?:bind|root|[_-])pw)(?:[0-9]|_in)?"
_PASS = r"(?<![a-z])(?!(?-i:PASS:))pass"  # not the result of a test
_PSK = r"psk(?!:[^\s\"'])"  # not in a list of ciphers
_SHORT_NAME = rf"(?:(?<!/)(?<!no)passwd|pwd|{_PASS}|secret|secret[_-]?(?:access[_-]?)?key|{_PSK})[0-9]?"
_NOT_NSSWITCH = r"(?!^(?-i:passwd:))"
_TOKEN = r"(?:token|bearer|(?:api|auth|private|shared|access)[_-]?key)[0-9]?"
# Most values of these names are harmless, such as "ec2.strict_id". A secret has a long code, or one that is no word.
_NOT_PUBLIC = r"(?<!public.)(?<!pub.)(?<!host.)(?<!gpg.)(?<!recv.)(?<!default.)"
_VAGUE_NAME = rf"(?:community|headers?|{_NOT_PUBLIC}(?<![a-z])(?:key|pin))[0-9]?"
_CODE_OR_REFERENCE = rf"(?=[a-z]{{0,40}}[0-9])[a-z0-9]{{8}}|(?!{_NAME})|\{{\{{|site_"
_HAS_CODE = rf"""(?=["']?[^\s"']{{0,100}}?(?<![a-z0-9])(?:{_CODE_OR_REFERENCE}))"""

_QUOTED = r"""(?P<quote>["'])(?P<value>(?!\s)(?:(?!(?P=quote)).){1,500})(?P=quote)"""
_WORD = r"""["']?(?P<value>[^\s"']{1,500}+)"""
_UNQUOTED = r"""(?P<value>[^\s"'](?:[^\s"']|["'](?=[^\s"',>|]{0,3}\w)){0,500}+)"""  # a quote can be a part of it
_ASSIGNED = r"""["']?\]?[ \t]{0,40}(?::=|=>|=(?![=~]))[ \t]{0,40}"""
_COLON = r"""["']?[ \t]{0,40}:(?![:=])[ \t]{0,40}"""
_SPACE = r"[ \t]{1,40}"
_LINE_END = r"""["']?[,;}]?\s{0,40}(?:#|$)"""
_OPTION = r"(?<![\w-])(?!--(?:no|ask)-)-[a-z_-]{0,30}?"
_SETTING = r"^\s{0,40}[\w.-]{0,40}?"
# "USER@REALM!NAME" is the public part of an API token of Proxmox VE or Proxmox Backup Server.
_TOKEN_ID = r"@[\w.-]{1,40}![\w.-]{1,40}"
_NOT_TOKEN_ID = rf"""(?!["']?[\w.-]{{1,64}}{_TOKEN_ID})"""
# SNMP's default communities, and those of BGP.
_COMMUNITY = rf"""(?!["']?(?:public|private|community|[0-9:,]{{1,40}})(?![^\s"',;])){_WORD}"""
# The key of a Postfix table, and the services that a transport table has in place of a user.
_MAIL_HOST = r"(?:\[[\w.:-]{1,200}\]|[\w@.-]{0,200}\w\.[a-z0-9-]{1,40})(?::\w{1,20})?"
_NOT_TRANSPORT = r"(?!(?:smtps?|lmtp|relay|local|virtual|error|retry|discard|uucp):)"
_WEBHOOK = r"(?:/(?:web)?hooks?|/webhookb2|/api/push|hooks\.slack\.com/\w{1,20}|hc-ping\.com)"


class Form(NamedTuple):
    """A way to write a password. `random_length` is the length from which a random-looking value counts; 0 is any."""

    pattern: str
    random_length: int = 0


def _make_option_form(programs: str, option: str) -> Form:
    """Return the form of a command whose password follows this option."""
    return Form(rf"\b(?:{programs})(?= )[^|;&]{{0,200}}? (?-i:{option})(?!-){_WORD}")


def _make_token_forms(name: str, value: str) -> list[Form]:
    """Return the forms of a name whose value must be random-looking: assigned, as an option, and as a setting."""
    return [
        Form(rf"{name}(?:{_ASSIGNED}|{_COLON}){value}", TOKEN_LENGTH),
        Form(rf"{_OPTION}{name}{_SPACE}(?!-){value}", TOKEN_LENGTH),
        Form(rf"{_SETTING}{name}{_SPACE}{value}{_LINE_END}", TOKEN_LENGTH),
    ]


_NAMED_FORMS = (
    Form(rf"{_PASSWORD}(?:{_ASSIGNED}|{_COLON}){_QUOTED}"),
    Form(rf"""{_SHORT_NAME}(?:{_ASSIGNED}|{_COLON})["']{_WORD}["']"""),
    Form(rf"(?:{_PASSWORD}|{_SHORT_NAME}){_ASSIGNED}(?!password\W*$){_UNQUOTED}"),
    Form(rf"{_NOT_NSSWITCH}(?:{_PASSWORD}|{_SHORT_NAME}){_COLON}{_WORD}{_LINE_END}"),
    Form(rf"(?:{_PASSWORD}|{_SHORT_NAME}){_COLON}{_WORD}", random_length=6),
    Form(rf"^\s{{0,40}}(?-i:[a-z_-]{{0,40}}{_PASSWORD}){_SPACE}{_WORD}{_LINE_END}"),
    Form(rf"(?<!\w){_PASSWORD}(?: is| [^:=]{{1,40}}:)?{_SPACE}{_WORD}", random_length=6),
    Form(rf"{_OPTION}(?:{_PASSWORD_WORD}){_SPACE}(?!-){_WORD}"),
    Form(rf"{_OPTION}{_SHORT_NAME}{_SPACE}(?!-){_WORD}", random_length=8),
    Form(rf"{_SETTING}(?:{_PASSWORD}|secret|psk){_SPACE}{_WORD}{_LINE_END}", random_length=8),
    *_make_token_forms(_TOKEN, _NOT_TOKEN_ID + _WORD),
    *_make_token_forms(_VAGUE_NAME, _HAS_CODE + _WORD),
    Form(rf"(?:authorization{_COLON}[\"']?(?:basic|token)|bearer) {_WORD}", TOKEN_LENGTH),
    Form(rf"""(?<![a-z])pin(?:{_ASSIGNED}|{_COLON})["']?(?P<value>[0-9]{{4,20}})\b"""),
    Form(rf"community(?:{_ASSIGNED}|{_COLON}){_COMMUNITY}{_LINE_END}"),
    Form(r"<[a-z_-]{0,20}password>(?P<value>[^<\s]{1,500})</"),
)
_URL_FORMS = (
    Form(r"""://[^\s/:@"']{0,200}:(?P<value>\{\{[^}]{1,80}\}\}|[^\s/@"']{1,500})@"""),
    Form(rf"://\S{{0,200}}?{_WEBHOOK}/(?P<value>[\w@/-]{{1,500}}+)(?!\.\w)", random_length=10),
    Form(r"/bot[0-9]{1,20}:(?P<value>[\w-]{1,500})", TOKEN_LENGTH),  # Telegram
    Form(r"[?&]sig=(?P<value>[\w%-]{1,500})", TOKEN_LENGTH),  # Microsoft Teams and Azure
)
_COMMAND_FORMS = (
    Form(rf"sshpass -p ?{_WORD}"),
    Form(r"""\b(?:curl|wget)\b.{0,200}? (?:-u |--user[ =])["']?[^\s:]{1,100}:(?P<value>[^\s"']{1,500})"""),
    Form(r""" ["']?[\w.-]{1,40}:(?P<value>[^\s"']{1,500})["']? ?\| ?chpasswd(?! -e)"""),
    Form(rf"\bsnmp[a-z]{{3,10}} [^|;&]{{0,200}}?(?<= )(?-i:-[cAX]) ?{_COMMUNITY}"),
    _make_option_form("ipmitool", "-P ?"),
    _make_option_form("mysql|mariadb|mysqldump|mysqladmin", "-p"),
    _make_option_form("ldap(?:search|add|modify|whoami)", "-w ?"),
    _make_option_form("redis-cli", "-a "),
    _make_option_form("smbclient|net", r"""-U ?["']?[^\s%]{1,100}%"""),
)
_FILE_FORMS = (
    Form(rf"^(?-i:MONITOR)\s+\S+\s+[0-9]+\s+\S+\s+{_WORD}"),  # upsmon.conf of NUT
    # sasl_passwd of Postfix. Without brackets or a mail address, other files have similar lines: "NAME HOST:PORT".
    Form(rf"^(?=\[|\S+\s+[^\s:]+@){_MAIL_HOST}\s+{_NOT_TRANSPORT}[\w.+@\\-]{{1,200}}:{_WORD}"),
    Form(rf"^{_MAIL_HOST}\s+{_NOT_TRANSPORT}[\w.+\\-]{{1,200}}:(?![0-9]{{1,5}}$|.*:){_WORD}$"),
    Form(rf"^\s{{0,40}}(?:(?:ro|rw|trap)community6?|(?:trap2?sink|informsink|authcommunity)\s+\S+)\s+{_COMMUNITY}"),
    Form(rf"^\s{{0,40}}com2sec6?\s+(?:-Cn\s+\S+\s+)?\S+\s+\S+\s+{_COMMUNITY}"),
    Form(rf"^\s{{0,40}}createUser\s.{{0,200}}?\s(?:MD5|SHA[0-9-]{{0,4}})\s+{_WORD}"),
    Form(rf"^\s{{0,40}}(?:incoming|outgoing)user\s+\S+\s+{_WORD}"),  # tgt
    Form(rf"^\s{{0,40}}stats auth [^\s:]{{1,100}}:{_WORD}"),  # HAProxy
    Form(rf":\s{{1,40}}(?-i:PSK|EAP|XAUTH){_SPACE}{_WORD}{_LINE_END}"),  # ipsec.secrets
    Form(rf"^[0-9]{{1,10}}\s+(?:MD5|SHA[0-9-]{{0,5}}|AES[0-9]{{3}}\w{{0,4}})\s+{_WORD}$"),  # the keys of chrony and NTP
    Form(rf"^[\w.*-]{{1,200}}:(?:5432|\*):[\w*-]{{1,64}}:[\w.*-]{{1,64}}:{_WORD}$"),  # .pgpass
)
# These values are recognized by their own shape.
_SHAPES = (
    # A Ceph key has its type, a time, and the length 16 or 32 of its secret (CryptoKey::encode).
    r"A[Qg][A-D][A-Za-z0-9+/]{10}[BRhxCSiy]AA[A-Za-z0-9+/]{22,43}=",
    r"\$(?:[1567y]|2[abxy]|gy|apr1|argon2id?)\\?\$[\w./$\\=,+]{20,500}",  # password hashes
    r"\{S?SHA[0-9]{0,3}\}[\w+/]{20}",
    r"grub\.pbkdf2\.sha512\.[0-9]{1,10}\.[0-9A-F]{20}",
    r"DHHC-1:0[0-3]:[\w+/]{20}",  # NVMe over Fabrics
    r"(?:gh[pousr]_|github_pat_|glpat-|xox[abp]-|tskey-|hvs\.)[\w-]{20}|eyJ[\w-]{10,500}\.eyJ",  # access tokens
)
FORMS = (
    *_NAMED_FORMS,
    *_URL_FORMS,
    *_COMMAND_FORMS,
    *_FILE_FORMS,
    Form(rf"{_TOKEN_ID}[=:]{_WORD}", TOKEN_LENGTH),
    Form(rf"""(?<![A-Za-z0-9])(?P<value>(?-i:{"|".join(_SHAPES)})[^\s"':]{{0,500}})""", TOKEN_LENGTH),
)
# Every line with a password has one of these, which spares most lines the forms.
HINT = (
    r"(?im)pass|pw|kennwort|пароль|secret|psk|token|key|pin\b|pin[0-9]|bearer|header|community|authorization|monitor"
    r"|://|![\w.-]|user|sink|com2sec|stats auth|snmp| -[upwa]"
    r"|:\s+(?:EAP|XAUTH)|^[0-9]+\s+[MSA]|^\S+\s+\S+:|:(?:5432|\*):"
    rf"|(?-i:{'|'.join(_SHAPES)})"
)

# A random-looking value mixes letters and digits, or is long and has no words. It is no other option, nor a PAM module.
RANDOM = rf"(?![a-z_-]+=[^=]|pam_)(?:(?=.*\d).*[^\W\d_]|(?=.{{12}})(?!{_WORDS}))"

# Variables, placeholders, calls and paths, and the characters that can follow in them.
_CODE_START = "|".join(
    (
        r"\\?\$[\w@*]|`[a-z/$]|%\w|\{\w*\}|<[\w. -]+(?:>|$)|<[<(/$]|@\w+@|\\[0-9]|\*|[0-9]?>",
        r"[\[(]+(?:[\w$/\"']|$)|[a-z_][\w.]*[(\[]|[.~]{0,2}/",
    )
)
_CODE = rf"""(?={_WORDS})(?:{_CODE_START})(?:[\w\s$\\/.,:;@&=(){{}}\[\]"'|>*-]|%[sd])*+[`%]?$"""
_VARIABLE_NAME = r"(?:password|passwd|passphrase|pass|pwd?|secret|token|key|community)"
# The values that are known to be no password.
NO_PASSWORD = "|".join(
    (
        r"\\?\$[({]|\{[{%]|%[({]|\\?\$(?:\w{1,8}\W?$|(?-i:[A-Z_]{4,}|[a-z_]{4,})\b)",  # substitutions
        r"\.[*+]|\[(?:\^|:\w+:|\w-\w)|\\?\((?:\.[*+]|\?[:P]|\[|\\[SwW])",  # regular expressions
        _CODE,
        r"/(?:etc|run|root|var|usr|opt|home|srv|mnt|tmp|dev)/|[\w.-]+\.(?:key|pem|crt|gpg|asc|enc|keyring)\W?$",
        rf"\w+\.\w*(?:password|secret|token)\W*$|(?:\w+_)?{_VARIABLE_NAME}[,)]+$",  # a variable in Python
        rf"(?:your[_-]?|(?-i:(?=[A-Z_]+\W*$))(?:\w+_)?){_VARIABLE_NAME}\W*$",  # placeholders
        r"(?:https?|file|env|exec|hash|unix|sha256):|(?:ssh|ecdsa|sk)-[a-z0-9@.-]+$",
        r"(?:yes|no|true|false|on|off|none|null|nil|all|ask|prompt|required|optional|enabled|disabled|[01sx])\W*$",
        r"(?:str|string|bool|bytes)\W*$",
        r"\W+$",
    )
)
