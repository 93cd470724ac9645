# --- The functions that write the temporary lists. They write only to the directory $apt_dir. It is in /dev/shm,
# because the lists can be larger than /run
{!# The temporary lists are APT package lists that let a run test repositories and simulate an installation without
    touching the node's own lists. $actual is shown in a failure report. $medium_dir is the offline package medium of
    --medium. #!}

# open_apt_lists: creates a copy of APT's configuration as it is after this run, with empty lists.
open_apt_lists() {
    apt_dir=$(mktemp -d /dev/shm/pvegen-lists.XXXXXX) || cannot_write /dev/shm
    undo=close_apt_lists
    if ! copy_apt_configuration || ! write_apt_options; then
        close_apt_lists
        cannot_write /dev/shm
    fi
}

# copy_apt_configuration: copies /etc/apt. APT reads keys as the user _apt, but other files may hold passwords.
copy_apt_configuration() {
    cp -RLp /etc/apt "$apt_dir/etc" 2>/dev/null # APT too ignores a dangling link
    rm -rf "$apt_dir/etc/sources.list" "$apt_dir/etc/sources.list.d"
    mkdir -p "$apt_dir/etc/sources.list.d" "$apt_dir/lists/partial" && true >"$apt_dir/etc/sources.list" || return 1
    for apt_original in $(list_future_apt_files); do
        apt_copied=$apt_dir/etc/${apt_original#/etc/apt/}
        mkdir -p "${apt_copied%/*}" && read_future_apt_file "$apt_original" >"$apt_copied" || return 1
        case $apt_original in
            /etc/apt/sources.list*)
                chmod 600 "$apt_copied" && sed -i "s,/etc/apt/,$apt_dir/etc/,g" "$apt_copied" || return 1
                ;;
            /etc/apt/auth.conf* | /etc/apt/apt.conf*) chmod 600 "$apt_copied" || return 1 ;;
            *) ;;
        esac
    done
    chmod 755 "$apt_dir"
}

# write_apt_options: writes a file that APT reads before the node's configuration, and one that it reads after it.
write_apt_options() {
    printf 'Dir::Etc "%s/etc/";\n' "$apt_dir" >"$apt_dir/first.conf" || return 1
    proxy_option=$(print_apt_proxy_option "${described_proxy:-}" "$apt_dir/etc")
    other_apt_proxy=$(locate_undescribed_apt_proxy "${described_proxy:-}" "$apt_dir/etc")
    (umask 077 && true >"$apt_dir/apt.conf") || return 1 # the proxy may have a password
    # The hooks of "update" would change the node. By default, a simulation writes to /var/log/apt.
    cat >"$apt_dir/apt.conf" <<END
Dir::Etc::SourceList "$apt_dir/etc/sources.list";
Dir::Etc::SourceParts "$apt_dir/etc/sources.list.d/";
Dir::State::lists "$apt_dir/lists/";
Dir::Cache::pkgcache "$apt_dir/pkgcache.bin";
Dir::Cache::srcpkgcache "$apt_dir/srcpkgcache.bin";
Dir::Log::Planner "";
#clear APT::Update;
#clear Scripts::AptGet::Update;
#clear Acquire::Languages;
Acquire::Languages "none";
$proxy_option
APT::Update::Error-Mode "any";
APT::Install-Recommends "false";
APT::Install-Suggests "false";
APT::Get::AutomaticRemove "false";
APT::Get::Purge "false";
DPkg::Lock::Timeout "60";
DPkg::Use-Pty "false";
DPkg::Options { "--force-confdef"; "--force-confold"; };
END
}

# limit_apt_sources "NAME...": empties the copy of each source file, except NAME.list and NAME.sources.
limit_apt_sources() {
    for apt_copied in "$apt_dir/etc/sources.list" "$apt_dir/etc/sources.list.d/"*; do
        apt_name=${apt_copied##*/}
        is_word "${apt_name%.*}" "$1" || true >"$apt_copied"
    done
}

# close_apt_lists: removes the temporary lists.
close_apt_lists() {
    rm -rf "$apt_dir"
    undo=''
}

# query_apt ARGUMENT...: runs apt-get with the temporary lists, for an update or a simulation. Sets $apt_output, and
# $actual to its errors.
query_apt() {
    apt_output=$(APT_CONFIG=$apt_dir/first.conf apt-get -c "$apt_dir/apt.conf" -q "$@" 2>&1 </dev/null 8>&-)
    apt_query_status=$?
    read_apt_errors "$apt_output"
    return "$apt_query_status"
}

# download_with_apt URI: returns whether APT can download the file, and sets $actual to its errors.
download_with_apt() {
    apt_output=$(APT_CONFIG=$apt_dir/first.conf timeout 60 /usr/lib/apt/apt-helper -c "$apt_dir/apt.conf" -q \
        -o Acquire::Retries=0 download-file "$1" "$apt_dir/lists/partial/download" 2>&1 </dev/null 8>&-)
    apt_query_status=$?
    read_apt_errors "$(printf '%s\n' "$apt_output" | grep -e '^E:')"
    return "$apt_query_status"
}

# update_apt_lists: downloads the lists, and fails if any is missing. APT would take packages from the other
# repositories instead, such as Debian's Ceph in place of Proxmox's.
update_apt_lists() {
    announce_progress {{ m("packages.reading") }}
    if is_dns_silent; then
        # With its usual retries, APT would wait two minutes for each repository that has a host name.
        export RES_OPTIONS='timeout:1 attempts:1'
        query_apt -o Acquire::Retries=0 update
        update_status=$?
        unset RES_OPTIONS
        [ "$update_status" = 0 ] || return 1
    else
        query_apt update || return 1
    fi
    # Before Debian 11, apt-get exits with 0 if a server is unreachable.
    ! printf '%s\n' "$apt_output" 2>/dev/null | grep -q -e '^E:' -e '^W: Failed to fetch'
}

# read_medium_lists: replaces the temporary sources with $medium_dir, and reads its lists. If that fails, $actual has
# the errors.
read_medium_lists() {
    actual=$(print_own_medium_entries 2>&1) || return 1
    printf '%s\n' "$actual" | sed "s,=/etc/apt/,=$apt_dir/etc/," >"$apt_dir/medium.list" || return 1
    printf '%s\n' "Dir::Etc::SourceList \"$apt_dir/medium.list\";" 'Dir::Etc::SourceParts "/dev/null";' \
        >>"$apt_dir/apt.conf" || return 1
    # A node may accept unsigned repositories of its own.
    query_apt -o Acquire::AllowInsecureRepositories=false update
}

# restore_apt_sources: undoes that.
restore_apt_sources() {
    write_apt_options || cannot_write /dev/shm
}
