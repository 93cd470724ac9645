# ---------------------------------------------------------------------------
# What people and tokens may do.
# CHAPTER people {{ digest }}

# want_rights PATH groups|users|tokens WHO ROLE...: these roles there, and no others. ROLE=1 applies to what is below
# the path, too, ROLE=0 does not; a ROLE alone stays as it is, and a new one applies.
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
        make_so has_right pveum aclmod "$rights_path" "--$rights_of" "$rights_who" \
            --roles "${rights_role%=*}" --propagate "$rights_below"
    done
    for rights_role in $(roles_there); do
        case " $* " in *" $rights_role "* | *" $rights_role="*) continue ;; esac
        thing={{ m("rights.no_role", who=v("$rights_who"), role=v("$rights_role"), path=v("$rights_path")) }}
        make_so {{ fault("rights.extra", who=v("$rights_who"), role=v("$rights_role"), path=v("$rights_path")) }} \
            'is_false has_right' pveum acldel "$rights_path" "--$rights_of" "$rights_who" --roles "$rights_role"
    done
}

# has_right: tells whether $rights_role is there, as it is to be.
has_right() {
    value_of "acl:$rights_path" "$rights_key:${rights_role%=*}" || return 1
    case $rights_role in *=*) [ "$value" = "${rights_role#*=}" ] ;; esac
}

# roles_there: prints all that $rights_key has on $rights_path.
roles_there() {
    cluster_values "acl:$rights_path" |
        awk -v who="$rights_key:" 'index($2, who) == 1 { print substr($2, length(who) + 1) }'
}
