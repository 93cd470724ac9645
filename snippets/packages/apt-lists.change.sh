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
    mkdir -p "$apt_dir/lists/partial" && copy_apt_sources || return 1
    for apt_original in $(list_future_apt_files | grep -v -e '^/etc/apt/sources[.]list'); do
        apt_copied=$apt_dir/etc/${apt_original#/etc/apt/}
        mkdir -p "${apt_copied%/*}" && read_future_apt_file "$apt_original" >"$apt_copied" || return 1
        case $apt_original in
            /etc/apt/auth.conf* | /etc/apt/apt.conf*) chmod 600 "$apt_copied" || return 1 ;;
            *) ;;
        esac
    done
    # The files of TLS may be new too.
    list_site_apt_files "$apt_dir/etc" | while read -r apt_copied; do
        sed -i -E "/(CaInfo|SslCert|SslKey)[[:blank:]]/I s,\"/etc/apt/,\"$apt_dir/etc/,g" "$apt_copied" || exit 1
    done && chmod 755 "$apt_dir"
}

# copy_apt_sources: gives the copy all the source files that APT reads after this run, and no others.
copy_apt_sources() {
    rm -rf "$apt_dir/etc/sources.list" "$apt_dir/etc/sources.list.d"
    mkdir -p "$apt_dir/etc/sources.list.d" && true >"$apt_dir/etc/sources.list" || return 1
    for future_source in $(list_future_apt_files | grep -e '^/etc/apt/sources[.]list'); do
        read_future_apt_file "$future_source" | put_apt_source "$future_source" || return 1
    done
}

# put_apt_source PATH <TEXT: writes the copy of a source file, whose keys are then those in the copy.
put_apt_source() {
    copied_path=$apt_dir/etc/${1#/etc/apt/}
    mkdir -p "${copied_path%/*}" && sed "s,/etc/apt/,$apt_dir/etc/,g" >"$copied_path" && chmod 600 "$copied_path"
}

# write_apt_options: writes a file that APT reads before the node's configuration, and one that it reads after it.
write_apt_options() {
    printf 'Dir::Etc "%s/etc/";\n' "$apt_dir" >"$apt_dir/first.conf" || return 1
    proxy_option=$(print_apt_proxy_option "${described_proxy:-}" "$apt_dir/etc")
    other_apt_proxy=$(locate_undescribed_apt_proxy "${described_proxy:-}" "$apt_dir/etc")
    authorities_option=$(write_apt_authorities) || return 1
    (umask 077 && true >"$apt_dir/apt.conf") || return 1 # the proxy may have a password
    # The hooks of "update" would change the node. By default, a simulation writes to /var/log/apt, and APT also
    # upgrades the installed packages from a new package's source (pkgDepCache::MarkInstall).
    cat >"$apt_dir/apt.conf" <<END
Dir::Etc::SourceList "$apt_dir/etc/sources.list";
Dir::Etc::SourceParts "$apt_dir/etc/sources.list.d/";
Dir::State::lists "$apt_dir/lists/";
Dir::Cache::pkgcache "$apt_dir/pkgcache.bin";
Dir::Cache::srcpkgcache "$apt_dir/srcpkgcache.bin";
Dir::Log::Planner "";
#clear APT::Update;
#clear Scripts::AptGet::Update;
$proxy_option
$authorities_option
APT::Update::Error-Mode "any";
APT::Install-Recommends "false";
APT::Install-Suggests "false";
APT::Get::AutomaticRemove "false";
APT::Get::Purge "false";
APT::Get::Upgrade-By-Source-Package "false";
DPkg::Lock::Timeout "60";
DPkg::Use-Pty "false";
DPkg::Options { "--force-confdef"; "--force-confold"; };
END
}

# write_apt_authorities: writes the CA certificates that the node trusts after this run, and prints the line that gives
# them to APT. It does nothing if they stay the same, or if APT's configuration names its own.
write_apt_authorities() {
    if [ -z "${future_authorities:-}" ]; then return 0; fi
    own_authorities=$(APT_CONFIG=$apt_dir/first.conf apt-config dump | grep -i -E -e '^Acquire::https?::CaInfo "[^"]')
    if [ -n "$own_authorities" ]; then return 0; fi
    {
        cat "$(existing /etc/ssl/certs/ca-certificates.crt)"
        printf '%s\n' "$future_authorities"
    } >"$apt_dir/authorities.crt" || return 1
    printf 'Acquire::https::CaInfo "%s";\n' "$apt_dir/authorities.crt"
}

# use_only_apt_source PATH CONTENT: leaves the copy with this one source file.
use_only_apt_source() {
    limit_apt_sources ''
    printf '%s' "$2" | put_apt_source "$1" || cannot_write /dev/shm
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

# read_medium_lists: replaces the temporary sources with $medium_dir, and reads its lists. If that fails, $actual has
# the errors.
read_medium_lists() {
    actual=$(print_own_medium_entries 2>&1) || return 1
    printf '%s\n' "$actual" | sed "s,=/etc/apt/,=$apt_dir/etc/," >"$apt_dir/medium.list" || return 1
    printf '%s\n' "Dir::Etc::SourceList \"$apt_dir/medium.list\";" 'Dir::Etc::SourceParts "/dev/null";' \
        >>"$apt_dir/apt.conf" || return 1
    # A node may accept unsigned repositories of its own.
    query_apt -o Acquire::AllowInsecureRepositories=false -o Acquire::Languages=none update
}

# restore_apt_sources: undoes that, and any other limit on the source files.
restore_apt_sources() {
    if ! copy_apt_sources || ! write_apt_options; then cannot_write /dev/shm; fi
}
