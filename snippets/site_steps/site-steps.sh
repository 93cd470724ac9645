# ---------------------------------------------------------------------------
# Functions for the steps that a description adds with [[step]].
# CHAPTER site-steps {{ digest }}

# name_site_script PATH: makes a plan name the script that this step consists of, if the step has changes.
name_site_script() {
    if [ "$phase" = want ] && is_making_plan; then note "script: "{{ m("site.script", path=v("$1")) }}; fi
}

# want_state WHAT TEST COMMAND...: runs the command in apply, unless the read-only function TEST succeeds. Afterwards
# TEST must succeed, so that the next run has nothing to do.
want_state() {
    if [ "$#" -lt 3 ] || ! command -v "$2" >/dev/null; then stop {{ m("site.no_test", what=v("${1:-}")) }} {{ m("site.no_test_do") }}; fi
    # The command may install a unit, which [[service]] must not refuse as missing.
    if [ "${early_site_step:-}" = "$step" ] && ! works "$2"; then provide command "$1"; fi
    if is_testing_changes && ! works "$2"; then provide site-change "$1"; fi
    if [ "$phase" != want ]; then return 0; fi
    state_what=$1 state_test=$2
    shift 2
    if works "$state_test"; then
        same "$state_what"
        return 0
    fi
    differs {{ fault("site.state", what=v("$state_what")) }} \
        "$state_what" {{ m("site.state_how", command=v("$*")) }} '' run "$step" "$@"
    if [ "$call" = apply ] && ! works "$state_test"; then
        stop {{ m("site.no_effect", what=v("$state_what"), test=v("$state_test")) }} {{ m("site.no_effect_do") }}
    fi
}
