# ---------------------------------------------------------------------------
# Temporary APT package lists. They are downloaded from the repositories that the node has after this run, so that a
# requirement can be tested before the repositories are changed. The node's own lists are neither read nor changed.
# CHAPTER apt-lists {{ digest }}
{!# $apt_dir, below /dev/shm, has these lists and a copy of /etc/apt. $medium_dir is the offline package medium of
    --medium. will_provide returns whether this run has yet to make a change of that kind. #!}

# read_apt_errors OUTPUT: sets $actual to the last lines of APT's output, for a failure report. They name the node's
# files, not their copies.
read_apt_errors() {
    actual=$(printf '%s\n' "$1" | sed 's,/dev/shm/pvegen-lists[.][^/]*/etc/,/etc/apt/,g' |
        grep -v -E -e '^(Reading|Building|Solving) .*[.][.][.]|^(Inst|Conf|Remv|Get|Hit|Ign)[ :]|^$' |
        tail -n 12)
}

# is_dns_silent: returns whether the DNS servers do not even deny a name. A second server is asked after five seconds.
is_dns_silent() {
    timeout 8 getent ahosts pvegen.invalid. >/dev/null 2>&1
    [ "$?" = 124 ]
}

# print_apt_advice ERRORS GENERAL-ADVICE: prints the advice for the errors of a download.
print_apt_advice() {
    node_time=$(date -u '+%Y-%m-%d %H:%M UTC')
    case $(classify_apt_errors "$1") in
        future) printf '%s\n' {{ m("packages.future_do", time=v("$node_time")) }} ;;
        expired) printf '%s\n' {{ m("packages.expired_do", time=v("$node_time")) }} ;;
        http) printf '%s\n' "$(print_proxy_advice)$(print_network_advice)$2" ;;
        *) printf '%s\n' "$(print_network_advice)$(print_mount_advice "$1")$2" ;;
    esac
}

# print_mount_advice ERRORS: prints the way for a described repository whose only copy is mounted on another node.
print_mount_advice() {
    printf '%s\n' "$1" 2>/dev/null | grep -q -E -e 'file:/.*(File not found|not have a Release file)' || return 0
    printf '%s ' {{ m("packages.one_medium_do", node=v("$node")) }}
}

# print_proxy_advice: names the proxy that APT has used with the temporary lists, if any. write_apt_options has set
# $other_apt_proxy to "PLACE URL" for an undescribed one, and $proxy_option if it has passed one to APT.
print_proxy_advice() {
    if [ -n "${other_apt_proxy:-}" ]; then
        proxy_place=${other_apt_proxy%% *} proxy_url=${other_apt_proxy#* }
        printf '%s ' {{ m("packages.other_proxy_do", proxy=v("$proxy_url"), place=v("$proxy_place")) }}
    elif [ -n "${proxy_option:-}" ]; then
        printf '%s ' {{ m("packages.proxy_do", proxy=v("${described_proxy:-}")) }}
    fi
}

# print_network_advice: prints the commands for the earlier steps that will change the network or the name resolution.
print_network_advice() {
    will_provide network || return 0
    for network_step in $step_names; do
        will_provide network "$network_step" || continue
        printf '%s ' {{ m("packages.no_network", again=v("$again"), name=v("$network_step")) }}
    done
}

# need_apt_download --fault ID TEXT CONDITION GENERAL-ADVICE COMMAND...: works like "need", for a command that sets
# $actual to APT's errors.
need_apt_download() {
    apt_fault_id=$2 apt_fault_text=$3 apt_condition=$4 apt_advice=$5 actual=''
    shift 5
    if "$@"; then
        point ok "$step: $apt_condition"
    else
        need_failed --fault "$apt_fault_id" "$apt_fault_text" "$(print_apt_advice "$actual" "$apt_advice")" '' "$actual"
    fi
}

# print_own_medium_entries: prints this node's APT entries for $medium_dir, or else why there are none, and fails.
print_own_medium_entries() {
    own_release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
    for own_folder in "$own_release/install/$node" "$own_release/nodes/$node" "$own_release"; do
        list_medium_source_files "$medium_dir" | grep -q -x -F -e "$own_folder/update.list" || continue
        print_medium_entries "$medium_dir" "$own_folder/update.list" "${medium_dir%/}"
        return
    done
    printf '%s\n' {{ m("packages.no_medium", path=v("$medium_dir")) }}
    return 1
}
