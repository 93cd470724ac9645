# ---------------------------------------------------------------------------
# Storages, people, options, jobs: what PVE keeps in files of the whole cluster, compared as values.
# CHAPTER tables {{ digest }}

# want_thing THING CREATE CHANGE [FIXED... --] WORD...: it is there, and each word holds. A WORD is
#   KEY=VALUE   it has this value; of a list, in any order;
#   KEY+=PARTS  of a list, or of several options in one, it has these; its others are as they are;
#   KEY?=VALUE  only what is made anew gets it: what is there may have any value.
#   whole       a change gets all keys that are there, too: PVE would drop them, or refuse it;
#   KEY         but for this one, which is in the command.
# CREATE and CHANGE are commands of PVE's, and get what differs as options; what is always there has one for both.
# FIXED are words of what PVE never changes: one that does not hold is another thing's, and people's affair ($other_do).
want_thing() {
    thing=$1 thing_create=$2 thing_change=$3 thing_before='' thing_do=${other_do:-} other_do=''
    shift 3
    if [ "$phase" = need ]; then
        if [ -z "$makes" ] || ! is_word -- "$*" || thing_is "$@" || [ -z "$other_is" ]; then return 0; fi
        thing_delete=${thing_change%% --*}
        if [ -z "$thing_do" ]; then thing_do={{ m("thing.other_do", command=v("pvesh delete ${thing_delete#pvesh set }")) }}; fi
        need_failed {{ fault("thing.other", thing=v("$thing"), found=v("$other_is")) }} "$thing_do"
        return 0
    fi
    in_its_cluster "$thing" || return 0
    described="$described$thing "
    # After a change it is looked at again. Another administrator may have made it at the same moment, otherwise.
    until thing_is "$@"; do
        if [ -n "$other_is" ]; then
            # The script that makes it has said so with the requirements.
            if [ -z "$makes" ] && is_made_here; then
                failed {{ fault("thing.other", thing=v("$thing"), found=v("$other_is")) }}
            fi
            return 0
        elif [ "$thing_differs" = "$thing_before" ]; then
            tell_outcome false
            return 0
        fi
        thing_before=$thing_differs
        make_thing || return 0
    done
    if [ -n "$thing_before" ]; then tell_outcome true; else same "$thing"; fi
}

# make_thing: runs PVE's command with the options that thing_is has found, and $thing_more; false in a run that looks.
make_thing() {
    # shellcheck disable=SC2086 # words without blanks
    case $thing_differs in new*) set -- $thing_create ;; *) set -- $thing_change ;; esac
    while IFS= read -r thing_line; do
        case $thing_line in --*) set -- "$@" "${thing_line%% *}" "${thing_line#* }" ;; esac
    done <<END
$thing_differs
END
    # shellcheck disable=SC2086 # words
    change_thing "$@" ${thing_more:-}
}

# value_of THING KEY: sets $value to it; false where the files do not say it.
value_of() {
    value=$(cluster_values "$1" "$2")
    [ -n "$value" ]
}

# want_cluster_options WORD...: sets options, which are always there; see want_thing.
want_cluster_options() {
    want_thing options 'pvesh set /cluster/options' 'pvesh set /cluster/options' "$@"
    described=$described$(printf ' options/%s ' "$@" | sed 's/[+?]*=[^ ]* / /g')
    tell_others options
}

# want_job ID WORD...: makes a backup job; see want_thing. PVE takes a change of some keys only together with these.
want_job() {
    thing_always='schedule storage' thing=$1
    shift
    want_thing "job/$thing" "pvesh create /cluster/backup --id $thing" "pvesh set /cluster/backup/$thing" "$@"
    thing_always=''
}

# tell_others KIND...: has verify name what of these kinds is not described. It stays; twenty are named at most.
tell_others() {
    if [ "$phase $call" != 'want verify' ] || ! in_its_cluster ''; then return 0; fi
    # There may be more described than fits into a word of a command.
    others=$({ printf '%s\n' "$described"; for others_kind in "$@"; do cluster_values "$others_kind"; done; } | awk '
        NR == 1 { for (i = 1; i <= NF; i++) described[$i]; next }
        # Of rights, who has what where, unless he is named himself; of the options, each.
        $1 ~ /^acl:/ {
            who = $2
            sub(/:[^:]*$/, "", who)
            kind = who ~ /^@/ ? "group/" substr(who, 2) : who ~ /!/ ? "token/" who : "user/" who
            $1 = "acl/" substr($1, 5) ":" $2
            $2 = kind in strays ? "" : "type"
        }
        $1 ~ /^token/ {
            owner = $1
            sub(/^token/, "user", owner)
            sub(/!.*/, "", owner)
            if (owner in strays) { strays[$1]; next }
        }
        $1 == "options" { $1 = "options/" $2; $2 = "type" }
        $2 != "type" || $1 in described || $1 in strays { next }
        { strays[$1] }
        ++count <= 20 { names = names " " $1 }
        END { print substr(names, 2) (count > 20 ? " (+" count - 20 ")" : "") }')
    if [ -n "$others" ]; then note "also: "{{ m("thing.others", others=v("$others")) }}; fi
}
