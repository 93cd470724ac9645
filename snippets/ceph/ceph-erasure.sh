# ---------------------------------------------------------------------------
# The data pools of erasure-coded Ceph pools. They get the names and the profile of "pveceph pool create
# --erasure-coding" (createpool in PVE::API2::Ceph::Pool). That command cannot finish an interrupted creation without
# resetting the settings of both pools, so its steps are run here, and each can be repeated.
# The settings and the commands of $ceph_pool are handled by the chapter ceph-pools. Ceph's answers have these records:
#   $erasure_coding  "profile NAME K M CLASS FAILURE-DOMAIN" and "pool K M PLUGIN overwrites|- NAME"
#   $crush_rules     "ID NAME standard|erasure|custom CLASS STEP..."
# CHAPTER ceph-erasure {{ digest }}
{!# To "handle" a change is to make it in apply, and to report it otherwise. add_pool_command collects commands, which
    change_ceph_pool then runs. #!}

# want_erasure_coded_pool NAME-data K M CLASS|- KEY=VALUE...: ensures that the pool exists with K data and M coding
# chunks on different hosts. For the other settings, see want_ceph_pool_settings.
want_erasure_coded_pool() {
    if [ "$phase" = need ]; then return 0; fi
    ceph_pool=$1 pool_application=rbd thing={{ m("ceph.pool", pool=v("$1")) }}
    erasure_k=$2 erasure_m=$3 erasure_class=$4 erasure_profile=pve_ec_${1%-data}
    shift 4
    read_described_pool "$@"
    if ! in_its_cluster "$thing"; then
        conditionally plan_erasure_coded_pool "$@"
        return 0
    fi
    can_use_ceph || return 0
    if has_ceph_monitor && ! { read_erasure_coding && read_crush_rules; }; then
        failed {{ fault("ceph.silent") }} help {{ m("ceph.silent_do") }}
        return 0
    fi
    if ! has_ceph_pool; then
        conditionally plan_erasure_coded_pool "$@"
        want_new_erasure_coded_pool || return 0
    fi
    check_erasure_coding || return 0
    # RBD cannot write to the pool without this, and an interrupted creation may have left it out.
    if ! allows_overwrites && want_overwrites; then report_outcome allows_overwrites; fi
    want_existing_pool
}

# plan_erasure_coded_pool KEY=VALUE...: plans a creation that may depend on other nodes. It must run in a subshell.
plan_erasure_coded_pool() {
    makes=yes is_erasure_coded=yes
    create_erasure_coded_pool
    want_overwrites
    plan_unknown_pool "$@"
}

# want_new_erasure_coded_pool: handles the missing pool, and succeeds only if it has created it.
want_new_erasure_coded_pool() {
    leftover_removal=$(print_leftover_removal)
    if [ -n "$leftover_removal" ]; then
        report_manual_task {{ fault("ceph.erasure_leftover", pool=v("$ceph_pool")) }} \
            {{ m("ceph.erasure_leftover_do", command=v("$leftover_removal")) }}
        return 1
    elif ! has_enough_hosts "$erasure_class" $((erasure_k + erasure_m)); then
        report_waiting {{ fault("ceph.pool_waits", pool=v("$ceph_pool")) }} "$pool_obstacle"
        return 1
    fi
    is_made_here || return 1
    create_erasure_coded_pool
    [ "$call" = apply ] || return 1
    report_outcome has_ceph_pool
    has_ceph_pool
}

# create_erasure_coded_pool: handles the commands that create the pool. Ceph accepts an equal profile that exists.
create_erasure_coded_pool() {
    pool_commands='' first_pg_num=${first_pg_num:-32}
    erasure_options="k=$erasure_k m=$erasure_m crush-failure-domain=host"
    if [ "$erasure_class" != - ]; then erasure_options="$erasure_options crush-device-class=$erasure_class"; fi
    ceph_osd='ceph -c /etc/pve/ceph.conf osd'
    add_pool_command "$ceph_osd erasure-code-profile set $erasure_profile $erasure_options"
    add_pool_command "$ceph_osd pool create $ceph_pool $first_pg_num $first_pg_num erasure $erasure_profile"
    add_pool_command "$ceph_osd pool set $ceph_pool allow_ec_overwrites true"
    add_pool_command "$ceph_osd pool application enable $ceph_pool rbd"
    # shellcheck disable=SC2086 # one line for each option
    differs {{ fault("ceph.pool_missing", pool=v("$ceph_pool")) }} "$thing" {{ m("ceph.pool_create") }} \
        "$(printf '+%s\n' $erasure_options)" change_ceph_pool
}

# print_leftover_removal: prints the command that removes a differing profile or CRUSH rule of an earlier pool. Ceph
# would refuse the profile, and silently use a rule that has the pool's name (OSDMonitor::prepare_pool_crush_rule).
print_leftover_removal() {
    printf '%s\n' "${erasure_coding:-}" "${crush_rules:-}" | awk -v profile="$erasure_profile" -v pool="$ceph_pool" \
        -v wanted="$erasure_k $erasure_m $erasure_class host" -v class="$erasure_class" '
        { name = $2; is_profile = $1 == "profile"; settings = $3 " " $4 " " $5 " " $6 }
        is_profile && name == profile && settings != wanted { print "ceph osd erasure-code-profile rm " profile; exit }
        { is_rule = $1 ~ /^[0-9]+$/; type = $3; rule_class = $4 }
        is_rule && name == pool && (type != "erasure" || rule_class != class) { print "ceph osd crush rule rm " pool }'
}

# check_erasure_coding: returns whether the existing pool has the described chunks and class, and otherwise reports it.
# The class is that of the pool's CRUSH rule, because the profile's class applies only to the creation.
check_erasure_coding() {
    if ! read_erasure_coding || ! read_pool_rule "$ceph_pool"; then
        failed {{ fault("ceph.silent") }} help {{ m("ceph.silent_do") }}
        return 1
    fi
    erasure_found=$(get_erasure_coding | awk '{ print "k=" $1, "m=" $2 }')
    if [ "$erasure_found" != "k=$erasure_k m=$erasure_m" ]; then
        report_manual_task {{ fault("ceph.erasure_differs", pool=v("$ceph_pool"), k=v("$erasure_k"), m=v("$erasure_m")) }} \
            {{ m("ceph.erasure_differs_do", found=v("${erasure_found:-replicated}")) }}
        return 1
    elif [ "$erasure_class" != - ] && [ "$erasure_class" != "$rule_class" ]; then
        report_manual_task {{ fault("ceph.erasure_class", pool=v("$ceph_pool"), class=v("$erasure_class")) }} \
            {{ m("ceph.erasure_class_do", pool=v("$ceph_pool"), rule=v("$rule_name")) }}
        return 1
    fi
}

# read_erasure_coding: sets $erasure_coding to the records of list_erasure_coding; fails if Ceph does not answer.
read_erasure_coding() {
    has_answer erasure_coding || { erasure_coding=$(list_erasure_coding) && remember_answer erasure_coding; }
}

# get_erasure_coding: prints "K M PLUGIN overwrites|-" for $ceph_pool, if $erasure_coding has it.
get_erasure_coding() {
    printf '%s\n' "$erasure_coding" | awk -v pool="$ceph_pool" '$1 == "pool" && NF == 6 && $6 == pool { print $2, $3, $4, $5 }'
}

# allows_overwrites: returns whether parts of the objects in $ceph_pool can be overwritten.
allows_overwrites() {
    read_erasure_coding && is_word overwrites "$(get_erasure_coding)"
}

# want_overwrites: handles a pool that does not allow overwrites, and succeeds only if it has run the command.
want_overwrites() {
    thing_lacks=''
    change_thing timeout 300 ceph -c /etc/pve/ceph.conf osd pool set "$ceph_pool" allow_ec_overwrites true
}
