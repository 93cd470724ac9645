#!/usr/bin/python3 -ISB
"""Mocks apt-get, apt-cache, apt-repo, update-kernel and rpm of ALT Linux, depending on the name it is called by.

A branch is a folder in /srv/branches. Its file "packages" has one line per package, like /var/lib/standin/packages
for the installed ones; "files" holds the files that they install. The mock follows apt-rpm 0.5.15
(imz/apt-rpm_next), apt-repo 1.4.4, update-kernel's documentation, and published output of these programs.
"""

import json
import os
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path

BRANCHES, LISTS, STANDIN = Path("/srv/branches"), Path("/var/lib/apt/branches"), Path("/var/lib/standin")
INSTALLED = STANDIN / "packages"
MAIN, PARTS = "/etc/apt/sources.list", "/etc/apt/sources.list.d"
OFFICIAL = "http://official.invalid/pub/distributions/ALTLinux"
PRIORITY = Path("/etc/rpm/macros.d/priority_distbranch")
# Dependencies of a package's new version that an older system lacks.
REQUIRES = {"pve-manager": "ifupdown2"}


def read_packages(path: Path) -> list[tuple[str, str]]:
    return [(name, version) for name, _, version in (line.partition(" ") for line in path.read_text().splitlines())]


def parse_version(version: str) -> list[int]:
    return [int(part) for part in re.findall(r"\d+", version)]


def parse_options(words: list[str]) -> tuple[dict[str, str], list[str]]:
    """Returns {name: value} of each -o and of the file that APT_CONFIG names (pkgInitConfig), and the other
    arguments.
    """
    found, left = {}, []
    if (path := Path(os.environ.get("APT_CONFIG") or "/none")).exists():
        found = dict(re.findall(r'^(\S+) "(.*)";$', path.read_text(), re.M))
    given = iter(words)
    for word in given:
        if word == "-o":
            name, _, value = next(given).partition("=")
            found[name] = value
        else:
            left.append(word)
    return found, left


def list_sources(config: dict[str, str]) -> list[str]:
    """Returns all active repository lines."""
    parts = Path(config.get("Dir::Etc::SourceParts", PARTS))
    files = [Path(config.get("Dir::Etc::SourceList", MAIN)), *sorted(parts.glob("*.list"))]
    return [
        line for path in files if path.exists() for line in path.read_text().splitlines() if line.startswith("rpm ")
    ]


def get_branch(line: str) -> str:
    return line.split()[3].partition("/")[0]


def list_available(config: dict[str, str]) -> dict[str, tuple[str, str]]:
    """Returns {name: (version, branch)} from the downloaded indexes of the configured repositories."""
    found = {}
    for name in dict.fromkeys(get_branch(line) for line in list_sources(config)):
        if (LISTS / name).exists():
            found |= {package: (version, name) for package, version in read_packages(LISTS / name)}
    return found


def update(config: dict[str, str]) -> None:
    """Follows DoUpdate: fails if an index cannot be downloaded."""
    LISTS.mkdir(parents=True, exist_ok=True)
    if config.get("APT::Get::List-Cleanup") != "0":
        for path in LISTS.iterdir():
            path.unlink()
    failed = False
    for line in list_sources(config):
        place = BRANCHES / get_branch(line) / "packages"
        if "//mirror.office/" in line and place.exists():
            shutil.copy(place, LISTS / get_branch(line))
        else:
            print(f"Failed to fetch {line.split()[2]}  Could not connect", file=sys.stderr)
            failed = True
    if failed:
        print(
            "E: Some index files failed to download, they have been ignored, or old ones used instead.", file=sys.stderr
        )
        sys.exit(100)


def confirm(words: list[str]) -> None:
    """Asks for confirmation, like InstallPackages."""
    if "-y" not in words and input("Do you want to continue? [Y/n] ") not in ("", "y", "Y"):
        print("Abort.")
        sys.exit(1)


