# ---------------------------------------------------------------------------
# Permissions on a single guest, which Proxmox VE drops with the guest (remove_vm_access in PVE::AccessControl).
# They stay if the guest migrates to another cluster (phase3_cleanup in PVE::QemuMigrate), or its file is deleted.
# Such a permission is a reference to its guest; see guests/references.sh. HOLDER is a user, a token or @GROUP.
# CHAPTER guest-permissions {{ digest }}
{!# Guest numbers are reused, so the cluster records which guest had the permission. select_references chooses that
    record, and print_applied_value prints its roles. judge_references gets the guest's number if the permission
    exists now, and fails if it must not be granted. want_rights grants and revokes the roles. cluster_values prints
    lines such as "acl:/vms/100 anna@pve:PVEVMUser 1". #!}

# want_guest_rights /vms/NUMBER groups|users|tokens WHO ROLE...: ensures that WHO has exactly these roles on the guest,
# but never on a later guest with this number. A role may end in =0 or =1; see want_rights.
want_guest_rights() {
    acl_path=$1 acl_holder_kind=$2 acl_who=$3 acl_guest=${1##*/} acl_holder=$3
    if [ "$acl_holder_kind" = groups ]; then acl_holder=@$acl_who; fi
    if ! select_references permission "acl/$acl_path:$acl_holder" "$acl_guest"; then
        want_rights "$@" # this run cannot judge the guest
        return 0
    fi

    guest_roles=$(shift 3 && printf '%s\n' "$*" | sed 's/=[01]//g; s/ /,/g') permitted_guest=''
    # While the roles of the last apply are in place, the description may change them.
    if has_guest_roles "$acl_path" "$acl_holder" "$guest_roles" ||
        has_guest_roles "$acl_path" "$acl_holder" "$(print_applied_value)"; then
        permitted_guest=$acl_guest
    fi

    guest_revocation="pveum acldel $acl_path --$acl_holder_kind '$acl_who' --roles $guest_roles"
    if ! judge_references "$permitted_guest" {{ m("rights.line", path=v("$acl_path"), who=v("$acl_who")) }} "$guest_revocation"; then
        # The guest is gone or may be another one, so nothing is granted. A later guest's roles are left alone.
        if ! has_reference_verdict replaced; then want_no_further_roles; fi
        return 0
    fi
    want_rights "$@"
    if keeps_guest_record && has_guest_roles "$acl_path" "$acl_holder" "$guest_roles"; then
        record_references "$acl_guest" "$guest_roles"
    fi
}

# want_no_further_roles: ensures that $acl_holder has no roles but $guest_roles on $acl_path, and grants none.
want_no_further_roles() {
    for guest_role in $(printf '%s\n' "$guest_roles" | tr , ' '); do
        if has_guest_roles "$acl_path" "$acl_holder" "$guest_role"; then set -- "$@" "$guest_role"; fi
    done
    want_rights "$acl_path" "$acl_holder_kind" "$acl_who" "$@"
}

# has_guest_roles PATH HOLDER ROLE,...: returns whether HOLDER has all of these roles on the path, and at least one.
has_guest_roles() {
    cluster_values "acl:$1" | holder=$2 awk -v list="$3" '
        { holder_and_role = $2; is_assigned[holder_and_role] = 1 }
        END {
            for (i = split(list, roles, ","); i > 0; i--) if (!((ENVIRON["holder"] ":" roles[i]) in is_assigned)) exit 1
            exit list == ""
        }'
}
