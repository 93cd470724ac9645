# ---------------------------------------------------------------------------
# Users of LDAP, Active Directory and OpenID realms. A sync can remove them, and a sync or a login sets their groups
# NAME-REALM (update_users and update_groups in PVE::API2::Domains, login in PVE::API2::OpenId). apply reverts neither.
# $realm_user_record lists the users and memberships that were applied. $missing_subjects lists the users and groups
# that a realm has removed or has yet to create. CREATE and CHANGE are commands, and each WORD is an option KEY=VALUE.
# CHAPTER realm-users {{ digest }}
{!# stays_older returns whether a newer script remains in force. #!}

# shellcheck disable=SC2016 # awk text
awk_realm_groups={{ awk("access/realm_groups") }}

# want_realm_user user/NAME CREATE CHANGE WORD...: ensures that the user exists, but keeps the realm's changes.
want_realm_user() {
    if [ "$phase" = need ]; then track_user_returns "$@"; fi
    if [ "$phase" = need ] || ! in_its_cluster "$1"; then return 0; fi
    realm_type=$(print_managing_realm_type "${1##*@}")
    if [ -z "$realm_type" ]; then
        want_user_in_existing_groups "$@"
    elif [ "$realm_type" != openid ] && is_removed_user "$1"; then
        report_removed_user "${1#*/}"
    else
        realm_user=$1 described_groups=''
        # Rebuild the arguments with the groups that the user must have now.
        for user_word in "$@"; do
            shift
            case $user_word in groups=* | groups+=*)
                described_groups=$user_word
                user_word=$(compare_realm_groups word) || stop {{ m("user.unreadable", path=v("$realm_user_record")) }}
                ;;
            esac
            set -- "$@" "$user_word"
        done
        want_user_in_existing_groups "$@"
        if [ "$call" = apply ] && [ -n "$makes" ] && ! stays_older; then record_realm_user; fi
    fi
}

# want_user_in_existing_groups user/NAME CREATE CHANGE WORD...: like want_thing, without the groups that are missing.
want_user_in_existing_groups() {
    for user_option in "$@"; do
        shift
        case $user_option in groups=* | groups+=*)
            listed_groups=${user_option#*=}, existing_groups=''
            while [ -n "$listed_groups" ]; do
                listed_group=${listed_groups%%,*} listed_groups=${listed_groups#*,}
                is_word "group/$listed_group" "${missing_subjects:-}" || existing_groups=$existing_groups,$listed_group
            done
            user_option=${user_option%%=*}=${existing_groups#,}
            ;;
        esac
        set -- "$@" "$user_option"
    done
    want_thing "$@"
}

# print_managing_realm_type REALM: prints the realm's type if it sets groups. One without a job can be synced manually.
print_managing_realm_type() {
    read_sections /etc/pve/domains.cfg | awk -v realm="$1" '
        { id = $1; type = $2; key = $3 }
        id == realm && (type ~ /^(ad|ldap)$/ || key == "groups-claim") { print type; exit }'
}

# is_removed_user user/NAME: returns whether the user has existed while described, and is missing now.
is_removed_user() {
    ! value_of "$1" type && read_realm_user_record | grep -q -x -F -e "$1"
}

# report_removed_user NAME: reports a manual task, and makes in_its_cluster leave out the user's tokens and permissions.
report_removed_user() {
    missing_subjects="${missing_subjects:-} user/$1" actual=''
    removed_user=$(decode_escapes "$1")
    quoted_removed_user=$(as_typed "$removed_user")
    leave_to_people {{ fault("user.removed", name=v("$removed_user")) }} "$removed_user" \
        {{ m("user.removed_task", name=v("$removed_user")) }} {{ m("user.removed_do", name=v("$quoted_removed_user")) }} false
}

# compare_realm_groups word|record: prints the option "groups" that $realm_user must get, or the new record.
compare_realm_groups() {
    { read_realm_user_record && cluster_values "$realm_user" && echo complete; } |
        user=$realm_user awk -v Output="$1" -v Word="$described_groups" "$awk_realm_groups"
}
