# ---------------------------------------------------------------------------
# Permissions of users, groups and API tokens.
# "make_so TEST COMMAND..." runs the command unless TEST succeeds, and reports the result under the name $thing.
# $described collects the names of the step's objects. $rights_key is the holder as user.cfg spells it.
# CHAPTER permissions {{ digest }}
{!# A token exists only after the "secret" command, so its permissions wait until then. cluster_values prints lines such
    as "acl:/vms @ops:PVEAdmin 1", in which 1 means that the role propagates. #!}

# want_rights PATH groups|users|tokens WHO ROLE...: ensures that WHO has exactly these roles on the path. ROLE=1
# propagates to subpaths, and ROLE=0 does not. A plain ROLE keeps its current setting, and propagates if it is new.
want_rights() {
    rights_path=$1 rights_of=$2 rights_who=$3 rights_key=$3
    if [ "$2" = groups ]; then rights_key=@$3; fi
    shift 3
    rights_subject=${rights_of%s}/$rights_who # such as user/anna@pve
    # Giving back a role that an apply has removed needs --take-back.
    for stated_role in "$@"; do
        gives_access_to "$rights_subject" || break
        track_cluster_return "acl/$rights_path:$rights_key:${stated_role%=*}"
    done
    if [ "$phase" = need ] || ! in_its_cluster "$rights_subject"; then return 0; fi
    if [ "$rights_of" = tokens ] && ! value_of "token/$rights_who" type; then
        if [ "$call" != verify ]; then
            point ok {{ m("rights.thing", who=v("$rights_who"), path=v("$rights_path")) }} \
                {{ m("rights.wait", token=v("$rights_who")) }}
        fi
        if is_word "token/$rights_who" "$described"; then plan_after_secret want_assigned_roles "$@"; fi
    else
        want_assigned_roles "$@"
    fi
}

# want_assigned_roles ROLE...: does the work of want_rights, for $rights_who on $rights_path.
want_assigned_roles() {
    for rights_role in "$@"; do
        described="$described""acl/$rights_path:$rights_key:${rights_role%=*} "
        thing={{ m("rights.role", who=v("$rights_who"), role=v("${rights_role%=1}"), path=v("$rights_path")) }}
        case $rights_role in *=0) rights_propagate=0 ;; *) rights_propagate=1 ;; esac
        make_so has_assigned_role pveum aclmod "$rights_path" "--$rights_of" "$rights_who" \
            --roles "${rights_role%=*}" --propagate "$rights_propagate"
    done
    # In an exclusive table, only a plan removes a permission.
    if is_word acl "${exclusive_kinds:-}"; then return 0; fi
    # The test of the last described role has just read them.
    if [ "$#" = 0 ]; then read_assigned_roles; fi
    for rights_role in $assigned_roles; do
        rights_role=${rights_role%=*}
        case " $* " in *" $rights_role "* | *" $rights_role="*) continue ;; esac
        note_revocation ''
        thing={{ m("rights.no_role", who=v("$rights_who"), role=v("$rights_role"), path=v("$rights_path")) }}
        make_so {{ fault("rights.extra", who=v("$rights_who"), role=v("$rights_role"), path=v("$rights_path")) }} \
            'is_false has_assigned_role' pveum acldel "$rights_path" "--$rights_of" "$rights_who" --roles "$rights_role"
    done
}

# has_assigned_role: returns whether $rights_role is assigned, and only with the described propagation. It sets
# $assigned_roles.
has_assigned_role() {
    read_assigned_roles
    case $rights_role in
        *=0) is_word "$rights_role" "$assigned_roles" && ! is_word "${rights_role%=*}=1" "$assigned_roles" ;;
        *=1) is_word "$rights_role" "$assigned_roles" && ! is_word "${rights_role%=*}=0" "$assigned_roles" ;;
        *) case $assigned_roles in *" $rights_role="*) ;; *) return 1 ;; esac ;;
    esac
}

# read_assigned_roles: sets $assigned_roles to " ROLE=PROPAGATES" for each role that $rights_key has on $rights_path.
read_assigned_roles() {
    assigned_roles=''
    while read -r _ assignment propagates; do
        case $assignment in "$rights_key":*) assigned_roles="$assigned_roles ${assignment##*:}=$propagates" ;; esac
    done <<END
$(cluster_values "acl:$rights_path")
END
}
