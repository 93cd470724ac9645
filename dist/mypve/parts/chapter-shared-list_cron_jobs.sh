# ---------------------------------------------------------------------------
# CHAPTER shared-list_cron_jobs d8df62b73c2537245f76536457ce890367803204593b7817010223b53bfaf751

# list_cron_jobs: prints the jobs of vzdump.cron in the section format of the other Proxmox VE files. A job looks like
# "0 21 * * 1,2  root vzdump 100 101 --storage data --quiet 1"; "#vzdump" marks a disabled one.
list_cron_jobs() {
    [ -e /etc/pve/vzdump.cron ] || return 0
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

