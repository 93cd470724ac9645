# --- The filter that keeps secrets on the node. All output passes it, and a line of a node's file is shown only if it
# is known to be harmless
#
# SIGNS are the first characters ("-", "+", " ") of those lines of a diff that come from a description, and so hold no
# secret. An "edited" file also has lines of others. $state_dir/written/PATH is the content that we wrote last, and
# $state_dir/paths has a line "STEP SERVICE SHA-256 PATH" for each content.
{!# $described_lines has the described network configuration, and $described_details names the kinds of plan lines
    that come from the description. $watching is "yes" in a scheduled check. sum_of prints the SHA-256 of a file. #!}

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_secrets={{ awk("secrets/text", "secrets/keywords", "secrets/lines", "secrets/places", "secrets/filter") }}

# hide_secrets text|plan|quote|diff|plan-diff [PATH [OWN-SIGNS [FILES]]] <TEXT: hides secrets, and replaces control
# characters by "?". The arguments are explained in filter.awk above.
hide_secrets() {
    tr '\000-\010\013-\037\177' '?' | path=${2:-} described=${described_lines:-} files=${4:-} \
        more={{ m("files.more_lines") }} awk -v Form="$1" -v OwnSigns="${3:-}" "$awk_secrets"
}

# hide_in_plan_diff PATH SIGNS <DIFF: filters a diff for a plan. The lines with these signs come from a description, and
# are neither hidden nor cut. Nor are the lines that an earlier description has given the file.
hide_in_plan_diff() {
    hide_secrets plan-diff "$1" "$2" "$(print_described_copy "$1")"
}

# print_described_copy PATH: prints the name of the store's copy of the file, if all of that copy comes from a
# description. Other copies can also have lines of the node.
print_described_copy() {
    if [ ! -f "$state_dir/written$1" ]; then return 0; fi
    copy_record=" $(sum_of "$state_dir/written$1")$(print_path_pattern "$1")"
    if is_generated_path "$1"; then copy_step='[a-z]*'; else copy_step='\(apt-\)\{0,1\}files'; fi
    if grep -q -s -e "^$copy_step [^ ]*$copy_record" "$state_dir/paths"; then
        printf '%s\n' "$state_dir/written$1"
    fi
}

# may_need_filter TEXT: returns whether "hide_secrets text" could change TEXT. It starts no process, so that most lines
# of output need none.
may_need_filter() {
    case $1 in *[[:cntrl:]]*) is_short_plain_text "$1" || return 0 ;; esac
    case $1 in
        *://* | *_dists_* | *-u[[:blank:]]*:* | *--user*:* | *Bearer*) return 0 ;; # credentials
        *A[Qg][ABCD]???????????????????????????*) return 0 ;; # a Ceph key
        *=* | *-[-A-Za-z0-9_]*[[:blank:]]*) ;; # an assignment, or an option with a value
        *:[[:blank:]]*) set -- "${1%:[[:blank:]]*}" ;; # NAME: VALUE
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
    is_generated_path "$1" && [ -f "$1" ] && ! is_private_file "$1" &&
        grep -q -s -F -e " $(sum_of "$1") $1" "$state_dir/paths"
}

# is_generated_path PATH: returns whether this is one of the files of [kernel] and [sysctl].
is_generated_path() {
    case $1 in
        /etc/default/grub.d/zz-pvegen.cfg | /etc/modprobe.d/zz-pvegen.conf) ;;
        /etc/modules-load.d/pvegen.conf | /etc/sysctl.d/zz-pvegen.conf) ;;
        *) return 1 ;;
    esac
}

# is_merged_file PATH [MODE [edited]]: returns whether new lines of this file may be derived from the node's own, as
# when a hook moves to the bridge.
is_merged_file() {
    case $1:${2:-}:${3:-} in
        /etc/hosts:*:edited | /etc/network/interfaces:*:edited) ;;
        /etc/net/ifaces/*::*) ;; # without a mode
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
    hide_secrets plan '' "${described_details:-}"
}
