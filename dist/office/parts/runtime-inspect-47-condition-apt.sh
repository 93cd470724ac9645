# --- The condition "apt": APT accepts its sources and its pins. One invalid entry stops every installation and update

# list_apt_inputs: prints the paths that APT's answer depends on.
list_apt_inputs() {
    printf '%s\n' /etc/apt
}

# judge_apt: asks APT, without a network and without writing a file. With --print-uris, DoUpdate in private-update.cc
# only reads the sources. An error in apt.conf fails both questions.
judge_apt() {
    command -v apt-get >/dev/null || return 0
    judge_apt_answer 'APT'\''s list of repositories' apt-get -o Debug::NoLocking=true --print-uris update
    if ! is_managed_by_dpkg; then return 0; fi
    judge_apt_answer 'APT'\''s list of pins' apt-cache -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= \
        -o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts=/dev/null -o Dir::State::status=/dev/null policy
}

# judge_apt_answer SUBJECT COMMAND...: prints the verdict, with APT's first error. A failure without one is no answer.
judge_apt_answer() {
    if apt_errors=$(shift && consult "$@" 2>&1 >/dev/null </dev/null); then
        printf 'works|%s\n' "$1"
    elif apt_errors=$(printf '%s\n' "$apt_errors" | grep -m 1 -e '^E: '); then
        printf 'broken|%s|%s\n' "$1" "${apt_errors#E: }"
    fi
}

# print_apt_repair: prints the advice for a failure that remains, such as a source file that a package has added.
print_apt_repair() {
    say 'Fix or remove the entry that APT names. To find the entries of a repository: grep -r ADDRESS /etc/apt/sources.list*. If a package has added a described repository again, remove the package'\''s entry.'
}

