# thing_is [FIXED... --] WORD...: returns whether $thing exists with these options. If not, $thing_differs has "new" or
# the differences ("-KEY=VALUE" and "+KEY=VALUE", also in $thing_lacks), then the options to pass ("--KEY VALUE"). These
# include the keys in $thing_always, which may be "all". If a fixed option differs, $other_is has its current value.
# Two kinds of lines must never be shown: "old KEY=VALUE" for each difference, and "hidden --KEY VALUE" for each option
# that is listed as "--KEY (hidden)".
thing_is() {
    thing_there='' other_is=''
    if [ -n "${is_planning:-}" ]; then thing_words=$(printf '%s\n' "$@"); fi
    if [ "${thing_create:-}" = "${thing_change:-}" ]; then thing_there=yes; fi
    set_object_file "$thing"
    thing_differs=$({ list_present_values "$thing"; list_default_values "$thing"; } | perl -e '
        my ($there, $always, $file, $defaults, @words) = @ARGV;
        my (%has, %is_hidden, %wants, %unset, @lacks, @options);
        for (<STDIN>) {
            my ($mark, $key, $value) = /^(\S+) (\S+) (.*)/ or next;
            next if $mark eq "default" && $has{type};
            $is_hidden{$key} = 1 if $mark eq "hidden";
            # Proxmox VE writes a set in another order each time, which must not make a plan stale.
            $value = join ",", sort split /,/, $value
                if $key =~ /^(content|content-dirs|(exit)?nodes|resources|prune-backups|privs|groups)$/;
            push @{$has{$key}}, $value;
        }
        my ($type) = @{$has{type} || []};
        $there ||= $type;
        my %usual = $defaults =~ /^\Q$file\E (\S+) (.*)/mg;
        # The web interface stores the migration network with the address of a node, as in 10.0.0.11/24.
        sub mask_network {
            my ($address, $prefix) = $_[0] =~ m{^network=(.+)/(\d+)$} or return $_[0];
            require Socket;
            my $bytes = Socket::inet_pton($address =~ /:/ ? Socket::AF_INET6() : Socket::AF_INET(), $address);
            return "network=" . unpack "B$prefix", $bytes || "";
        }
        # Normalizes one part of a property string. A list within it is separated by semicolons.
        sub even_part {
            my ($name, $value) = mask_network($_[0]) =~ /^\s*([^=]*=?)(.*?)\s*$/;
            $value =~ s/^(on|yes|true)$/1/;
            $value =~ s/^(off|no|false)$/0/;
            return $name . join ";", sort split /;/, $value;
        }
        sub evened { join "\n", sort map { join ",", sort split /[,; ]+/, $_ || 0 } @_ }
        sub trim_encoded { $_[0] =~ s/^(?: |%20|%09|%0A)+|(?: |%20|%09|%0A)+$//gr }
        sub format_options {
            my ($key, $is_hidden, @values) = @_;
            return map { $is_hidden ? ("--$key (hidden)", "hidden --$key $_") : "--$key $_" } @values;
        }

        # An option with several values is repeated.
        for (@words) { push @{$wants{$1}}, $2 if /^(.+?)=(.*)/ }
        # Of the options to unset, only those count that are set. An empty part stands for the whole option.
        for (@words) {
            my ($key, $part) = /^unset:([^.]+)\.?(.*)/ or next;
            $unset{$key}{$part} = 1 if grep { $part eq "" || /(^|,)\Q$part\E=/ } @{$has{$key} || []};
        }
        # The backup dialog replaces the notification mode "auto" by its effect (send_notification in PVE::VZDump).
        my $auto_mode = ($wants{mailto} || $has{mailto} || [])->[0] ? "legacy-sendmail" : "notification-system";
        my ($whole) = grep { $_ eq "whole" } @words;
        my %described = map { /^([^+?:=]+)/ => 1 } @words;
        for (@words) {
            if ($_ eq "--") {
                if ($type && @lacks) { print "other ", join(", ", map { /^-(.*)/ } @lacks), "\n"; exit }
                # A built-in object may be missing from the file.
                @lacks = @options = () if $there;
            }
            my ($key, $how) = /^(.+?)([+?:]?)=/ or next;
            my $wanted = delete $wants{"$key$how"} or next;
            my ($value, $actual) = ($$wanted[0], join "\n", @{$has{$key} || [$how ne ":" && $usual{$key} || ""]});
            # A boolean has several spellings.
            if ($value =~ /^[01]$/) { $actual =~ s/^(on|yes|true)$/1/; $actual =~ s/^(off|no|false)$/0/ }
            my $holds = $how eq "?" || evened(split /\n/, $actual || 0) eq evened(@$wanted);
            $holds = $actual eq $value if $key =~ /^(comment|.*name|description|notes-template|maxfiles|.*_dn|filter)$/;
            $holds = $has{$key} && join("\n", sort split /\n/, $actual) eq join("\n", sort @$wanted) if $how eq ":";
            # Described notes cannot start or end with a space, but those from a line "# text" do.
            $holds ||= trim_encoded($actual) eq $value if "$file $key" eq "datacenter.cfg description";
            $holds ||= $actual eq $auto_mode if "$key=$value" eq "notification-mode=auto";
            # A dialog moves the expiry to the start of its day, in the time zone of the browser. 0 means never.
            $holds ||= $actual > 0 && $actual < $value && $value - $actual < 86400 if $key eq "expire";
            if ($how eq "+") {
                my @parts = split /,/, $value;
                my @omitted = grep { /^([^=]*=)/ && $actual !~ /(?:^|,)\s*\Q$1/ } split /,/, $usual{"$key+"};
                my %there = map { even_part($_) => 1 } @omitted, split /,/, $actual;
                my %named = map { /^([^=]*)/ => 1 } @parts, "keep-all", keys %{$unset{$key} || {}};
                $holds = !$unset{$key} && !grep { !$there{even_part($_)} } @parts;
                # These options require a type.
                $actual ||= "type=secure" if $key =~ /^(migration|replication)$/;
                my @others = grep { /^([^=]*)/ && !$named{$1} } split /,/, $actual;
                $$wanted[0] = join ",", @parts, @others;
            }
            # In a schedule, the order matters. A time that is given without days keeps the existing weekdays.
            if ($key eq "schedule" && $how ne "?") {
                my ($days) = "$actual " =~ /^((?:[a-z]{3},)*[a-z]{3} )/;
                $$wanted[0] = ($how eq "+" && $days || "") . $value;
                $holds = grep { $_ eq $$wanted[0] } $actual, @{$has{"schedule-as-written"} || []};
            }
            my $keeps_hidden = $how eq "+" && $is_hidden{$key};
            my $old = join ",", sort split /\n/, $actual;
            push @lacks, "-$key=" . ($is_hidden{$key} ? "(hidden)" : $old),
                "+$key=" . join(",", $keeps_hidden ? ($value, "(hidden)") : @$wanted), "old $key=$old" if !$holds;
            # The type is in the command.
            next if $key eq "type" || ($there ? $holds && !$whole && " $always " !~ / ($key|all) / : $value eq "");
            # update_rule in PVE::API2::HA::Rules ignores "--disable 0".
            ($key, $$wanted[0]) = ("delete", $key) if $there && "$type $key $value" =~ /-affinity disable 0$/;
            push @options, format_options($key, $keeps_hidden, @$wanted);
        }
        for my $key (grep { !$described{$_} } sort keys %unset) {
            my $old = join ",", sort @{delete $has{$key}};
            my $rest = $unset{$key}{""} ? "" : join ",", grep { /^([^=]*)/ && !$unset{$key}{$1} } split /,/, $old;
            my ($shown_old, $shown_rest) = map { $is_hidden{$key} && $_ ne "" ? "(hidden)" : $_ } $old, $rest;
            push @lacks, "-$key=$shown_old", "+$key=$shown_rest", "old $key=$old";
            # The objects in user.cfg take an empty value instead (update_user in PVE::API2::User).
            if ($rest eq "" && $file ne "user.cfg") { push @options, "--delete $key" }
            else { push @options, format_options($key, $shown_rest ne $rest, $rest) }
        }
        # Headers may be secret, and PVE keeps them (update in API2::Cluster::MetricServer).
        for my $key ($there && $whole ? sort keys %has : ()) {
            next if $described{$key} || $key =~ /^(type|otel-headers)$/;
            push @options, format_options($key, $is_hidden{$key}, @{$has{$key}});
        }
        print map { "$_\n" } $there ? @lacks : "new", @options if !$there || @lacks || $always eq "all"' \
        "$thing_there" "${thing_always:-}" "$object_file" "$option_defaults" "$@")
    case $thing_differs in other*) other_is=${thing_differs#other } ;; esac
    case $thing_differs in
        '' | new*) thing_lacks='' ;;
        *) thing_lacks=$(printf '%s\n' "$thing_differs" | sed -n '/^[-+][^-]/p') ;;
    esac
    [ -z "$thing_differs" ]
}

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
    sections=$awk_sections'{ print SectionType, SectionId, Key, Value }' users=$awk_users'{ print }' perl -e '
        my ($root, $version, $wanted, $only) = @ARGV;
        my ($kind, $name) = $wanted =~ m{^(.*?\.cfg|[^/:]+)(?:[/:](.*))?};
        my %files = (storage => "storage.cfg", realm => "domains.cfg", job => "jobs.cfg", sync => "jobs.cfg",
            options => "datacenter.cfg");
        my $file = $files{$kind} || ($kind =~ /\.cfg|^cron/ ? $kind : "user.cfg");
        # The fields that follow "user:NAME:" and similar prefixes.
        my %fields = (user => [qw(enable expire firstname lastname email comment)], role => ["privs"],
            token => [qw(expire privsep comment)], group => [qw(members comment)], pool => [qw(comment vms storage)]);
        my @week = qw(mon tue wed thu fri sat sun);
        my ($path, $notes, $moded, %groups) = ("", "", "");

        sub tells {
            my ($thing, $key, $value) = @_;
            return if $value eq "" || $wanted ne $kind && $wanted ne $thing;
            if ($key =~ /^(comment|firstname|lastname|description)$/) {
                # Before Proxmox VE 8.3 a literal "%" is stored as it is, later as %25.
                $value =~ s/%([0-9A-F]{2})/chr hex $1/ge;
                $value =~ s/([^ -~]|[%:])/sprintf "%%%02X", ord $1/ge;
            }
            print defined $only ? $only eq $key ? "$value\n" : "" : "$thing $key $value\n";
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
        sub option {
            my ($thing, $key, $value) = @_;
            $value = uc $value if $key eq "fingerprint";
            $value = lc $value if $key eq "mac";
            # Up to Proxmox VE 6 a path keeps its trailing slash (check_config in DirPlugin).
            if ($file eq "storage.cfg" && $key =~ /^(path|export|is_mountpoint)$/) {
                $value =~ s{/+}{/}g;
                $value =~ s{(.)/$}{$1};
            }
            # "secure" is the older form of "mode", and applies only if that is unset (PVE::Auth::LDAP).
            $moded = $thing if $key eq "mode";
            if ($file eq "domains.cfg" && $key eq "secure" && $version >= 6.2) {
                return if $moded eq $thing;
                ($key, $value) = ("mode", $value =~ /^(1|on|yes|true)$/i ? "ldaps" : "ldap");
            }
            $value = days($value) if $key eq "dow";
            $value =~ s/(^|,)(?=[^,=]+(,|$))/$1enabled=/ if $key eq "fleecing";
            if ($key eq "schedule" && $file eq "jobs.cfg") {
                tells($thing, "schedule-as-written", $value);
                $value =~ s/^([a-z]\S*) /days($1) . " "/e;
                $value =~ s/^ //;
                $value =~ s/(^| )(\d:\d\d)$/${1}0$2/;
            }
            # "maxfiles" is the older form of "prune-backups"; Proxmox VE 9 ignores it. 0 means no limit.
            return if $key eq "maxfiles" && $value && $version >= 9;
            ($key, $value) = ("prune-backups", "keep-last=$value") if $key eq "maxfiles";
            $value = "keep-all=1" if $key eq "prune-backups" && $value !~ /-[^a][a-z]*=[1-9]/;
            tells($thing, "maxfiles", $1 || 0) if $value =~ /^keep-(?:last=(\d+)|all=1)$/;
            # In DirPlugin, "yes" means the path of the storage. For a secret, print only that it is set.
            $path = $value if $key eq "path";
            $value = 1 if $key =~ /^(client-key|key|token)$/ || $key eq "is_mountpoint" && $value eq $path;
            tells($thing, $key, $value);
        }

        # Jobs from before Proxmox VE 7.1 still run alongside the newer ones (PVE::API2::Backup, index).
        if ($wanted eq "job" && open my $old, "<", "$root/vzdump.cron") {
            while (<$old>) {
                next if !m{^\d.*[ /]vzdump };
                tells("job/vzdump.cron:$.", "type", "vzdump");
                tells("job/vzdump.cron:$.", "$1", "$2") while /--(storage|pool) \047?([^\s\047]+)/g;
            }
        }
        # On older versions, $old_jobs provides them on standard input.
        my @input = $kind eq "cron" ? () : "$root/$file";
        for (@input) { -e or exit($! != 2); -f or exit 1 } # 2 is ENOENT
        my $reader = $ENV{$file eq "user.cfg" ? "users" : "sections"};
        my $lines;
        ($file eq "datacenter.cfg" ? open $lines, "<", $input[0] : open $lines, "-|", "awk", $reader, @input) or exit 1;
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
                tells("$type/$id", "type", $type) if @$names;
                tells("$type/$id", $$names[$_], $values[$_]) for 0 .. $#$names;
                for my $one ($type eq "group" ? split /,/, $values[0] : ()) { $groups{$one} .= ",$id" }
                # Users with the same roles share a line: "acl:1:/vms:@admins,anna@pve:PVEAdmin,Ops:".
                for my $who ($type eq "acl" ? split /,/, $values[1] : ()) {
                    tells("acl:$values[0]", "$who:$_", $id) for split /,/, $values[2];
                }
            } elsif ($file eq "datacenter.cfg") {
                $notes .= "%0A$1" if /^#(.*)/;
                my ($key, $value) = /^\s*([a-z0-9_-]+):\s*(.*?)\s*$/ or next;
                # The Proxmox VE 4 form of this option (read in PVE::DataCenterConfig).
                ($key, $value) = ("migration", $value ? "insecure" : "secure") if $key eq "migration_unsecure";
                $value =~ s/(^|,)(?=[^,=]+(,|$))/$1type=/ if $key =~ /^(migration|replication)$/;
                tells("options", $key, $value);
            } else {
                my ($type, $id, $key, $value) = split / /, $_, 4;
                # Realm syncs are in jobs.cfg.
                next if defined $name && $name ne $id || ($type eq "realm-sync" xor $kind eq "sync");
                $key eq "" ? tells("$kind/$id", "type", $type) : option("$kind/$id", $key, $value);
            }
        }
        close $lines or exit 1;
        tells("user/$_", "groups", substr $groups{$_}, 1) for keys %groups;
        tells("options", "description", substr $notes, 3) if $notes' /etc/pve "${pve_version:-0}" "$@"
}
