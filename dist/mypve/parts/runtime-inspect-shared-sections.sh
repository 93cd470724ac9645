# awk_sections: sets SectionId, SectionType, Key and Value for the rules that follow it, and skips all other lines. Key
# is empty on a header. An option without a value is a boolean that is set, and an empty line ends a section
# (parse_config and check_value in PVE::SectionConfig). A header is "TYPE: ID". A mapping has only the ID, and gets the
# type "id"; a metric server may have only "TYPE:" (parse_section_header in PVE::Mapping::PCI and PVE::Status::Plugin).
# shellcheck disable=SC2016 # awk text
awk_sections='
    FNR == 1 || $0 == "" { SectionId = "" }
    { sub(/[ \t\r]+$/, "") }
    /^[ \t]*(#|$)/ || /^[ \t]/ && SectionId == "" { next }
    /^[ \t]/ {
        Key = Value = $0
        sub(/^[ \t]+/, "", Key)
        sub(/[ \t].*/, "", Key)
        sub(/^[ \t]+[^ \t]+[ \t]*/, "", Value)
        if (Value == "") Value = "1"
    }
    /^[^ \t]/ {
        if ($0 !~ /^[^ \t:]+(:[ \t]*[^ \t]*)?$/) next
        # A single word within a section that has a type is a stray line.
        if ($0 !~ /:./ && SectionId != "" && SectionType != "id" && SectionType != SectionId) next
        Key = Value = ""
        SectionType = index($0, ":") ? tolower(substr($0, 1, index($0, ":") - 1)) : "id"
        SectionId = $0 ""
        sub(/^[^:]*:[ \t]*/, "", SectionId)
        if (SectionId == "") SectionId = SectionType
    }
'

# read_section_files NAME...: prints the records of read_sections for these files in /etc/pve, each after its NAME.
read_section_files() {
    # Replace each name by the arguments for awk.
    for section_file in "$@"; do
        shift
        if [ -r "/etc/pve/$section_file" ]; then set -- "$@" "name=$section_file" "/etc/pve/$section_file"; fi
    done
    run_query awk "$awk_sections"'{ print name, SectionId, SectionType (Key == "" ? "" : " " Key " " Value) }' \
        "$@" </dev/null
}

# list_cron_jobs: prints the jobs of vzdump.cron in the section format of the other Proxmox VE files. A job looks like
# "0 21 * * 1,2  root vzdump 100 101 --storage data --quiet 1"; "#vzdump" marks a disabled one.
list_cron_jobs() {
    [ -e /etc/pve/vzdump.cron ] || return 0
    # shellcheck disable=SC2016 # perl text
    run_query perl -ne '
        my ($minute, $hour, $days, $command, $words) =
            m{^(\d+)\s+(\d+)\s+\*\s+\*\s+(\S+)\s+root\s+((?:/\S+/)?#?vzdump)(?:\s+(.*))?$} or next;
        printf "vzdump: %d\n\tstarttime %02d:%02d\n\tdow $days\n\tenabled %d\n",
            ++$jobs, $hour, $minute, $command !~ /#/;
        # What follows the command, such as a call of a monitoring URL, may be secret.
        ($words) = $words =~ /^((?:\047[^\047]*\047|(?!\s\d>)[^;&|<>])*)/;
        print "\t$1 $+\n" while $words =~ s/--(\S+) (?:\047([^\047]*)\047(?!\S)|(\S+))//;
        $words =~ tr/\047//d;
        my @guests = grep { /^\d+$/ } split /[\s,]+/, $words;
        print "\tvmid ", join(",", @guests), "\n" if @guests' /etc/pve/vzdump.cron
}

# print_section FILE SECTION: prints a section, such as [RULES], of a file in /etc/pve, with its header and normalized
# spaces.
print_section() {
    [ -f "/etc/pve/$1" ] || return 0
    # shellcheck disable=SC2016 # awk text
    run_query awk -v section="$2" '
        { sub(/#.*/, ""); $1 = $1 }
        /^\[/ { inside = tolower($0) == tolower(section) }
        inside && /./' "/etc/pve/$1"
}

