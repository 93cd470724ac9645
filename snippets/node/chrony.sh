# ---------------------------------------------------------------------------
# The time servers that chrony has besides the described ones.
# CHAPTER chrony {{ digest }}

# want_chrony_servers disable|enable <<END: ensures that chrony has the described servers, and disables or enables its
# others. It follows want_time_service, and takes the same input lines.
want_chrony_servers() {
    chrony_input=$(cat)
    case $time_service:$1 in
        :*) return 0 ;; # already reported
        chrony:* | chronyd:*) want_chrony_conf "$1" "$(printf '%s\n' "$chrony_input" | sed -n "s/^$time_service //p")" ;;
        *:enable) want_time_servers "$time_service" "$chrony_input" ;;
        *) need {{ check("time.chrony", unit=v("$time_service")) }} {{ m("time.chrony_do") }} false ;;
    esac
    settle "$time_service" systemctl restart "$time_service"
    case $time_service:$1 in chrony*:disable) expect_no_other_time_servers ;; esac
}

# want_chrony_conf disable|enable LINES: ensures the content of chrony's configuration. The LINES are "FILE TEXT".
want_chrony_conf() {
    chrony_file=${2%% *} chrony_lines=$(printf '%s\n' "$2" | cut -d ' ' -f 2-)
    chrony_servers=$(printf '%s\n' "$chrony_lines" | awk '$1 == "server" { printf "%s ", $2 }')
    need {{ check("time.config", unit=v("$time_service"), path=v("${chrony_file:--}")) }} {{ m("time.config_do") }} test -f "$chrony_file"
    if [ ! -f "$chrony_file" ]; then return 0; fi
    chrony_content=$(printf '%s\n' "$chrony_lines" | print_with_block 'time servers' last "$chrony_file") &&
        chrony_content=$(printf '%s\n' "$chrony_content" | set_other_time_sources "$1" "$chrony_servers" && printf x) ||
        chrony_content=''
    want_content "$chrony_file" "$chrony_content" '' edited
}

# set_other_time_sources disable|enable SERVERS <CONFIGURATION: prints it with or without a comment mark before the other
# sources. The node's own line for one of the SERVERS stays, because it may turn on authentication. Directives are
# case-insensitive (CNF_ParseLine in chrony's conf.c).
set_other_time_sources() {
    awk -v action="$1" -v servers=" $2 " '
        { sub(/^#pvegen-disabled /, "") }
        /^# (BEGIN|END) pvegen / { is_ours = $2 == "BEGIN" }
        action == "disable" && !is_ours && tolower($1) ~ /^(pool|server|peer|sourcedir)$/ && !index(servers, " " $2 " ") {
            $0 = "#pvegen-disabled " $0
        }
        { print }'
}

# expect_no_other_time_servers: reports the servers that the running chronyd has besides $chrony_servers, for example
# from an included file. Only chrony 4 reports the configured names.
expect_no_other_time_servers() {
    if [ "$phase" != want ]; then return 0; fi
    # chronyd still has the earlier configuration.
    if [ "$call" != apply ] && { is_word "$time_service" "$touched" || [ -e "$state_dir/pending/$time_service" ]; }; then return 0; fi
    if ! chrony_sources=$(timeout 10 chronyc -c -N sources -a 2>/dev/null); then
        note "also: "{{ m("time.others_unknown") }}
        return 0
    fi
    actual=$(printf '%s\n' "$chrony_sources" | awk -F , -v servers=" $chrony_servers " '
        NF && $1 != "#" && !index(servers, " " $3 " ") && !seen[$3]++ { print $3 }') # "#" is a reference clock
    leave_to_people {{ check("time.only_described") }} {{ m("time.remove_others") }} \
        {{ m("time.only_described_do", path=v("$chrony_file"), unit=v("$time_service")) }} test -z "$actual"
}
