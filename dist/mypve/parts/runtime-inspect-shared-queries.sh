# watch_queries: records the failed queries from now on. Call forget_failed_queries before the script exits.
watch_queries() {
    query_log=/run/pvegen-queries.$$
    forget_failed_queries # those of a killed process with the same ID
}

# run_query COMMAND...: runs a read-only program whose answer is needed, and returns its status. If it fails, the script
# shows its message, and neither changes anything nor reports a result that may depend on the answer.
run_query() {
    observe_query needed "$@"
}

# try_query COMMAND...: works like run_query, if the caller deals with a failure, as that of a login to a node that may
# be off. The script goes on, and shows the program's message with the next failure that it reports.
try_query() {
    observe_query optional "$@"
}

# query_file PATH...: prints those of the files that exist. A file in /etc/pve can fail at any time, as while
# pve-cluster restarts, and must not pass for an empty one.
query_file() {
    for queried_file in "$@"; do
        if [ -e "$queried_file" ]; then run_query cat "$queried_file" || return; fi
    done
}

# query_tree PATH [TEST...]: prints the files at or below the path that pass these tests of find, if the path exists.
query_tree() {
    if [ -e "$1" ]; then run_query find "$@" -type f; fi
}

# observe_query needed|optional COMMAND...: the shell replaces its subshell by the program, so this starts no other.
observe_query() {
    { query_message=$(shift && "$@" 2>&1 >&6 6>&-) && return 0; } 6>&1
    record_query "$?" "$query_message" "$@"
}

# hide_messages COMMAND...: put it after run_query or try_query if the program gets a secret, or reads a secret file.
hide_messages() {
    "$@" 2>/dev/null && return 0
    set -- "$?"
    echo 'Its message is hidden, because it may quote a secret. Run the command manually to see it.' >&2
    return "$1"
}

# record_query STATUS MESSAGE needed|optional COMMAND...: records the query unless it has answered no. Returns STATUS.
# A script that records none gets the message of a needed query at once.
record_query() {
    query_status=$1 query_text=$2 query_kind=$3
    shift 3
    while :; do
        case $1 in
            env | *=* | timeout | -k | [0-9]* | hide_messages | limit_disk_query) shift ;;
            *) break ;;
        esac
    done
    if is_negative_answer "$query_status" "$query_text" "$@"; then return "$query_status"; fi
    if [ "$query_status" = 124 ]; then query_text=${query_text:-No answer within the time limit.}; fi
    if [ "$query_kind" = optional ] && ! command -v "$1" >/dev/null; then
        : # the caller does without the program
    elif [ -z "${query_log:-}" ]; then
        if [ "$query_kind" = needed ]; then printf '%s\n' "$query_text" >&2; fi
    else
        # An empty file can be created even if /run is full.
        (
            umask 077
            printf '\001%s\n\002%s\n%s\n' "$*" "$query_status" "$query_text" >>"$query_log.$query_kind"
        ) 2>/dev/null
    fi
    return "$query_status"
}

