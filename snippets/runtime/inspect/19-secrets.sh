# --- The filter that keeps secrets on the node. All output passes it, and a line of a node's file is shown only if it
# is known to be harmless

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_secrets={{ awk("secrets/text", "secrets/keywords", "secrets/lines", "secrets/filter") }}

# hide_secrets text|plan|quote|diff [PATH [OWN-SIGNS]] <TEXT: hides secrets, and replaces control characters by "?". The
# arguments are explained in filter.awk above.
hide_secrets() {
    tr '\000-\010\013-\037\177' '?' | path=${2:-} described=${described_lines:-} \
        awk -v Form="$1" -v OwnSigns="${3:-}" "$awk_secrets"
}

# may_need_filter TEXT: returns whether "hide_secrets text" could change TEXT. It starts no process, so that most lines
# of output need none.
may_need_filter() {
    case $1 in *[[:cntrl:]]*) is_short_plain_text "$1" || return 0 ;; esac
    case $1 in
        *://*@* | *-u[[:blank:]]*:* | *--user*:* | *Bearer*) return 0 ;;
        *=* | *-[-A-Za-z0-9_]*[[:blank:]]*) ;;
        *) return 1 ;;
    esac
    has_secret_name "$1"
}

# has_secret_name TEXT: returns whether TEXT has a word that may name a secret (SecretName in text.awk above).
has_secret_name() {
    case $1 in
        *[Pp][Aa][Ss][Ss]* | *[Pp][Ww][Dd]* | *[Pp][Ss][Kk]* | *[Pp][Ii][Nn]* | *[Kk][Ee][Yy]*) ;;
        *[Ss][Ee][Cc][Rr][Ee][Tt]* | *[Tt][Oo][Kk][Ee][Nn]* | *[Bb][Ee][Aa][Rr][Ee][Rr]*) ;;
        *[Hh][Ee][Aa][Dd][Ee][Rr]* | *[Cc][Oo][Mm][Mm][Uu][Nn][Ii][Tt][Yy]*) ;;
        *) return 1 ;;
    esac
}

# hide_in_change PATH [MODE [edited]] <DIFF: filters the diff from the file to the content that the script wants.
hide_in_change() {
    if is_merged_file "$@"; then
        hide_secrets diff "$1"
    elif is_generated_file "$1"; then
        hide_secrets diff "$1" '-+ '
    elif [ -n "${3:-}" ]; then
        hide_secrets diff "$1" +
    elif is_private_file "$@"; then
        hide_secrets diff "$1"
    else
        hide_secrets diff "$1" '+ '
    fi
}

# is_generated_file PATH: returns whether all of the file comes from a description, whose plan has shown it.
# Other files that the store lists can also have lines of the node.
is_generated_file() {
    case $1 in
        /etc/default/grub.d/zz-pvegen.cfg | /etc/modprobe.d/zz-pvegen.conf) ;;
        /etc/modules-load.d/pvegen.conf | /etc/sysctl.d/zz-pvegen.conf) ;;
        *) return 1 ;;
    esac
    [ -f "$1" ] && ! is_private_file "$1" && grep -q -s -F -e " $(sum_of "$1") $1" "$state_dir/paths"
}

# is_merged_file PATH [MODE [edited]]: returns whether new lines of this file may be derived from the node's own, as
# when a hook moves to the bridge.
is_merged_file() {
    case $1:${2:-}:${3:-} in
        /etc/hosts:*:edited | /etc/network/interfaces:*:edited | /etc/net/ifaces/*::*) ;;
        *) return 1 ;;
    esac
}

# is_private_file PATH [MODE]: returns whether the file is not world-readable, now or with this mode.
is_private_file() {
    case ${2:-} in *[0-3]) return 0 ;; esac
    [ -f "$1" ] && [ -n "$(find -H "$1" -prune ! -perm -004)" ]
}

# has_watched_secrets DIFF: returns whether a scheduled check must add a checksum to the diff. It identifies a finding
# by its diff, and would miss a change of a hidden part.
has_watched_secrets() {
    case ${watching:-}$1 in yes*'(hidden)'*) ;; *) return 1 ;; esac
}

# add_checksum DIFF TEXT: prints the diff, and the salted checksum of the text from which it was made.
add_checksum() {
    printf '%s\n\\ checksum %s\n' "$1" "$(print_salted_checksum "$2")"
}

# clean_plan_text <TEXT: hides secrets, and removes what a copy of the plan could lose or a terminal could interpret:
# trailing spaces and control characters.
clean_plan_text() {
    hide_secrets plan
}
