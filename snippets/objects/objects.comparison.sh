# --- Comparing the current object, $thing, with its described options. Each WORD is one of these; see want_thing:
#   KEY=VALUE   in any order      KEY:=VALUE   exactly      KEY+=PARTS   at least      KEY?=VALUE   for a new object
#   unset:KEY[.PART]              whole: an update also passes all present options
# The Perl program reads the present options as "shown|hidden|default KEY VALUE".
{!# For example, the input "shown comment Old" and the word comment=New give the lines "-comment=Old",
    "+comment=New", "old comment=Old" and "--comment New". In the program, %has holds the present values and %wants
    the described ones. $how is the character before "=", and $holds says whether the option matches.
    $option_defaults has lines "FILE OPTION VALUE". A built-in object has the same command in $thing_create and
    $thing_change. #!}

# thing_is [FIXED... --] WORD...: returns whether $thing exists with these options. If not, $thing_differs has "new" or
# the differences ("-KEY=VALUE" and "+KEY=VALUE", also in $thing_lacks), then the options to pass ("--KEY VALUE"). These
# include the keys in $thing_always, which may be "all". If a fixed option differs, $other_is has its current value.
# Two kinds of lines must never be shown: "old KEY=VALUE" for each difference, and "hidden --KEY VALUE" for each option
# that is listed as "--KEY (hidden)".
thing_is() {
    thing_there='' other_is=''
    if is_making_plan; then thing_words=$(printf '%s\n' "$@"); fi
    if [ "${thing_create:-}" = "${thing_change:-}" ]; then thing_there=yes; fi # it is built in
    set_object_file "$thing"
    thing_differs=$({ list_present_values "$thing"; list_default_values "$thing"; } | perl -e '
        my ($exists, $always, $file, $default_lines, @words) = @ARGV;
        my (%has, %is_hidden, %restored, %wants, %unset, @diff, @options);
        for (<STDIN>) {
            my ($mark, $key, $value) = /^(\S+) (\S+) (.*)/ or next;
            $restored{$key} = $value if $mark eq "default" && $file eq "domains.cfg";
            next if $mark eq "default" && $has{type};
            $is_hidden{$key} = 1 if $mark eq "hidden";
            # Proxmox VE writes a set in another order each time, which must not make a plan stale.
            $value = join ",", sort split /,/, $value
                if $key =~ /^(content|content-dirs|(exit)?nodes|resources|prune-backups|privs|groups)$/;
            push @{$has{$key}}, $value;
        }
        my ($type) = @{$has{type} || []};
        $exists ||= $type;
        my %defaults = $default_lines =~ /^\Q$file\E (\S+) (.*)/mg;

        # The web interface stores the migration network with the address of a node, as in 10.0.0.11/24.
        sub mask_network {
            my ($address, $prefix) = $_[0] =~ m{^network=(.+)/(\d+)$} or return $_[0];
            require Socket;
            my $bytes = Socket::inet_pton($address =~ /:/ ? Socket::AF_INET6() : Socket::AF_INET(), $address);
            return "network=" . unpack "B$prefix", $bytes || "";
        }
        # Normalizes one part of a property string. A list within it is separated by semicolons.
        sub normalize_part {
            my ($name, $value) = mask_network($_[0]) =~ /^\s*([^=]*=?)(.*?)\s*$/;
            $value =~ s/^(on|yes|true)$/1/;
            $value =~ s/^(off|no|false)$/0/;
            return $name . join ";", sort split /;/, $value;
        }
        sub normalize_list { join "\n", sort map { join ",", sort split /[,; ]+/, $_ || 0 } @_ }
        sub trim_encoded { $_[0] =~ s/^(?: |%20|%09|%0A)+|(?: |%20|%09|%0A)+$//gr }
        # Joins the parts that are left of a property string. Two options require a type.
        sub join_parts {
            my ($key, @parts) = @_;
            push @parts, "type=secure" if $key =~ /^(migration|replication)$/ && !grep { /^type=/ } @parts;
            return join ",", @parts;
        }
        sub format_options {
            my ($key, $is_hidden, @values) = @_;
            return map { $is_hidden ? ("--$key (hidden)", "hidden --$key $_") : "--$key $_" } @values;
        }

        # An option with several values is repeated.
        for (@words) { push @{$wants{$1}}, $2 if /^(.+?)=(.*)/ }
        # Of the options to unset, only those count that are set. An empty part stands for the whole option. Proxmox VE
        # requires the type of a migration, and restores the comment of a built-in realm (parse_config in Auth::Plugin).
        for (@words) {
            my ($key, $part) = /^unset:([^.]+)\.?(.*)/ or next;
            my @values = grep { $_ ne $restored{$key} && "$part $_" !~ /^type .*type=secure/ } @{$has{$key} || []};
            $unset{$key}{$part} = 1 if grep { $part eq "" || /(^|,)\Q$part\E=/ } @values;
        }
        # The backup dialog replaces the notification mode "auto" by its effect (send_notification in PVE::VZDump).
        my $auto_mode = ($wants{mailto} || $has{mailto} || [])->[0] ? "legacy-sendmail" : "notification-system";
        my ($whole) = grep { $_ eq "whole" } @words;
        my %described = map { /^([^+?:=]+)/ => 1 } @words;

        for (@words) {
            # The words so far were the fixed options.
            if ($_ eq "--") {
                if ($type && @diff) { print "other ", join(", ", map { /^-(.*)/ } @diff), "\n"; exit }
                # A built-in object may be missing from the file.
                @diff = @options = () if $exists;
            }
            my ($key, $how) = /^(.+?)([+?:]?)=/ or next;
            my $wanted = delete $wants{"$key$how"} or next;
            my $value = $$wanted[0];
            my $default = $how eq ":" ? "" : $defaults{$key} || "";
            my $actual = $has{$key} ? join("\n", @{$has{$key}}) : $default;

            # A boolean has several spellings.
            if ($value =~ /^[01]$/) { $actual =~ s/^(on|yes|true)$/1/; $actual =~ s/^(off|no|false)$/0/ }
            my $holds = $how eq "?" || normalize_list(split /\n/, $actual || 0) eq normalize_list(@$wanted);
            $holds = $actual eq $value if $key =~ /^(comment|.*name|description|notes-template|maxfiles|.*_dn|filter)$/;
            $holds = $has{$key} && join("\n", sort split /\n/, $actual) eq join("\n", sort @$wanted) if $how eq ":";
            # Described notes cannot start or end with a space, but those from a line "# text" do.
            $holds ||= trim_encoded($actual) eq $value if "$file $key" eq "datacenter.cfg description";
            $holds ||= $actual eq $auto_mode if "$key=$value" eq "notification-mode=auto";
            # A dialog moves the expiry to the start of its day, in the time zone of the browser. 0 means never.
            $holds ||= $actual > 0 && $actual < $value && $value - $actual < 86400 if $key eq "expire";
            # The new value has the described parts, and the present ones that the description does not name.
            if ($how eq "+") {
                my @parts = split /,/, $value;
                my @omitted = grep { /^([^=]*=)/ && $actual !~ /(?:^|,)\s*\Q$1/ } split /,/, $defaults{"$key+"};
                my %has_part = map { normalize_part($_) => 1 } @omitted, split /,/, $actual;
                my %named = map { /^([^=]*)/ => 1 } @parts, "keep-all", keys %{$unset{$key} || {}};
                $holds = !$unset{$key} && !grep { !$has_part{normalize_part($_)} } @parts;
                # These options require a type.
                $actual ||= "type=secure" if $key =~ /^(migration|replication)$/;
                my @others = grep { /^([^=]*)/ && !$named{$1} } split /,/, $actual;
                $$wanted[0] = join_parts($key, @parts, @others);
            }
            # In a schedule, the order matters.
            if ($key eq "schedule" && $how ne "?") {
                $$wanted[0] = $value;
                $holds = grep { $_ eq $$wanted[0] } $actual, @{$has{"schedule-as-written"} || []};
            }

            my $keeps_hidden = $how eq "+" && $is_hidden{$key};
            my $old = join ",", sort split /\n/, $actual;
            push @diff, "-$key=" . ($is_hidden{$key} ? "(hidden)" : $old),
                "+$key=" . join(",", $keeps_hidden ? ($value, "(hidden)") : @$wanted), "old $key=$old" if !$holds;
            # The type is in the command.
            next if $key eq "type";
            next if !$exists && $value eq "";
            next if $exists && $holds && !$whole && " $always " !~ / ($key|all) /;
            # update_rule in PVE::API2::HA::Rules ignores "--disable 0".
            ($key, $$wanted[0]) = ("delete", $key) if $exists && "$type $key $value" =~ /-affinity disable 0$/;
            push @options, format_options($key, $keeps_hidden, @$wanted);
        }

        # Unset the options and parts.
        for my $key (grep { !$described{$_} } sort keys %unset) {
            my $old = join ",", sort @{delete $has{$key}};
            my @kept = grep { /^([^=]*)/ && !$unset{$key}{$1} } split /,/, $old;
            my $rest = $unset{$key}{""} ? "" : join_parts($key, @kept);
            # These parts alone mean nothing. A retention without a count would be read as keep-all.
            $rest = "" if $rest eq "type=secure" || $key eq "prune-backups" && $rest !~ /=[1-9]/;
            my ($shown_old, $shown_rest) = map { $is_hidden{$key} && $_ ne "" ? "(hidden)" : $_ } $old, $rest;
            push @diff, "-$key=$shown_old", "+$key=$shown_rest", "old $key=$old";
            # The objects in user.cfg take an empty value instead (update_user in PVE::API2::User).
            if ($rest eq "" && $file ne "user.cfg") { push @options, "--delete $key" }
            else { push @options, format_options($key, $shown_rest ne $rest, $rest) }
        }
        # Headers may be secret, and PVE keeps them (update in API2::Cluster::MetricServer).
        for my $key ($exists && $whole ? sort keys %has : ()) {
            next if $described{$key} || $key =~ /^(type|otel-headers)$/;
            push @options, format_options($key, $is_hidden{$key}, @{$has{$key}});
        }
        exit if $exists && !@diff && $always ne "all";
        print "$_\n" for ($exists ? @diff : "new"), @options' \
        "$thing_there" "${thing_always:-}" "$object_file" "$option_defaults" "$@")
    case $thing_differs in other*) other_is=${thing_differs#other } ;; esac
    case $thing_differs in
        '' | new*) thing_lacks='' ;;
        *) thing_lacks=$(printf '%s\n' "$thing_differs" | sed -n '/^[-+][^-]/p') ;;
    esac
    [ -z "$thing_differs" ]
}
