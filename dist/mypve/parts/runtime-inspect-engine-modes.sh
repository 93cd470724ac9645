# --- The mode of a run. $call is the command. A run calls each step twice: with $phase "need" to test its requirements,
# which changes nothing, and then with $phase "want" for its described state.
#
#   Command line       $call     In the phase "want", a difference is     Also set
#   check              check     reported as a pending change
#   plan FILE          check     reported, and recorded for the plan      $is_planning, $plan_to
#   apply              apply     corrected
#   apply --plan FILE  apply     corrected, if the plan has that change   $plan_from
#   verify             verify    reported as a failure
#   rollback           rollback  undone; the records replace the steps
#
# With --plan, the last requirement is a silent check in a subshell, which finds the changes that the plan must have.
# There, both $is_planning and $plan_from are set. "apply --ask" runs "plan" and then "apply --plan". "secret" runs as
# apply, and the watch as verify. For "steps", $phase is "list".

# is_testing_changes: returns whether the run is testing the requirements of changes, which verify does not make.
is_testing_changes() {
    [ "$phase" = need ] && [ "$call" != verify ]
}

# is_checking: returns whether check or plan is past the requirements, and reports pending changes.
is_checking() {
    [ "$phase" = want ] && [ "$call" = check ]
}

# is_applying: returns whether apply is past the requirements, and makes changes.
is_applying() {
    [ "${phase:-}" = want ] && [ "${call:-}" = apply ]
}

# is_verifying: returns whether verify is past the requirements, and reports differences as failures.
is_verifying() {
    [ "$phase" = want ] && [ "$call" = verify ]
}

# is_changing: returns whether apply or rollback is past the requirements, and makes changes.
is_changing() {
    [ "$phase" = want ] && { [ "$call" = apply ] || [ "$call" = rollback ]; }
}

# is_making_plan: returns whether changes are being recorded, for a plan or for the comparison with one.
is_making_plan() {
    [ -n "${is_planning:-}" ]
}

# is_following_plan: returns whether --plan restricts the run to the changes of a reviewed plan.
is_following_plan() {
    [ -n "${plan_from:-}" ]
}

# uses_plan: returns whether the run makes or follows a plan, so that its changes get a review.
uses_plan() {
    is_making_plan || is_following_plan
}

# is_only_reading: returns whether this is check, verify, or the test of the requirements, which all change nothing.
is_only_reading() {
    [ "${phase:-}" = need ] || [ "${call:-}" = check ] || [ "${call:-}" = verify ]
}

