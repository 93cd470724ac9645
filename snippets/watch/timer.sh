# ---------------------------------------------------------------------------
# The systemd timer of a step. It runs a command of the last applied script, and removes itself if that script no longer
# has the step. The step, its chapter, its units pvegen-NAME.* and its folder in the store have the same NAME.
# CHAPTER timer {{ digest }}
{!# In the store, NAME/look is the script that the timer runs, NAME/end removes the timer, and newest.sh is the last
    applied script. #!}

# need_script_file NAME: requires that the first apply can copy this script for the timer. need_newest tests later ones.
need_script_file() {
    if [ "$call" = apply ] && [ ! -e "$state_dir/$1/look" ]; then
        need {{ check("watch.file") }} {{ m("watch.file_do") }} test -f "$script_file"
    fi
}

# has_timer_scripts NAME: returns whether write_timer_scripts has finished, and the timer has a script to run.
has_timer_scripts() {
    [ -s "$state_dir/$1/end" ] && [ -e "$state_dir/newest.sh" ]
}

{!# on_change names the unit that the following files belong to, and "settle" runs its command if one of them has
    changed. will_provide returns whether apply would install the unit. #!}
# want_timer NAME SCHEDULE DESCRIPTION [AFTER]: ensures that the timer runs. Its service waits for the unit AFTER.
want_timer() {
    timer_unit=pvegen-$1.timer
    on_change "$timer_unit"
    # want_content removes the final x.
    want_content "/etc/systemd/system/pvegen-$1.service" "[Unit]
Description=$3${4:+${line_break}After=$4}

[Service]
Type=oneshot
ExecStart=/bin/sh $state_dir/$1/look
x" 644
    want_content "/etc/systemd/system/$timer_unit" "[Unit]
Description=$3

[Timer]
OnCalendar=$2
RandomizedDelaySec=15min
Persistent=true

[Install]
WantedBy=timers.target
x" 644
    settle "$timer_unit" systemctl daemon-reload
    # In check the timer may not be installed yet.
    if [ "$phase" = need ]; then return 0; fi
    if [ -e "/etc/systemd/system/$timer_unit" ] || will_provide unit "$timer_unit"; then
        want_units required run "$timer_unit"
    fi
}
