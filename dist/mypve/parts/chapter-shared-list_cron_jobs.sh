# ---------------------------------------------------------------------------
# CHAPTER shared-list_cron_jobs 6a4e27d34bb8234766c86247cbc8fe62d32136748cb1355facfc70b9aab4f011

# list_cron_jobs: prints the jobs of vzdump.cron in the section format of the other Proxmox VE files. A job looks like
# "0 21 * * 1,2  root vzdump 100 101 --storage data --quiet 1"; "#vzdump" marks a disabled one.
list_cron_jobs() {
    [ -e /etc/pve/vzdump.cron ] || return 0
    # shellcheck disable=SC2016 # perl text
    run_query perl -ne '
        my ($minute, $hour, $days, $command, $words) = m{^(\d+)\s+(\d+)\s+\*\s+\*\s+(\S+)\s+root\s+((?:/\S+/)?#?vzdump)(?:\s+(.*))?$} or next;
        printf "vzdump: %d\n\tstarttime %02d:%02d\n\tdow $days\n\tenabled %d\n", ++$jobs, $hour, $minute, $command !~ /#/;
        # What follows the command, such as a call of a monitoring URL, may be secret.
        ($words) = $words =~ /^((?:\047[^\047]*\047|(?!\s\d>)[^;&|<>])*)/;
        print "\t$1 $+\n" while $words =~ s/--(\S+) (?:\047([^\047]*)\047(?!\S)|(\S+))//;
        $words =~ tr/\047//d;
        my @guests = grep { /^\d+$/ } split /[\s,]+/, $words;
        print "\tvmid ", join(",", @guests), "\n" if @guests' /etc/pve/vzdump.cron
}

