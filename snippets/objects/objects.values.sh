# --- Reading the options of cluster objects from /etc/pve, in one spelling for all versions of Proxmox VE
{!# Perl gets its input from the awk programs in its environment. For example, "dir local path /var/lib/vz" becomes
    "storage/local path /var/lib/vz", and "group:ops:anna@pve::" gives "group/ops members anna@pve". Every object
    also gets the key "type". $old_jobs names the function that prints vzdump.cron as sections, if the script needs
    it. #!}

# cluster_values OBJECT [KEY]: prints "OBJECT KEY VALUE" for each option of an object ("storage/local"), or of all
# objects of a kind ("storage"). With KEY it prints only that value. Non-ASCII characters are escaped as %XX. An object
# in any other section file is named by file and ID: "ha/groups.cfg/web". Each kind in user.cfg stands for that whole
# file. Fails if the file exists but cannot be read.
cluster_values() {
    case $1 in cron*) "${old_jobs:-true}" | print_object_values "$@" ;; *) print_object_values "$@" ;; esac
}

# print_object_values OBJECT [KEY]: does the work of cluster_values. It normalizes the records of the shared readers.
print_object_values() {
    # shellcheck disable=SC2016 # awk text
    run_query env sections="$awk_sections"'{ print SectionType, SectionId, Key, Value }' \
        users="$awk_users"'{ print }' perl -e '
        my ($root, $version, $wanted, $only) = @ARGV;
        my ($kind, $name) = $wanted =~ m{^(.*?\.cfg|[^/:]+)(?:[/:](.*))?};
        my %files = (storage => "storage.cfg", realm => "domains.cfg", job => "jobs.cfg", sync => "jobs.cfg",
            options => "datacenter.cfg");
        my $file = $files{$kind} || ($kind =~ /\.cfg|^cron/ ? $kind : "user.cfg");
        # The fields that follow "user:NAME:" and similar prefixes.
        my %fields = (user => [qw(enable expire firstname lastname email comment)], role => ["privs"],
            token => [qw(expire privsep comment)], group => [qw(members comment)],
            pool => [qw(comment vms storage network)]);
        my @week = qw(mon tue wed thu fri sat sun);
        my ($path, $notes, $realm_with_mode, %groups) = ("", "", "");

        # Prints one value, if it is asked for.
        sub print_value {
            my ($thing, $key, $value) = @_;
            return if $value eq "" || $wanted ne $kind && $wanted ne $thing;
            if ($key =~ /^(comment|firstname|lastname|description)$/) {
                # Before Proxmox VE 8.3 a literal "%" is stored as it is, later as %25.
                $value =~ s/%([0-9A-F]{2})/chr hex $1/ge;
                $value =~ s/([^ -~]|[%:])/sprintf "%%%02X", ord $1/ge;
            }
            if (!defined $only) { print "$thing $key $value\n" } elsif ($only eq $key) { print "$value\n" }
        }
        # Converts "1,2", "1-2" or "mon..tue" to "mon,tue", and all seven days to an empty string.
        sub days {
            my $text = shift;
            my %number = map { $week[$_] => $_ } 0 .. 6;
            $text =~ s/([0-7])/$week[$1 - 1]/g;
            my %chosen;
            for (split /,/, $text eq "*" ? "mon..sun" : $text) {
                my ($first, $last) = map { $number{$_} } (split /\.\.|-/)[0, -1];
                return $text if !defined $first || !defined $last;
                # A range may wrap around, as in "sat..mon".
                $chosen{$_ % 7} = 1 for $first .. $last + ($last < $first ? 7 : 0);
            }
            return keys %chosen == 7 ? "" : join ",", @week[sort keys %chosen];
        }
        # Prints an option of a section or job, with its spelling normalized.
        sub print_option {
            my ($thing, $key, $value) = @_;
            $value = uc $value if $key eq "fingerprint";
            $value = lc $value if $key eq "mac";
            # Up to Proxmox VE 6 a path keeps its trailing slash (check_config in DirPlugin).
            if ($file eq "storage.cfg" && $key =~ /^(path|export|is_mountpoint)$/) {
                $value =~ s{/+}{/}g;
                $value =~ s{(.)/$}{$1};
            }
            # "secure" is the older form of "mode", and applies only if that is unset (PVE::Auth::LDAP).
            $realm_with_mode = $thing if $key eq "mode";
            if ($file eq "domains.cfg" && $key eq "secure" && $version >= 6.2) {
                return if $realm_with_mode eq $thing;
                ($key, $value) = ("mode", $value =~ /^(1|on|yes|true)$/i ? "ldaps" : "ldap");
            }
            $value = days($value) if $key eq "dow";
            $value =~ s/(^|,)(?=[^,=]+(,|$))/$1enabled=/ if $key eq "fleecing";
            if ($key eq "schedule" && $file eq "jobs.cfg") {
                print_value($thing, "schedule-as-written", $value);
                $value =~ s/^([a-z]\S*) /days($1) . " "/e;
                $value =~ s/^ //;
                $value =~ s/(^| )(\d:\d\d)$/${1}0$2/;
            }
            # "maxfiles" is the older form of "prune-backups"; Proxmox VE 9 ignores it. 0 means no limit.
            return if $key eq "maxfiles" && $value && $version >= 9;
            ($key, $value) = ("prune-backups", "keep-last=$value") if $key eq "maxfiles";
            $value = "keep-all=1" if $key eq "prune-backups" && $value !~ /-[^a][a-z]*=[1-9]/;
            print_value($thing, "maxfiles", $1 || 0) if $value =~ /^keep-(?:last=(\d+)|all=1)$/;
            # In DirPlugin, "yes" means the path of the storage. For a secret, print only that it is set.
            $path = $value if $key eq "path";
            $value = 1 if $key =~ /^(client-key|key|token)$/ || $key eq "is_mountpoint" && $value eq $path;
            print_value($thing, $key, $value);
        }

        # Jobs from before Proxmox VE 7.1 still run alongside the newer ones (PVE::API2::Backup, index).
        if ($wanted eq "job" && open my $old, "<", "$root/vzdump.cron") {
            while (<$old>) {
                next if !m{^\d.*[ /]vzdump };
                print_value("job/vzdump.cron:$.", "type", "vzdump");
                print_value("job/vzdump.cron:$.", "$1", "$2") while /--(storage|pool) \047?([^\s\047]+)/g;
            }
        }
        # On older versions, $old_jobs provides them on standard input.
        if ($kind ne "cron") {
            # The file is opened only once, because Proxmox VE may delete it at any time, as it does ha/groups.cfg.
            open STDIN, "<", "$root/$file" or $! == 2 ? exit : die "$root/$file: $!\n"; # 2 is ENOENT
            -f STDIN or exit 1;
        }
        my $lines = \*STDIN;
        if ($file ne "datacenter.cfg") {
            open my $reader, "-|", "awk", $ENV{$file eq "user.cfg" ? "users" : "sections"} or exit 1;
            $lines = $reader;
        }
        while (<$lines>) {
            chomp;
            # These files store comments verbatim, so "%" starts no escape (PVE::Mapping::*, HA::Resources, HA::Groups).
            s/%/%25/g if $file =~ m{^(mapping/|notifications|ha/(resources|groups))}
                && /^\S+ \S+ (comment|description) /;
            if (/[^\t -~]/) {
                # Proxmox VE stores the names of users in Latin-1.
                utf8::decode($_);
                utf8::encode($_);
                s/([^\t -~])/sprintf "%%%02X", ord $1/ge;
            }
            if ($file eq "user.cfg") {
                # The file may have thousands of lines, so skip those that do not contain the name.
                next if defined $name && index($_, $name) < 0;
                my ($type, $id, @values) = (split(/:/), ("") x 8);
                my $names = $fields{$type} || [];
                print_value("$type/$id", "type", $type) if @$names;
                print_value("$type/$id", $$names[$_], $values[$_]) for 0 .. $#$names;
                for my $member ($type eq "group" ? split /,/, $values[0] : ()) { $groups{$member} .= ",$id" }
                # Users with the same roles share a line: "acl:1:/vms:@admins,anna@pve:PVEAdmin,Ops:".
                for my $who ($type eq "acl" ? split /,/, $values[1] : ()) {
                    print_value("acl:$values[0]", "$who:$_", $id) for split /,/, $values[2];
                }
            } elsif ($file eq "datacenter.cfg") {
                $notes .= "%0A$1" if /^#(.*)/;
                my ($key, $value) = /^\s*([a-z0-9_-]+):\s*(.*?)\s*$/ or next;
                # The Proxmox VE 4 form of this option (read in PVE::DataCenterConfig).
                ($key, $value) = ("migration", $value ? "insecure" : "secure") if $key eq "migration_unsecure";
                $value =~ s/(^|,)(?=[^,=]+(,|$))/$1type=/ if $key =~ /^(migration|replication)$/;
                print_value("options", $key, $value);
            } else {
                my ($type, $id, $key, $value) = split / /, $_, 4;
                # Realm syncs are in jobs.cfg.
                next if defined $name && $name ne $id || ($type eq "realm-sync" xor $kind eq "sync");
                $key eq "" ? print_value("$kind/$id", "type", $type) : print_option("$kind/$id", $key, $value);
            }
        }
        close $lines or exit 1;
        print_value("user/$_", "groups", substr $groups{$_}, 1) for keys %groups;
        print_value("options", "description", substr $notes, 3) if $notes' /etc/pve "${pve_version:-0}" "$@"
}
