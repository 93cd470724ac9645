# --- The run

# main WORD...: does what the script is called for.
main() {
    trap - EXIT # all of the script is there
    line_break='
'
    state_dir=/var/lib/pvegen/$cluster
    case $copy in /*) script_file=$copy ;; *) script_file=$PWD/${copy#./} ;; esac
    again=$node.sh # a pipe has no name
    if [ "$copy" = "$0" ]; then again=$(as_typed "$script_file"); fi
    phase='' step='' subtest='' log='' undo='' stage='' touched='' on_change=''
    receipt_to='' tap='' shown=0 top=0 bad=0 changes=0 changes_left=0 others_changes=0
    read_call "$@"
    cd /
    umask 022
    case $call in
        # The comment at the top of the script; a pipe was read by now.
        help) if [ -f "$script_file" ]; then sed -n '3,/^[^#]/s/^# \{0,1\}//p' "$script_file"; else say {{ m("call.head") }}; fi ;;
        steps) phase=list && each_step ;;
        check | apply | verify | rollback) run_call ;;
        confirm) confirm_switch ;;
        network-*) switch_part ;;
        *) "call_$call" ;; # a chapter has it
    esac
}

# run_call: runs all steps twice: first for what they need, with nothing touched; then for what they want.
run_call() {
    trap '' PIPE # whoever reads the output may go away; the work goes on, and into the log and the receipt
    out 'TAP version 14'
    remark {{ m("text.begins", node=v("$node"), cluster=v("$cluster"), call=v("$call")) }}
    need_this_host
    # Older shells keep the text for a command in a file below /run, and pass over the command where that is full.
    read -r _ 2>/dev/null <<END || refuse {{ m("call.no_text") }}
yes
END
    trap 'interrupted 129' HUP
    trap 'interrupted 130' INT
    trap 'interrupted 143' TERM
    need_pve_answers
    receipt_begin
    if [ -n "$password_fd" ]; then read_password; fi
    if [ "$call" = apply ] || [ "$call" = rollback ]; then
        take_lock 0
        end_earlier_switch
    fi
    if [ "$call" = rollback ]; then roll_back; fi
    subtest requirements
    phase=need
    each_step
    step=host # this applies to every run, whichever steps it selects
    need_database_log
    need_newest
    subtest_end
    if [ "$bad" -gt 0 ] && [ "$call" != verify ]; then
        # Whoever sees only the last lines has to learn what to do, too.
        if [ -z "$text$quiet" ]; then out "$(printf '%s' "$tap" | people | grep '^#  ')" lines; fi
        refuse {{ m("need.failed", count=v("$bad")) }}
    fi
    if [ "$call" = apply ]; then begin_changes; fi
    phase=want
    each_step
    subtest_end
    out "1..$top"
    finish
}

# step NAME TITLE: whether this step is to run now.
step() {
    if [ "$phase" = list ]; then
        printf '%-12s %s\n' "$1" "$2"
        return 1
    fi
    # The host is looked at in any case.
    if [ "$phase $1" != 'need host' ] && ! comes_to "$1"; then return 1; fi
    if [ "$phase $call" = 'want apply' ]; then need_pve_answers; fi
    step=$1 touched='' on_change=''
    if [ "$phase" = want ]; then subtest "$1" "$2"; fi
}

# comes_to STEP: whether it is among the steps that are to run now.
comes_to() {
    is_word "$1" "${only:-$from${step_names#*"$from"}}"
}

# begin_call NAME: begins a call that is no run of the steps.
begin_call() {
    need_this_host
    if [ "$call" != confirm ]; then need_pve_answers; fi
    step=$1 call=apply phase=want quiet=yes
    subtest "$1"
}

# need_this_host: refuses all but root, and any node but the one that the script was made for.
need_this_host() {
    if [ "$(id -u)" != 0 ]; then refuse {{ m("need.root") }}; fi
    read -r here </proc/sys/kernel/hostname
    here=${here%%.*}
    if [ "$here" != "$node" ]; then refuse {{ m("need.host_other", node=v("$node"), here=v("$here")) }}; fi
}
