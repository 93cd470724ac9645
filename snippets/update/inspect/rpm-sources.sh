# ALT's repositories in an upgrade from the branch $previous_suite to $suite. The new ones wait in $staged_sources until
# the packages are installed. A "gap" is a part of the system that gets no updates.
{!# A branch is an ALT release, such as p11. "Earlier versions" are those of update.sh, whose leftovers are repaired
    here. "back" is the last action of a node's update. The file $upgrade_started exists once the installation has
    begun. #!}

# This file exists while activate_staged_sources is changing the node's repositories.
final_repositories=$staged_sources/final.save
# At equal versions, rpm prefers the package of this branch.
branch_priority="%_priority_distbranch $suite" priority_file=/etc/rpm/macros.d/priority_distbranch
# Repositories on a medium or in a local directory hold the packages of one branch, so an upgrade removes them.
local_repository='[[:blank:]](file|cdrom):'

# list_next_repositories: prints the node's repositories for the next branch, without the local ones.
list_next_repositories() {
    own_repositories=$(apt-repo list) || return 1
    say "$own_repositories" | sed -E -e "/^\$|$local_repository/d" -e "s/\\<$previous_suite\\>/$suite/g"
}

# list_final_repositories: prints the repositories that the node must have after the upgrade.
list_final_repositories() {
    if [ -e "$staged_sources/sources.list" ] && ! has_disabled_staged_sources; then
        cat "$staged_sources/sources.list"
        return
    fi
    next_repositories=$(list_next_repositories) || return 1
    if [ -n "$next_repositories" ]; then
        say "$next_repositories"
    else
        # The "back" of an earlier version has removed all of them.
        [ ! -e "$staged_sources/sources.list" ] || sed 's/^#//' "$staged_sources/sources.list"
    fi
}

# Earlier versions ran apt-repo with APT_CONFIG set, after all packages were installed. It then commented out the
# staged repositories, or those of the medium, and left the node's own unchanged.
has_disabled_staged_sources() {
    grep -q -s '^#' "$staged_sources/sources.list"
}

# has_stale_repositories: whether the upgrade is over, but the repositories were not switched. With the update lock,
# "back" switches them.
has_stale_repositories() {
    ! holds_update_lock || return 1
    if [ -e "$final_repositories" ] || has_disabled_staged_sources; then
        return 0
    fi
    # After an upgrade from a medium, the only trace is the macro that "apt-repo set" has written.
    [ ! -e "$upgrade_started" ] && [ "$(get_major_version)" -ge "$oldest_major" ] &&
        grep -q -s -x "$branch_priority" /etc/rpm/macros.d/* &&
        apt-repo list | grep -v -E -e "$local_repository" | grep -q -w "$previous_suite" &&
        ! apt-repo list | grep -q -w "$suite"
}

# list_repository_faults MAJOR SIMULATION: prints lines for check_repositories. MAJOR is the wanted Proxmox VE version.
# A path names its branch and its architecture: p10/branch/x86_64. Media and mirrors with other paths are accepted.
list_repository_faults() {
    if [ ! -e "$upgrade_started" ] && [ "$(get_offered_major "$2")" != "$1" ]; then
        say "gap no enabled APT repository offers Proxmox VE $1 (enable the branch $suite, or a mirror of it)"
    fi
    wanted_branch=$(get_suite_of "$1")
    # shellcheck disable=SC2016 # awk text
    list_source_entries | classify_apt_sources "$wanted_branch" |
        awk -F '\t' -v suite="$wanted_branch" -v has_updates="$(say "$2" | grep -c '^Inst ')" '
        { file = $1; type = $4; path = $5 "/" $6 "/"; branch = $9; age = $10 }
        type ~ /-src$/ { next }
        { count++ }
        age == "" { has_other = 1; next }
        branch == suite && path !~ /-i586\// { has_part[path ~ /\/noarch\// ? "noarch" : "native"] = 1 }
        branch == suite { next }
        !seen[file, branch]++ {
            is_mixing = has_updates && age == "newer"
            print (is_mixing ? "error " : "notice ") file " has a repository of " branch ", not " suite
        }
        END {
            if (!count)
                print "gap no APT repository is enabled (see: apt-repo)"
            else if (!has_other && !(has_part["noarch"] && has_part["native"]))
                print "gap no enabled APT repository offers the " (has_part["native"] ? "noarch " : "") \
                    (has_part["noarch"] ? "binary " : "") "packages of " suite " (see: apt-repo)"
        }'
}
