# stage_sources: writes the repositories of the next branch, for the simulation and the installation.
stage_sources() {
    list_next_repositories >"$staged_sources/sources.list" || return 1
    apt-repo list | grep -E -e "$local_repository" |
        sed 's/^/Warning: the upgrade removes this local APT repository. Add it again later if you need it: /'
    say "$branch_priority" >"$staged_sources/.rpmmacros"
}

# prefer_new_branch: makes rpm replace the packages that have the same version in both branches. It writes the file
# that "apt-repo set" writes, without changing the node's repositories.
prefer_new_branch() {
    mkdir -p "${priority_file%/*}" && say "$branch_priority" >"$priority_file" && sync "$priority_file"
}

# activate_staged_sources: switches the node's repositories to the new branch. It can be repeated after an interruption.
activate_staged_sources() {
    mkdir -p "$staged_sources"
    # The list is saved first, because apt-repo removes the lines from which it may be derived.
    if [ ! -e "$final_repositories" ]; then
        list_final_repositories >"$final_repositories.new" && sync "$final_repositories.new" &&
            mv "$final_repositories.new" "$final_repositories" || exit 1
    fi
    # "set" also tells rpm which branch to prefer (add_repo in apt-repo). Its servers are replaced with the node's own.
    run apt-repo set "$suite" && run apt-repo rm all || exit 1
    while read -r line; do
        run apt-repo add "$line" || exit 1
    done <"$final_repositories"
    sync -f /etc/apt
    # The list and the markers must disappear together.
    rm -rf "$staged_sources.old"
    mv "$staged_sources" "$staged_sources.old" || exit 1
    rm -r "$staged_sources.old"
}