def list_held(names: list[str]) -> list[str]:
    """RPMPackageData::HoldPackage: the entries of RPM::Hold are regular expressions. Debian's apt-config reads them."""
    dump = subprocess.run(["apt-config", "dump", "RPM::Hold"], capture_output=True, text=True, check=True).stdout
    patterns = re.findall(r'^RPM::Hold:: "(.*)";$', dump, re.M)
    return [name for name in names if any(re.search(pattern, name, re.I) for pattern in patterns)]


def upgrade(config: dict[str, str], words: list[str], only: list[str]) -> None:
    """Follows DoDistUpgrade and pkgSimulate::Describe. Kernels are installed side by side and are not upgraded
    (RPM::Allow-Duplicated).
    """
    here, there = dict(read_packages(INSTALLED)), list_available(config)
    names = [
        name
        for name in here
        if name in there
        and not name.startswith("kernel-")
        and parse_version(there[name][0]) > parse_version(here[name])
    ]
    held = [] if only else list_held(names)
    if held:  # ShowKept
        print("The following packages have been kept back", f"  {' '.join(held)}", sep="\n")
    names = [name for name in names if name not in held]
    names = [new for name, new in REQUIRES.items() if name in names and new in there and new not in here] + names
    names = only if "--reinstall" in words else [name for name in names if not only or name in only]
    if "-s" in words:
        for name in names:
            version, suite = there[name]
            old = f" [{here[name]}:{suite}+1.1.1.1@1]" if name in here else ""
            print(f"Inst {name}{old} ({version}:{suite}+1.1.1.1@1 {suite}:{suite}/branch/x86_64)")
        return
    if names:
        confirm(words)
    for name in names if "--download-only" not in words else []:
        install(name, *there[name])


def install(name: str, version: str, suite: str) -> None:
    """Adds the new package and then removes the old one, as rpm does. A test can pause it between the two."""
    old = [line for line in INSTALLED.read_text().splitlines() if line.startswith(f"{name} ")]
    with open(INSTALLED, "a") as file:
        file.write(f"{name} {version}\n")
    print(f"{name}-{version}", flush=True)
    if name == "pve-manager":
        while Path("/root/hold").exists():
            Path("/run/held").touch()
            time.sleep(0.1)
    left = [line for line in INSTALLED.read_text().splitlines() if line not in old and line != f"{name} {version}"]
    INSTALLED.write_text("".join(f"{line}\n" for line in [*left, f"{name} {version}"]))
    if name == "pve-manager":
        for key, value in json.loads((BRANCHES / suite / "settings.json").read_text()).items():
            (STANDIN / "settings" / key).write_text(value)
        shutil.copytree(BRANCHES / suite / "files", "/", dirs_exist_ok=True)
        # %config(noreplace)
        Path("/etc/edited.rpmnew").touch()
    elif name == "corosync":
        subprocess.run(["systemctl", "try-restart", "corosync"], check=False)
    elif name == "ifupdown2":
        subprocess.run(["tar", "-xf", str(BRANCHES / suite / "ifupdown2.tar"), "-C", "/"], check=True)
        subprocess.run(["systemctl", "daemon-reload"], check=True)


def apt_get(words: list[str]) -> None:
    config, words = parse_options(words)
    what = next(word for word in words if not word.startswith("-"))
    if what == "update":
        update(config)
    elif what == "install":
        upgrade(config, words, words[words.index(what) + 1 :] or ["-"])
    elif what == "dist-upgrade":
        upgrade(config, words, [])


def apt_cache(words: list[str]) -> None:
    """Implements `pkgnames PREFIX`. A package that allows several versions is listed with its version
    (rpmListParser::Package).
    """
    config, words = parse_options(words)
    for name, (version, suite) in list_available(config).items():
        if name.startswith(words[-1]):
            print(f"{name}#2:{version}:{suite}+1.1.1.1@1" if name.startswith("kernel-") else name)


