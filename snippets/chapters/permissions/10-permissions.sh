# ---------------------------------------------------------------------------
# Permissions of users, groups and API tokens.
# CHAPTER permissions {{ digest }}

# want_rights PATH groups|users|tokens WHO ROLE...: ensures that WHO has exactly these roles on the path. ROLE=1
# propagates to subpaths, and ROLE=0 does not. A plain ROLE keeps its current setting, and propagates if it is new.
want_rights() {
    if [ "$phase" = need ] || ! in_its_cluster "${2%s}/$3"; then return 0; fi
    rights_path=$1 rights_of=$2 rights_who=$3 rights_key=$3
    if [ "$2" = groups ]; then rights_key=@$3; fi
    shift 3
    if [ "$rights_of" = tokens ] && ! value_of "token/$rights_who" type; then
        if [ "$call" != verify ]; then
            point ok {{ m("rights.thing", who=v("$rights_who"), path=v("$rights_path")) }} \
                {{ m("rights.wait", token=v("$rights_who")) }}
        fi
        return 0
    fi
    for rights_role in "$@"; do
        described="$described""acl/$rights_path:$rights_key:${rights_role%=*} "
        thing={{ m("rights.role", who=v("$rights_who"), role=v("${rights_role%=1}"), path=v("$rights_path")) }}
        case $rights_role in *=0) rights_below=0 ;; *) rights_below=1 ;; esac
        make_so has_assigned_role pveum aclmod "$rights_path" "--$rights_of" "$rights_who" \
            --roles "${rights_role%=*}" --propagate "$rights_below"
    done
    # In an exclusive table, only a plan removes a permission.
    if is_word acl "${exclusive_kinds:-}"; then return 0; fi
    for rights_role in $(list_assigned_roles); do
        case " $* " in *" $rights_role "* | *" $rights_role="*) continue ;; esac
        thing={{ m("rights.no_role", who=v("$rights_who"), role=v("$rights_role"), path=v("$rights_path")) }}
        make_so {{ fault("rights.extra", who=v("$rights_who"), role=v("$rights_role"), path=v("$rights_path")) }} \
            'is_false has_assigned_role' pveum acldel "$rights_path" "--$rights_of" "$rights_who" --roles "$rights_role"
    done
}

# has_assigned_role: returns whether $rights_role is assigned, with the described propagation.
has_assigned_role() {
    value_of "acl:$rights_path" "$rights_key:${rights_role%=*}" || return 1
    case $rights_role in *=*) [ "$value" = "${rights_role#*=}" ] ;; esac
}

# list_assigned_roles: prints the roles that $rights_key has on $rights_path.
list_assigned_roles() {
    cluster_values "acl:$rights_path" |
        awk -v who="$rights_key:" 'index($2, who) == 1 { print substr($2, length(who) + 1) }'
}