# is_negative_answer STATUS MESSAGE COMMAND...: returns whether a program that has not succeeded has answered no. A
# missing program has done so only if the objects that it is asked about cannot exist without it.
is_negative_answer() {
    if ! command -v "$3" >/dev/null; then
        case $3 in
            lvs | vgs | pvs | zfs | zpool | zdb | ceph | qm | pct) return 0 ;;
            dpkg* | rpm | udevadm | pveversion | pvesubscription) return 0 ;;
            *) return 1 ;;
        esac
    fi
    case $3:$1:$2 in
        # The reader of its output has found what it needs, and has ended.
        "$3":141:* | "$3":?:*Broken?pipe*) ;;
        # These print no message for a negative answer. The status of the last two says whether there is quorum.
        findmnt:1: | getent:2: | grep:1: | perl:1: | rpm:?: | rpm:??: | zdb:1: | corosync-quorumtool:?: | pvecm:?:) ;;
        # rpm prints these on either output, by version; "-f" also answers for a missing file (rpmQueryVerify).
        rpm:*:package*is?not?installed | rpm:1:file*not?owned?by* | rpm:1:*file?/*:?No?such?file?or?directory) ;;
        systemctl:?:) [ "${4#is-}" != "$4" ] ;;
        systemctl:1:Failed?to?get?unit?file?state*No?such?file?or?directory) ;;
        systemctl:1:*not?a?native?service*) ;; # "is-enabled" for a disabled SysV script
        # ceph exits with the error number: ENOENT, and EAGAIN or EBUSY for "ok-to-stop".
        ceph:2:*ENOENT*) ;;
        ceph:11:* | ceph:16:*) case "$*" in *' ok-to-stop '*) ;; *) return 1 ;; esac ;;
        dpkg-query:1:*) ;; # any other error has status 2
        ip:*does?not?exist* | ip:*Cannot?find?device*) ;;
        lsblk:32:* | lsblk:1:*not?a?block?device) ;;
        ??s:5:*not?found* | ??s:5:*Failed?to?find* | lvs:5:*Invalid?path*) ;; # lvs, vgs and pvs
        # LVM also cannot use a disk whose volume group it skips; see list_disk_users.
        pvs:5:*Cannot?use* | pvs:5:*No?physical?volume?label*) ;;
        openssl:1:*unexpected?eof?while?reading*) ;; # a server has answered, and has closed the connection
        ping:1:* | ping:2:*unreachable* | ping:2:*not?known* | ping:2:*name?resolution*) ;;
        ping:2:*No?route?to?host | ping:2:*No?address?associated*) ;;
        ssh-keyscan:1:getaddrinfo*) ;; # like ping, for a name that does not resolve (tcpconnect in ssh-keyscan.c)
        ssh-keyscan:1: | ssh-keyscan:1:connect* | ssh-keyscan:1:write* | ssh-keyscan:1:read*) ;; # there is no server
        zdb:2: | zdb:2:failed?to?unpack?label*) ;; # the disk has no label (dump_label in zdb.c)
        zfs:1:*does?not?exist* | zpool:1:*no?such?pool* | zpool:1:*no?pools?available*) ;;
        # Without the kernel module, there is no pool (libzfs_error_init).
        z*:1:*ZFS?module* | z*:1:*/dev/zfs?and?/proc/self/mounts*) ;;
        *) return 1 ;;
    esac
}

# has_unanswered_query: returns whether a query has failed whose answer is needed.
has_unanswered_query() {
    [ -n "${query_log:-}" ] && [ -e "$query_log.needed" ]
}

# has_failed_query: returns whether any query has failed.
has_failed_query() {
    [ -n "${query_log:-}" ] && { [ -e "$query_log.needed" ] || [ -e "$query_log.optional" ]; }
}

# accept_failed_queries: lets the script go on, because the caller deals with the failures. Their messages are kept.
accept_failed_queries() {
    if ! has_unanswered_query; then return 0; fi
    (umask 077 && cat "$query_log.needed" >>"$query_log.optional") 2>/dev/null
    rm -f "$query_log.needed"
}

# take_failed_queries: prints each failed query once, with its message, and forgets them. Filter the output for secrets.
take_failed_queries() {
    if ! has_failed_query; then return 0; fi
    # An entry is the command after \001, the status after \002, and the message, of which the last lines are shown.
    cat "$query_log.needed" "$query_log.optional" 2>/dev/null | awk '
        function shorten(text, size) { return length(text) > size ? substr(text, 1, size) " ..." : text }
        function print_entry(    entry, i) {
            entry = command " (exit status " status ")"
            for (i = (count > 8 ? count - 7 : 1); i <= count; i++) entry = entry "\n  " lines[i]
            if (command != "" && !seen[entry]++ && ++shown <= 5) print entry
        }
        /^\001/ { print_entry(); command = shorten(substr($0, 2), 120); status = ""; count = 0; next }
        /^\002/ { status = substr($0, 2); next }
        status != "" && NF { lines[++count] = shorten($0, 400) }
        END { print_entry() }'
    forget_failed_queries
}

forget_failed_queries() {
    if has_failed_query; then rm -f "$query_log.needed" "$query_log.optional"; fi
}