def update_kernel(words: list[str]) -> None:
    """Installs the newest kernel of a flavour beside the others."""
    flavour = words[words.index("-t") + 1]
    found = list_available(parse_options([])[0]).get(f"kernel-image-{flavour}")
    if found is None:
        sys.exit(f"update-kernel: There are no available kernels with kernel flavour {flavour}")
    confirm(["-y"] if "-f" in words else [])
    version, release = found[0].rsplit("-", 1)
    image = Path(f"/boot/vmlinuz-{version}-{flavour}-{release}")
    image.touch()
    Path("/boot/vmlinuz").unlink(missing_ok=True)
    Path("/boot/vmlinuz").symlink_to(image.name)


def read_lines(path: Path) -> list[str]:
    return path.read_text().splitlines() if path.exists() else []


def write_lines(path: Path, lines: list[str]) -> None:
    path.write_text("".join(f"{line}\n" for line in lines))


def shorten_url(line: str) -> str:
    """new_format of apt-repo: the last two parts of a long URL move to the next field."""
    words = line.split()
    at = 2 if words[1].startswith("[") else 1
    if len(re.sub(r"^[a-z]+://", "", words[at]).rstrip("/").split("/")) > 2:
        words[at], *moved = words[at].rstrip("/").rsplit("/", 2)
        words[at + 1] = "/".join([*moved, words[at + 1]])
    return " ".join(words)


def add_repository(files: list[Path], line: str) -> None:
    """add_repo of apt-repo: enables an equal line that is commented out, or appends to the main file."""
    if not re.match(r"rpm\b", line):
        print("Nothing to add: bad source format.", file=sys.stderr)
        sys.exit(255)
    forms = (line, shorten_url(line))
    known = [path for path in files if any(old.lstrip("# ") in forms for old in read_lines(path))]
    for path in known:
        write_lines(path, [old.lstrip("# ") if old.lstrip("# ") in forms else old for old in read_lines(path)])
    if not known:
        write_lines(files[0], [*read_lines(files[0]), forms[1]])


def apt_repo(words: list[str]) -> None:
    """Edits the files that APT's configuration names, so APT_CONFIG redirects it. Follows get_repos, rm_repo, set_repo."""
    config = parse_options([])[0]
    main = Path(config.get("Dir::Etc::SourceList", MAIN))
    files = [main, *sorted(Path(config.get("Dir::Etc::SourceParts", PARTS)).glob("*.list"))]
    is_active = re.compile(r"\s*[^\s#]").match
    if words[0] == "list":
        print(*(f"{line}\n" for path in files for line in read_lines(path) if is_active(line)), sep="", end="")
    if words[0] == "set" or words[:2] == ["rm", "all"]:
        write_lines(main, [line for line in read_lines(main) if not is_active(line)])
        for path in files[1:]:
            write_lines(path, [f"#{line}" if is_active(line) else line for line in read_lines(path)])
    if words[0] == "set":
        PRIORITY.parent.mkdir(parents=True, exist_ok=True)
        PRIORITY.write_text(f"%_priority_distbranch {words[1]}\n")
        for part in ("x86_64", "noarch", "x86_64-i586"):
            add_repository(files, f"rpm [{words[1]}] {OFFICIAL}/{words[1]}/branch {part} classic")
    if words[0] == "add":
        add_repository(files, words[1])


def rpm(words: list[str]) -> None:
    """Implements the options that the sandbox's rpm mock lacks. The package file is in installation order."""
    if "-e" in words:
        gone = words[-1]
        left = [(name, version) for name, version in read_packages(INSTALLED) if f"{name}-{version}" != gone]
        INSTALLED.write_text("".join(f"{name} {version}\n" for name, version in left))
    elif "%{INSTALLTIME}" in " ".join(words):
        for number, (name, version) in enumerate(read_packages(INSTALLED)):
            print(number, name, version)
    else:
        os.execv("/usr/bin/rpm.plain", ["rpm", *words])


{"apt-get": apt_get, "apt-cache": apt_cache, "apt-repo": apt_repo, "update-kernel": update_kernel, "rpm": rpm}[
    Path(sys.argv[0]).name
](sys.argv[1:])
