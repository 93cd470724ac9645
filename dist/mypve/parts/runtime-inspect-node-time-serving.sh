# want_time_serving UNIT FILE LINES: ensures that chrony has exactly the directives of the lines "serve DIRECTIVE".
want_time_serving() {
    serving_unit=$1 serving_file=$2 serving_lines=$(printf '%s\n' "$3" | sed -n 's/^serve //p')
    if [ -z "$serving_lines" ]; then
        want_no_time_serving "$serving_unit" "$serving_file"
    elif is_word "$serving_unit" 'chrony chronyd'; then
        warn_of_own_clock "$serving_file"
        may_set_hardware_clock "$serving_file" || serving_lines=$(printf '%s\n' "$serving_lines" | sed '/^rtc/d')
        want_serving_block "$serving_file" "$serving_lines"
    elif [ "$phase" = want ]; then
        note "also: ""[time] servers names this node, but only chrony is configured as a time server. Configure $serving_unit manually, or replace it with chrony."
    fi
}

# warn_of_own_clock FILE: shows the node's clock if $serving_lines are about to make it the time of the cluster. A plan
# has already done that, and the warnings of an apply are repeated at its end, when the reading is old.
warn_of_own_clock() {
    if [ "$phase" != want ] || [ "$call" = verify ] || is_following_plan; then return 0; fi
    local_directive=$(printf '%s\n' "$serving_lines" | grep -e '^local ') || return 0
    if grep -q -x -F -e "$local_directive" "$1"; then return 0; fi
    served_time=$(date -u '+%Y-%m-%d %H:%M:%S UTC')
    note_warning "$node will serve its own clock to the cluster. It shows $served_time. If that is wrong, set it there: timedatectl set-ntp no; timedatectl set-time \"YYYY-MM-DD hh:mm:ss UTC\"; timedatectl set-ntp yes"
}

# want_no_time_serving UNIT FILE: removes the directives of want_time_serving, and restores "rtcsync".
want_no_time_serving() {
    on_change "$1"
    if grep -q -s -x -e "# BEGIN pvegen $cluster: time serving" -e '#pvegen-rtcfile .*' "$2"; then
        want_serving_block "$2" ''
    fi
}

# want_serving_block FILE DIRECTIVES: ensures our block in chrony's FILE. It is at the top, so that a site's own "local"
# line overrides ours (parse_local in chrony's conf.c). chronyd does not start with both "rtcfile" and "rtcsync"
# (RTC_Initialise in rtc.c), so one write changes both.
want_serving_block() {
    rtcsync_state=on
    case $2 in *rtcfile*) rtcsync_state=off ;; esac
    if [ -n "$(locate_site_directive "$1" rtcfile)" ]; then rtcsync_state=off; fi
    serving_content=$(printf '%s' "$2" | with_planned_file "$1" print_with_block 'time serving' first) &&
        serving_content=$(printf '%s\n' "$serving_content" | set_rtcsync "$rtcsync_state" && printf x) ||
        serving_content=''
    want_content "$1" "$serving_content" '' edited
}

# set_rtcsync on|off <CONFIGURATION: prints it without or with a comment mark before "rtcsync".
set_rtcsync() {
    awk -v state="$1" '
        { sub(/^#pvegen-rtcfile /, "") }
        state == "off" && tolower($1) == "rtcsync" { $0 = "#pvegen-rtcfile " $0 }
        { print }'
}

# may_set_hardware_clock FILE: returns whether $serving_lines have directives for the hardware clock, and the node can
# use them. A site's own "rtcfile" replaces them. "rtcsync" in an included file, which we do not edit, gets a note.
may_set_hardware_clock() {
    case $serving_lines in *rtcfile*) ;; *) return 1 ;; esac
    if [ ! -c /dev/rtc ] || [ -n "$(locate_site_directive "$1" rtcfile)" ]; then return 1; fi
    included_rtcsync=$(locate_site_directive "$1" rtcsync | grep -v -F -e "$1:" | head -n 1)
    if [ -z "$included_rtcsync" ]; then return 0; fi
    if [ "$phase" = want ]; then note "also: ""chrony does not set the hardware clock while it serves its own clock, so a reboot shifts the time of the cluster. To correct that, delete rtcsync at $included_rtcsync, and apply again."; fi
    return 1
}

# locate_site_directive FILE DIRECTIVE: prints "PATH:LINE" for each use of the directive outside our blocks.
locate_site_directive() {
    list_chrony_directives "$1" | awk -v directive="$2" '$3 == "site" && $4 == directive { print $1 ":" $2 }'
}

