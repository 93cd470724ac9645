# ---------------------------------------------------------------------------
# What belongs to the whole cluster: one node's script makes it, by PVE's own commands, and removes nothing.
# CHAPTER cluster {{ digest }}

# stop_without_quorum: ends the run where nobody can write to /etc/pve. PVE looks at the owner's bit of this link, too.
stop_without_quorum() {
    if [ -z "$(find /etc/pve/local -prune -type l -perm -200 2>/dev/null)" ]; then
        stop {{ m("thing.no_quorum") }} {{ m("thing.no_quorum_do") }}
    fi
}

# made_by NODE: sets $makes where this script makes what the step describes. It is that node's, or any with --only.
made_by() {
    maker=$1 makes=''
    described=' storage/local realm/pam realm/pve user/root@pam notifications.cfg/mail-to-root '
    described=$described'notifications.cfg/default-matcher ' # PVE has these by itself
    if [ "$node" = "$maker" ] || [ "$only" = "$step" ]; then makes=yes; fi
}

# in_its_cluster THING: tells whether what /etc/pve holds here is the cluster's, or will be.
in_its_cluster() {
    # The call "secret" looks at nothing but what it is for.
    if [ -n "${secret:-}" ] && [ "$secret" != "$1" ]; then return 1; fi
    if [ "$node" = "$maker" ] || is_member; then return 0; fi
    if [ "$call" != verify ]; then point ok "$1" {{ m("thing.after_join") }}; fi
    return 1
}

# is_made_here: tells whether this run changes $thing, or as a check tells the change; verify does on each node.
is_made_here() {
    if [ "$call" != verify ] && [ -z "$makes" ]; then
        point ok "$thing" {{ m("thing.of_other", maker=v("$maker"), step=v("$step")) }}
        others_changes=$((others_changes + 1))
        return 1
    fi
    if [ "$call" = apply ]; then stop_without_quorum; fi
}

# change_thing COMMAND...: runs it for $thing; false where this run only looks.
change_thing() {
    is_made_here || return 1
    thing_ran=$(in_letters "$(as_typed "$@")") thing_lacks=$(in_letters "$thing_lacks") thing_had=$thing_lacks
    differs {{ fault("thing.differs", thing=v("$thing"), command=v("$thing_ran"), not_in_id="thing") }} \
        "$thing" {{ m("unit.to_run", command=v("$thing_ran")) }} "$thing_lacks" run_in_cluster "$@"
    [ "$call" = apply ]
}

# make_so [--fault ID TEXT] TEST COMMAND...: runs the command for $thing unless the test succeeds. TEST is a function
# name, or "is_false FUNCTION". TEXT replaces the general failure text of verify.
make_so() {
    if [ "$1" = --fault ]; then
        # shellcheck disable=SC2086 # split into words on purpose
        if [ "$call" = verify ] && ! $4; then failed "$1" "$2" "$3" && return 0; fi
        shift 3
    fi
    so_test=$1 thing_lacks=''
    shift
    # shellcheck disable=SC2086 # words
    if $so_test; then same "$thing"; elif change_thing "$@"; then tell_outcome $so_test; fi
}

# is_false COMMAND...: tells whether it fails.
is_false() {
    ! "$@"
}

# tell_outcome COMMAND...: says what came of a change of $thing: it is made if the command succeeds.
tell_outcome() {
    if "$@"; then
        changed "$thing" {{ m("unit.to_run", command=v("$thing_ran")) }}
        detail diff "$thing_had"
    else
        failed {{ fault("thing.unchanged", thing=v("$thing")) }} said "$run_output" found "$(in_letters "$thing_lacks")" help {{ m("thing.failed_do", command=v("$thing_ran")) }}
    fi
}

# in_letters TEXT: prints it for people, with letters in place of the %XX of in_utf8.
in_letters() {
    printf '%s\n' "$1" | perl -pe '
        sub letters { my ($text, $which) = @_; $text =~ s/%($which)/chr hex $1/ge; $text }
        s{((?:--|^[-+])(?:comment|firstname|lastname|description)[ =])(\047.*?\047|[^\047 ].*?(?= --|$))}
            {$1 . letters($2, "(?!27)[0-9A-F]{2}")}ge;
        $_ = letters($_, "[89A-F][0-9A-F]")'
}

# section_lines FILE SECTION: prints that line of a file of PVE's, such as [RULES], and those below it, evenly spaced.
section_lines() {
    awk -v section="$2" '
        { sub(/#.*/, ""); $1 = $1 }
        /^\[/ { inside = tolower($0) == tolower(section) }
        inside && /./' "$(existing "/etc/pve/$1")"
}

# works COMMAND...: tells whether it succeeds, by its status alone.
works() {
    "$@" >/dev/null 2>&1
}

# nodes_without COMMAND [STATUS]: prints this node and other members where it does not succeed, nor end with that
# status: 255 is one that cannot be asked. Where nothing is changed, a look at this node alone is enough.
nodes_without() {
    sh -c "$1" >/dev/null 2>&1 || printf '%s ' "$node"
    if [ "$call-$makes" != apply-yes ]; then return 0; fi
    look_member
    for other in $other_nodes; do
        if ! is_word "${other%%=*}" "$member_nodes"; then continue; fi
        ssh_to "$other" "$1" >/dev/null 2>&1
        case $? in 0 | "${2:-}") ;; *) printf '%s ' "${other%%=*}" ;; esac
    done
}
