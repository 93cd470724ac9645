# ---------------------------------------------------------------------------
# Cluster objects: storages, users, options and jobs. Their options are compared by value with the files in /etc/pve.
# CHAPTER objects 4f15cb978ab0812b7d0c1a01822c0fed0f3f7076280fae141cc1f6294f96e657

# The functions work on one object at a time:
#   $thing           its name, such as storage/backup
#   $thing_create    the command that creates it
#   $thing_change    the command that changes it
#   $thing_always    the options that a change passes even if they do not differ, or "all"
#   $thing_more      further arguments of both commands
#   $thing_guard     a function that gets the words if it differs, and decides which of them are applied
#   $thing_differs   set by thing_is: "new" if it is missing, and a line "--OPTION VALUE" for each option to set
#   $other_is        set by thing_is: its present fixed options, if they differ
#   $makes           set if this run manages the cluster's objects; otherwise it only compares them
#   $described       the names of all objects so far

# shellcheck disable=SC2016 # awk text
awk_other_objects='
# --- objects/other_objects.awk
# Prints the names of up to twenty undescribed objects, and the number of the others. The first input line lists the
# described objects. The rest are lines "OBJECT KEY VALUE" of cluster_values, in which each object has the key "type".
# Exclusive lists the kinds to leave out, between spaces.

NR == 1 {
    for (Field = 1; Field <= NF; Field++) Described[$Field] = 1
    next
}

# A permission is not listed beside its undescribed user, group or token. Its key is "HOLDER:ROLE".
$1 ~ /^acl:/ {
    if (!(name_holder($2) in Undescribed)) add_object("acl/" substr($1, 5) ":" $2)
    next
}

# Nor is a token listed beside its undescribed user.
$1 ~ /^token/ && (name_token_owner($1) in Undescribed) {
    Undescribed[$1] = 1
    next
}

# Each datacenter option counts as an object.
$1 == "options" {
    add_object("options/" $2)
    next
}

$2 == "type" { add_object($1) }

END {
    if (Count > 20) Names = Names " (+" (Count - 20) ")"
    print substr(Names, 2)
}

function add_object(name) {
    if (name in Described || name in Undescribed) return
    Undescribed[name] = 1
    if (index(Exclusive, " " get_kind(name) " ")) return
    if (++Count <= 20) Names = Names " " name
}

# The kind is the path of a configuration file, or else the first part of the name.
function get_kind(name) {
    if (!sub(/[.]cfg\/.*/, ".cfg", name)) sub(/\/.*/, "", name)
    return name
}

function name_holder(holder) {
    sub(/:[^:]*$/, "", holder)
    if (holder ~ /^@/) return "group/" substr(holder, 2)
    if (holder ~ /!/) return "token/" holder
    return "user/" holder
}

function name_token_owner(token) {
    sub(/^token/, "user", token)
    sub(/!.*/, "", token)
    return token
}
'

# want_thing OBJECT CREATE CHANGE [FIXED... --] WORD...: ensures that the cluster object exists with these options. Each
# WORD is one of:
#   KEY=VALUE   the option has this value; a list may be in any order
#   KEY:=VALUE  the option is stored with exactly this value, even if that is its default
#   KEY+=PARTS  the list or property string contains these parts; its other parts are kept
#   KEY?=VALUE  the value for a new object; an existing one may have any value
#   unset:KEY   the option is not set; unset:KEY.PART says the same of one part of a property string
#   whole       an update also passes all existing options, because Proxmox VE would drop them or reject it
#   KEY         with "whole": do not pass this option, because it is already in the command
# CREATE and CHANGE are Proxmox VE commands, and get the differing options. They are equal for a built-in object. FIXED
# are options that Proxmox VE cannot change: if one differs, the run is refused with the advice in $other_do.
want_thing() {
    thing=$1 thing_create=$2 thing_change=$3
    # The advice is only for this call.
    thing_do=${other_do:-} other_do=''
    shift 3
    case $thing in user/* | token/*) track_user_returns "$thing" "$@" ;; esac
    if [ "$phase" = need ]; then
        need_matching_fixed_options "$@"
        return 0
    fi
    in_its_cluster "$thing" || return 0
    described="$described$thing "
    # This sets $unset_words to a word unset:KEY for each option that was deleted from the description.
    find_deleted_keys "$@"
    find_reset_keys "$@"
    expect_stated_options "$@"
    # shellcheck disable=SC2086 # split into words on purpose
    set -- "$@" $unset_words
    if [ -n "$pending_resets" ]; then reconcile_with_resets "$@"; else reconcile_thing "$@"; fi
}

# need_matching_fixed_options [FIXED... --] WORD...: requires that $thing, if it exists, has the FIXED options.
need_matching_fixed_options() {
    [ -n "$makes" ] || return 0
    # Without the separator, no option is fixed.
    is_word -- "$*" || return 0
    if thing_is "$@"; then return 0; fi
    [ -n "$other_is" ] || return 0
    if [ -z "$thing_do" ]; then
        thing_api_path=${thing_change#pvesh set }
        thing_api_path=${thing_api_path%% --*}
        thing_do="Proxmox VE cannot change these settings. Choose another name, or remove the existing object manually and run apply again: pvesh delete $thing_api_path"
    fi
    need_failed --fault "thing.other|thing=$thing|found=$other_is" "$thing already exists with settings that cannot be changed: $other_is" "$thing_do"
}

# reconcile_thing [FIXED... --] WORD...: compares $thing with the words, changes it if this run may, and reports the
# result. It compares again after a change: another administrator may have just created the object with other options.
reconcile_thing() {
    thing_before=''
    until thing_is "$@"; do
        if [ -n "$other_is" ]; then
            # The script that manages the object has reported this as a failed requirement, unless its apply has only
            # now started pve-cluster. On the other nodes, is_made_here succeeds only in verify.
            if { [ -z "$makes" ] || is_applying; } && is_made_here; then
                failed --fault "thing.other|thing=$thing|found=$other_is" "$thing already exists with settings that cannot be changed: $other_is"
            fi
            return 0
        fi
        if [ -n "${thing_guard:-}" ]; then
            "$thing_guard" "$@"
            return 0
        fi
        if [ "$thing_differs" = "$thing_before" ]; then
            # The command has succeeded, but had no effect.
            report_outcome false
            return 0
        fi
        thing_before=$thing_differs
        make_thing || return 0
    done
    if [ -n "$thing_before" ]; then
        report_outcome true
    else
        same "$thing"
    fi
    note_applied_keys
    if is_cluster_state_unknown; then conditionally plan_all_values "$@"; fi
}

# is_new_thing: returns whether thing_is has found that $thing does not exist.
is_new_thing() {
    case $thing_differs in
        new*) return 0 ;;
        *) return 1 ;;
    esac
}

# want_realm_thing realm/NAME CREATE CHANGE FIXED... -- WORD...: ensures that the authentication realm exists with these
# options. See want_thing.
want_realm_thing() {
    other_do="Proxmox VE cannot change this setting of a realm. Put the current value in the description, or use another name. To recreate the realm manually: pveum realm delete ${1#realm/}, then apply. Its users are kept, but cannot log in until then; its bind password is deleted."
    want_thing "$@"
}

# plan_all_values WORD...: plans to set every described value of $thing, although it seems to have them already. The
# values in the local /etc/pve prove nothing if a join will replace it, or if pmxcfs has yet to start.
plan_all_values() {
    # "conditionally" runs this in a subshell, so the variable needs no reset.
    thing_always=all
    thing_is "$@" || make_thing
}

# make_thing: calls change_thing with the options that thing_is has found, and $thing_more. Fails if no change was made,
# as in check and verify.
make_thing() {
    thing_command=$thing_change
    if is_new_thing; then thing_command=$thing_create; fi
    # The command is collected in "$@", because a value may contain spaces.
    # shellcheck disable=SC2086 # split into words on purpose
    set -- $thing_command
    while IFS= read -r thing_line; do
        thing_option=${thing_line%% *}
        thing_option_value=${thing_line#* }
        case $thing_option in
            --*) set -- "$@" "$thing_option" "$thing_option_value" ;;
        esac
    done <<END
$thing_differs
END
    prepare_thing_report
    # shellcheck disable=SC2086 # split into words on purpose
    change_thing "$@" ${thing_more:-}
    thing_status=$?
    described_details='' changed_object='' has_unknown_values='' thing_details='' hidden_options=''
    return "$thing_status"
}

# prepare_thing_report: sets the variables that decide what the output and a plan show of the change of $thing.
prepare_thing_report() {
    changed_object=$thing
    if is_making_plan && is_cluster_state_unknown; then has_unknown_values=yes; fi
    if uses_plan; then thing_details=$(print_thing_details); fi
    # A line "hidden --OPTION VALUE" has a value that must not be shown.
    case $thing_differs in
        *'hidden '*) hidden_options=$(printf '%s\n' "$thing_differs" | sed -n 's/^hidden //p') ;;
        *) hidden_options='' ;;
    esac
    # A description has no secrets, so a plan shows described values unfiltered. $described_details names these lines:
    #   +            the new values
    #   run, title   the command and the title. Those of an update can repeat present values, and stay filtered
    # A site's step can pass any value, so all its lines stay filtered.
    case $step in
        site-*) return 0 ;;
    esac
    described_details=+
    if is_new_thing; then described_details='+ run title'; fi
}

# print_thing_details: prints further plan lines for $thing: the checksums of the values that the change replaces.
# If the cluster's state is unknown, a planned creation may turn out to be an update, or the reverse. It then prints
# that other command as "may-run" instead.
print_thing_details() {
    if [ -z "${has_unknown_values:-}" ]; then
        printf '%s\n' "$thing_differs" | sed -n 's/^old //p' | print_value_checksums
    elif [ -z "$thing_change" ] || [ "$thing_create" = "$thing_change" ]; then
        return 0
    elif is_new_thing; then
        printf 'may-run %s\n' "$thing_change"
    else
        printf 'may-run %s\n' "$thing_create"
    fi
}

# value_of OBJECT KEY: sets $value to the value of the option. Fails if it is not set. Each object has the key "type",
# so that key tests whether it exists.
value_of() {
    value=$(cluster_values "$1" "$2")
    [ -n "$value" ]
}

# want_cluster_options WORD...: ensures that the datacenter options have these values, and no deleted ones.
want_cluster_options() {
    want_thing options 'pvesh set /cluster/options' 'pvesh set /cluster/options' "$@"
    # Each word KEY=VALUE adds the name options/KEY.
    described=$described$(printf ' options/%s\n' "$@" | sed 's/[+?:]*=.*/ /' | tr -d '\n')
    tell_others options
}

# want_no_deleted_options: unsets the deleted datacenter options, if the description has no other ones.
want_no_deleted_options() {
    if has_described_record; then
        want_thing options 'pvesh set /cluster/options' 'pvesh set /cluster/options'
    elif [ "$phase" = want ]; then
        same options
    fi
}

# tell_others KIND...: makes verify list up to twenty objects of these kinds that are not described. The step
# "exclusive" reports those of its own kinds, and the deleted ones.
tell_others() {
    is_verifying || return 0
    in_its_cluster '' || return 0
    others=$({
        # The list of described objects may be too long for a command-line argument.
        printf '%s\n' "$described $(read_described_lines object | tr '\n' ' ')"
        for others_kind in "$@"; do
            cluster_values "$others_kind"
        done
    } | awk -v Exclusive=" ${exclusive_kinds:-} " "$awk_other_objects")
    if [ -n "$others" ]; then note "also: ""not in the description, left unchanged: $others"; fi
}

# --- Comparing the current object, $thing, with its described options. Each WORD is one of these; see want_thing:
#   KEY=VALUE   in any order      KEY:=VALUE   exactly      KEY+=PARTS   at least      KEY?=VALUE   for a new object
#   unset:KEY[.PART]              whole: an update also passes all present options
# The Perl program reads the present options as "shown|hidden|default KEY VALUE".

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

# --- Deleted keys. The cluster's record has a line "key OBJECT OPTION" for each resettable option that has been
# applied, and since 0.10.0 a line "value OBJECT OPTION CHECKSUM"
#
# $thing is the current object, and each WORD one of its described options, KEY=VALUE. A recorded option that is no
# longer described is unset, unless someone has given it another value since.

# shellcheck disable=SC2016 # awk text
awk_key_checksums='
# --- objects/key_checksums.awk
# Prints "OBJECT OPTION[.PART] CHECKSUM" for each key. The input has the output of cluster_values, and then the keys as
# "key OBJECT OPTION[.PART]".

$1 != "key" { Values[$1, $2] = Values[$1, $2] "," substr($0, length($1 $2) + 3) }
$1 == "key" && NF == 3 { print $2, $3, compute_checksum(get_key_value($2, $3)) }

function get_key_value(object, key,    names, value) {
    if (split(key, names, "[.]") == 1) return Values[object, key] ""
    value = Values[object, names[1]]
    return match(value, "," names[2] "=[^,]*") ? substr(value, RSTART, RLENGTH) : ""
}
'

# set_resettable_options: sets $resettable_options to the options of $thing that are unset when their keys are deleted.
set_resettable_options() {
    case $thing in
        'options'*) resettable_options='description email_from language keyboard console max_workers
            bwlimit.default bwlimit.clone bwlimit.migration bwlimit.move
            bwlimit.restore tag-style.color-map tag-style.ordering tag-style.shape
            location location.name' ;;
        'storage/'*) resettable_options='bwlimit.default bwlimit.clone bwlimit.migration bwlimit.move
            bwlimit.restore max-protected-backups saferemove_throughput' ;;
        'realm/'*) resettable_options='comment' ;;
        'group/'*) resettable_options='comment' ;;
        'user/'*) resettable_options='comment firstname lastname email' ;;
        'token/'*) resettable_options='comment' ;;
        'pool/'*) resettable_options='comment' ;;
        'job/'*) resettable_options='comment notes-template mailto mode bwlimit ionice
            performance.max-workers pigz zstd' ;;
        'replication.cfg/'*) resettable_options='comment rate' ;;
        'ha/groups.cfg/'*) resettable_options='comment' ;;
        'ha/resources.cfg/'*) resettable_options='comment' ;;
        'ha/rules.cfg/'*) resettable_options='comment' ;;
        'notifications.cfg/'*) resettable_options='comment author from-address mailto mailto-user' ;;
        'mapping/pci.cfg/'*) resettable_options='description' ;;
        'mapping/usb.cfg/'*) resettable_options='description' ;;
        'mapping/directory.cfg/'*) resettable_options='description' ;;
        'sdn/vnets.cfg/'*) resettable_options='alias' ;;
        *) resettable_options='' ;;
    esac
}

# find_deleted_keys WORD...: compares the words of want_thing with the record. Sets $unset_words to the further words
# that unset the deleted options of $thing, and $object_keys to its lines in the record once it is as described.
find_deleted_keys() {
    unset_words='' object_keys=''
    # Several custom steps may each describe some options of one object.
    case $step in site-*) return 0 ;; esac
    set_resettable_options
    for resettable_option in $resettable_options; do
        if is_option_unset "$resettable_option" "$@"; then continue; fi
        if ! is_option_described "$resettable_option" "$@"; then
            if ! is_key_recorded "$resettable_option" || ! is_option_set "$resettable_option"; then continue; fi
            if ! has_applied_value "$resettable_option"; then
                warn_of_foreign_value "$resettable_option"
                continue
            elif [ -z "${secret:-}" ] || ! follows_old_format; then # "secret" takes no plan
                unset_words="$unset_words unset:$resettable_option"
                continue
            fi
        fi
        object_keys="$object_keys$thing $resettable_option$line_break"
    done
}

# is_option_described OPTION[.PART] WORD...: returns whether one of the words gives the option or its part a value.
is_option_described() {
    sought_option=${1%%.*} sought_part=''
    case $1 in *.*) sought_part=,${1#*.}= ;; esac
    shift
    for option_word in "$@"; do
        case $option_word in "$sought_option"=* | "$sought_option"[:+]=*) ;; *) continue ;; esac
        case ,${option_word#*=} in *"$sought_part"*) return 0 ;; esac
    done
    return 1
}

# is_option_unset OPTION[.PART] WORD...: returns whether one of the words unsets the option, or a part of it.
is_option_unset() {
    unset_word=unset:$1
    shift
    for option_word in "$@"; do
        case $option_word in "$unset_word" | "$unset_word".*) return 0 ;; esac
    done
    return 1
}

# is_option_set OPTION[.PART]: returns whether $thing has a value for the option or its part.
is_option_set() {
    value_of "$thing" "${1%%.*}" && is_option_described "$1" "${1%%.*}=$value"
}

# is_key_recorded OPTION[.PART]: returns whether the record has this option of $thing. Each step reads the record once.
is_key_recorded() {
    if [ "${recorded_keys_step:-}" != "$step" ]; then
        recorded_keys=$line_break$(read_described_lines key)$line_break recorded_keys_step=$step
        if has_deleted_imports; then
            recorded_keys=$recorded_keys$(list_imminent_records | sed -n 's/^key //p')$line_break
        fi
    fi
    case $recorded_keys in *"$line_break$thing $1$line_break"*) return 0 ;; esac
    return 1
}

# has_applied_value OPTION[.PART]: returns whether this option of $thing has the recorded checksum, if there is one.
has_applied_value() {
    recorded_values=$line_break$(read_described_lines value)$line_break
    case $recorded_values in *"$line_break$thing $1 "*) ;; *) return 0 ;; esac
    case $recorded_values in *"$line_break$(print_key_checksums "$thing $1")$line_break"*) return 0 ;; esac
    return 1
}

# warn_of_foreign_value OPTION[.PART]: names a deleted key that stays. It leaves the record with the next apply.
warn_of_foreign_value() {
    if [ "$call" = verify ] || [ -z "$makes" ]; then return 0; fi
    value_owner=$thing
    if [ "$thing" = options ]; then value_owner='[datacenter]'; fi
    foreign_key=$(printf '%s' "$1" | sed 's/^location$/&_latitude/; y/.-/__/')
    note_warning "$1 of $value_owner is no longer described. Its value stays, because it was changed outside pvegen."" ""To delete the option, write unset = [\"$foreign_key\"]."
}

# print_key_checksums KEYS: prints each line "OBJECT OPTION" with the checksum of its present value. It reads each file
# only once.
print_key_checksums() {
    # Reduce each object to its file or its kind. Groups, pools and tokens are in the users' file.
    key_sources=$(printf '%s\n' "$1" | awk 'NF == 2 {
        if (!sub(/[.]cfg\/.*/, ".cfg")) sub(/[\/ ].*/, "")
        sub(/^(group|pool|token)$/, "user")
        if (!seen[$0]++) print
    }')
    {
        for key_source in $key_sources; do cluster_values "$key_source"; done
        printf '%s\n' "$1" | sed 's/^/key /'
    } | awk "$awk_checksum$awk_key_checksums"
}

# note_applied_keys: adds $thing, which is as described now, and its keys to those that the step will record.
note_applied_keys() {
    if [ "$call" != apply ] || [ -z "$makes" ]; then return 0; fi
    case $step in site-*) return 0 ;; esac
    add_applied_keys "$thing" "$object_keys" print_key_checksums
}

# --- The present values of an object, and which of them may be shown

# Each line is "FILE OPTION,OPTION... [FORM]". Any other option, or a value of another form, may hold a credential.
harmless_options="storage.cfg base,blocksize,content,data-pool,datastore,disable,domain,export,fingerprint,fs-name,fuse,is_mountpoint,iscsiprovider,krbd,maxfiles,mkdir,monhost,namespace,nocow,nodes,path,pool,port,portals,prune-backups,saferemove,share,shared,smbversion,sparse,subdir,subsysnqn,target,thinpool,vgname,bwlimit,comstar_hg,comstar_tg,content-dirs,create-base-path,create-subdirs,fast-io-fail-tmo,format,lio_tpg,managed-multipath,max-protected-backups,mountpoint,nowritecache,on-volume-remove,preallocation,saferemove-stepsize,saferemove_throughput,skip-cert-verification,snapshot-as-volume-chain,tagged_only,zfs-base-path
storage.cfg portal,server ^([][A-Za-z0-9._:-]+)\$
storage.cfg username ^([^%<]+)\$
storage.cfg options ^(([a-z][a-z0-9_]*|(acdirmax|acdirmin|acregmax|acregmin|actimeo|addr|backupgid|backupuid|bsize|cache|clientaddr|closetimeo|cred|credentials|cruid|dir_mode|dom|domain|echo_interval|file_mode|gid|handletimeout|iocharset|ip|local_lock|lookupcache|max_channels|max_connect|max_credits|minorversion|mounthost|mountport|mountproto|mountvers|namlen|nconnect|nfsvers|port|proto|rasize|retrans|retry|rsize|sec|timeo|uid|vers|workgroup|wsize|xprtsec)=[A-Za-z0-9._:/+-]+)(,([a-z][a-z0-9_]*|(acdirmax|acdirmin|acregmax|acregmin|actimeo|addr|backupgid|backupuid|bsize|cache|clientaddr|closetimeo|cred|credentials|cruid|dir_mode|dom|domain|echo_interval|file_mode|gid|handletimeout|iocharset|ip|local_lock|lookupcache|max_channels|max_connect|max_credits|minorversion|mounthost|mountport|mountproto|mountvers|namlen|nconnect|nfsvers|port|proto|rasize|retrans|retry|rsize|sec|timeo|uid|vers|workgroup|wsize|xprtsec)=[A-Za-z0-9._:/+-]+))*)\$
domains.cfg autocreate,base_dn,bind_dn,case-sensitive,check-connection,client-id,comment,default,domain,filter,groups-claim,mode,port,scopes,secure,user_attr,username-claim,verify,capath,sslversion,user_classes,group_classes,group_dn,group_filter,group_name_attr,sync_attributes,sync-defaults-options,acr-values,audiences,groups-autocreate,groups-overwrite,prompt,query-userinfo
domains.cfg server1,server2 ^([][A-Za-z0-9._:-]+)\$
domains.cfg issuer-url ^((https?://)?([A-Za-z0-9._-]+|[][][0-9A-Fa-f:]+[][])(:[0-9]+)?(/[A-Za-z0-9._~/-]*)?|[0-9A-Fa-f:]+)\$
domains.cfg tfa ^((type=oath|(digits|step)=[0-9]+)(,(type=oath|(digits|step)=[0-9]+))*)\$
domains.cfg cert,certkey ^(/[A-Za-z0-9._/-]+)\$
user.cfg comment,email,enable,expire,firstname,groups,lastname,network,path,privs,privsep,propagate,roles,storage,tokens,users,vms
jobs.cfg all,comment,compress,dow,dumpdir,enabled,exclude,mailto,maxfiles,mode,node,notes-template,notification-policy,notification-target,pool,prune-backups,quiet,realm,remove-vanished,schedule,scope,starttime,stop,storage,vmid,enable-new,bwlimit,exclude-path,fleecing,ionice,lockwait,mailnotification,notification-mode,pbs-change-detection-mode,performance,pigz,protected,remove,repeat-missed,stdexcludes,stopwait,tmpdir,zstd
jobs.cfg script ^(/[A-Za-z0-9._/-]+)\$
datacenter.cfg console,crs,description,email_from,ha,keyboard,language,mac_prefix,max_workers,migration,migration_unsecure,next-id,bwlimit,consent-text,fencing,location,notify,registered-tags,replication,tag-style,token-policy,u2f,user-tag-access,webauthn
datacenter.cfg http_proxy ^((https?://)?([A-Za-z0-9._-]+|[][][0-9A-Fa-f:]+[][])(:[0-9]+)?(/[A-Za-z0-9._~/-]*)?|[0-9A-Fa-f:]+)\$
corosync.conf algorithm,cluster_name,config_version,expected_votes,host,ip_version,knet_link_priority,link_mode,linknumber,model,name,nodeid,provider,quorum_votes,ring0_addr,ring1_addr,ring2_addr,ring3_addr,ring4_addr,ring5_addr,ring6_addr,ring7_addr,ringnumber,token_coefficient,transport,two_node,votes,allow_downscale,auto_tie_breaker,debug,last_man_standing,mcastport,rrp_mode,secauth,tls,to_syslog,token,version,wait_for_all
ha/groups.cfg comment,nodes,nofailback,restricted
ha/resources.cfg auto-rebalance,comment,failback,group,max_relocate,max_restart,state
ha/rules.cfg affinity,comment,disable,nodes,order,resources,strict
status.cfg disable,influxdbproto,max-body-size,mtu,otel-compression,otel-max-body-size,otel-protocol,otel-resource-attributes,otel-timeout,otel-verify-ssl,port,proto,timeout,verify-certificate
status.cfg server ^([][A-Za-z0-9._:-]+)\$
status.cfg api-path-prefix,bucket,organization,otel-path,path ^([A-Za-z0-9._~/ -]+)\$
notifications.cfg author,comment,disable,expression,from-address,invert-match,mailto,mailto-user,match-calendar,match-field,match-severity,method,mode,origin,port,target,username
notifications.cfg server ^((https?://)?([A-Za-z0-9._-]+|[][][0-9A-Fa-f:]+[][])(:[0-9]+)?(/[A-Za-z0-9._~/-]*)?|[0-9A-Fa-f:]+)\$
replication.cfg comment,disable,rate,remove_job,schedule,skip-freeze-fs,source,target
mapping/pci.cfg description,live-migration-capable,map,mdev
mapping/usb.cfg description,map
mapping/directory.cfg description,map
sdn/controllers.cfg asn,bgp-mode,bgp-multipath-as-path-relax,ebgp,ebgp-multihop,fabric,isis-domain,isis-ifaces,isis-net,loopback,node,nodes,peer-group-name,peers,route-map-in,route-map-out
sdn/ipams.cfg fingerprint,section
sdn/ipams.cfg url ^((https?://)?([A-Za-z0-9._-]+|[][][0-9A-Fa-f:]+[][])(:[0-9]+)?(/[A-Za-z0-9._~/-]*)?|[0-9A-Fa-f:]+)\$
sdn/dns.cfg fingerprint,reversemaskv6,ttl
sdn/dns.cfg url ^((https?://)?([A-Za-z0-9._-]+|[][][0-9A-Fa-f:]+[][])(:[0-9]+)?(/[A-Za-z0-9._~/-]*)?|[0-9A-Fa-f:]+)\$
sdn/zones.cfg advertise-subnets,bridge,bridge-disable-mac-learning,controller,ct-zone,dedicated-vrf,dhcp,disable-arp-nd-suppression,dns,route,dnszone,exitnodes,exitnodes-local-routing,exitnodes-primary,fabric,ipam,mac,mtu,nodes,peers,reversedns,rt-import,secondary-controllers,tag,vlan-protocol,vrf-vxlan,vxlan-port
sdn/vnets.cfg alias,isolate-ports,tag,vlanaware,zone
sdn/subnets.cfg dhcp-dns-server,dhcp-range,dnszoneprefix,gateway,snat,vnet
priv/acme/plugins.cfg api,disable,nodes,validation-delay
priv/acme mailto,tos
priv/acme directory ^((https?://)?([A-Za-z0-9._-]+|[][][0-9A-Fa-f:]+[][])(:[0-9]+)?(/[A-Za-z0-9._~/-]*)?|[0-9A-Fa-f:]+)\$"

# The meaning of missing options. Each line is "FILE OPTION VALUE", or "FILE OPTION+ PARTS" for a property string.
option_defaults='datacenter.cfg crs+ ha=basic,ha-rebalance-on-start=0,ha-auto-rebalance=0,ha-auto-rebalance-threshold=30,ha-auto-rebalance-method=bruteforce,ha-auto-rebalance-hold-duration=3,ha-auto-rebalance-margin=10
datacenter.cfg next-id+ unique=0,enforce=0
datacenter.cfg token-policy+ require-expiry=0,default-to-max-lifetime=0,disallow-expiry-extension=0,allow-extension-on-regenerate=0,require-privilege-separation=0
datacenter.cfg tag-style+ case-sensitive=0,ordering=alphabetical,shape=circle
datacenter.cfg webauthn+ allow-subdomains=1
storage.cfg on-volume-remove+ discard=0
storage.cfg prune-backups+ keep-last=0,keep-hourly=0,keep-daily=0,keep-weekly=0,keep-monthly=0,keep-yearly=0
jobs.cfg enabled 1
jobs.cfg mode snapshot
jobs.cfg prune-backups+ keep-last=0,keep-hourly=0,keep-daily=0,keep-weekly=0,keep-monthly=0,keep-yearly=0
domains.cfg case-sensitive 1
domains.cfg mode ldap
domains.cfg username-claim sub
replication.cfg schedule */15
ha/resources.cfg auto-rebalance 1
ha/resources.cfg failback 1
ha/resources.cfg max_relocate 1
ha/resources.cfg max_restart 1
ha/resources.cfg state started
ha/rules.cfg affinity positive
status.cfg influxdbproto udp
status.cfg otel-verify-ssl 1
status.cfg proto udp
status.cfg timeout 1
status.cfg verify-certificate 1
sdn/controllers.cfg bgp-mode auto'

# shellcheck disable=SC2016 # awk text
awk_harmless='
# --- shared/harmless.awk
# Decides whether the value of an option may leave the node. pvegen/pve/harmless.toml declares that.
#
# HarmlessForm[FILE, OPTION]: the regular expression that a value must match; empty for any value.

# TEXT has the lines "FILE OPTION,OPTION... [FORM]" of format_harmless_options in pvegen/pve/harmless.py.
function load_harmless_options(text,    lines, line_count, i, words, options, count, form) {
    line_count = split(text, lines, "\n")
    for (i = 1; i <= line_count; i++) {
        split(lines[i], words, " ")
        form = substr(lines[i], length(words[1] words[2]) + 3)
        for (count = split(words[2], options, ","); count > 0; count--) HarmlessForm[words[1], options[count]] = form
    }
}

function is_harmless(file, option, value) {
    if (!((file, option) in HarmlessForm)) return 0
    return HarmlessForm[file, option] == "" || value ~ HarmlessForm[file, option]
}
'
# shellcheck disable=SC2016 # awk text
awk_present_values='
# --- objects/present_values.awk
# Reads "OBJECT KEY VALUE" for the options of an object in the file File, and prints "shown|hidden KEY VALUE".

BEGIN { load_harmless_options(ENVIRON["declared"]) }

{ print_option($2, substr($0, length($1 $2) + 3)) }

function print_option(key, value) {
    print (key == "type" || is_harmless(File, key, value) ? "shown" : "hidden"), key, value
}
'

# list_present_values OBJECT: prints "shown|hidden KEY VALUE" for each option of the object. Only a value that is marked
# as shown may appear in output, a log or a plan.
list_present_values() {
    set_object_file "$1"
    cluster_values "$1" | declared=$harmless_options awk -v File="$object_file" "$awk_harmless$awk_present_values" |
        hide_undescribed_notes "$1"
}

# hide_undescribed_notes OBJECT <VALUES: hides the datacenter's notes, which may contain logins, until we have set them.
hide_undescribed_notes() {
    if [ "$1" = options ] && ! is_key_recorded description; then sed 's/^shown description /hidden description /'; else cat; fi
}

# set_object_file OBJECT: sets $object_file to the file in /etc/pve whose declarations apply to the object.
set_object_file() {
    case $1 in
        storage/*) object_file=storage.cfg ;;
        realm/*) object_file=domains.cfg ;;
        job/* | sync/* | cron/*) object_file=jobs.cfg ;;
        options) object_file=datacenter.cfg ;;
        *.cfg/*) object_file=${1%%.cfg/*}.cfg ;;
        *) object_file=user.cfg ;;
    esac
}

# list_default_values OBJECT: prints "default KEY VALUE" for each option that a built-in object has while it is missing
# from its file. Proxmox VE writes them there with the next change of any object in that file. They follow parse_config
# in PVE::Storage::Plugin and PVE::Auth::Plugin, userconfig_force_defaults, and DEFAULT_CONFIG of proxmox-notify.
list_default_values() {
    case $1 in
        storage/local)
            case ${pve_version:-} in
                4.* | 5.[0-3]*) set -- images,iso,rootdir,vztmpl ;;
                [56].*) set -- images,iso,rootdir,snippets,vztmpl ;;
                *) set -- backup,images,iso,rootdir,snippets,vztmpl ;;
            esac
            set -- "content $1" 'path /var/lib/vz' 'prune-backups keep-all=1' 'maxfiles 0'
            ;;
        user/root@pam) set -- 'enable 1' ;;
        realm/pam) set -- 'comment Linux PAM standard authentication' ;;
        realm/pve) set -- 'comment Proxmox VE authentication server' ;;
        notifications.cfg/mail-to-root) set -- "comment Send mails to root@pam's email address" 'mailto-user root@pam' ;;
        notifications.cfg/default-matcher)
            set -- 'comment Route all notifications to mail-to-root' 'mode all' 'target mail-to-root'
            ;;
        *) return 0 ;;
    esac
    printf 'default %s\n' "$@"
}

# --- Deleted keys whose default is the safer value. Resetting one counts as a removal, which only "apply --plan" makes.
# They are in the cluster's record like the keys that are unset. A RESET is OPTION[.PART]=DEFAULT, or OPTION to unset it

# find_reset_keys WORD...: sets $pending_resets for the deleted keys of $thing that still have their applied value, and
# adds its described keys of this kind to $object_keys.
find_reset_keys() {
    pending_resets=''
    case $step in site-*) return 0 ;; esac
    case $thing in
        'storage/'*) possible_resets='skip-cert-verification=0' ;;
        'realm/'*) possible_resets='autocreate=0 audiences' ;;
        'token/'*) possible_resets='privsep=1' ;;
        'options'*) possible_resets='migration.type=secure replication.type=secure token-policy.allow-extension-on-regenerate=0 token-policy.default-to-max-lifetime=0' ;;
        'job/'*) possible_resets='enabled=1 exclude exclude-path node' ;;
        'replication.cfg/'*) possible_resets='disable=0 skip-freeze-fs=0' ;;
        'status.cfg/'*) possible_resets='verify-certificate=1 otel-verify-ssl=1' ;;
        *) return 0 ;;
    esac
    for possible_reset in $possible_resets; do
        reset_option=${possible_reset%%=*}
        if is_option_described "$reset_option" "$@"; then
            object_keys="$object_keys$thing $reset_option$line_break"
        elif is_option_unset "$reset_option" "$@"; then
            continue
        elif ! is_key_recorded "$reset_option" || ! differs_from_default "$possible_reset" "$@"; then
            continue
        elif has_applied_value "$reset_option"; then
            pending_resets="$pending_resets $possible_reset"
        else
            warn_of_foreign_value "$reset_option"
        fi
    done
}

# differs_from_default RESET WORD...: returns whether $thing exists, and the reset would change it.
differs_from_default() {
    # Proxmox VE drops a job's exclusions when it gets guests or a pool (update_job in PVE::API2::Backup).
    if [ "$1" = exclude ] && { is_option_described vmid "$@" || is_option_described pool "$@"; }; then return 1; fi
    ! adding_resets "$1" thing_is && [ -n "$thing_lacks" ]
}

# adding_resets RESETS COMMAND...: runs the command with further words for these resets.
adding_resets() {
    added_resets=$1
    shift
    for added_reset in $added_resets; do
        case $added_reset in
            *.*=*) reset_word=${added_reset%%.*}+=${added_reset#*.} ;;
            *=*) reset_word=$added_reset ;;
            *) reset_word=unset:$added_reset ;;
        esac
        # One word must have all parts of a property string.
        for given_word in "$@"; do
            shift
            case $given_word in
                "${added_reset%%.*}"+=*) reset_word=$reset_word,${given_word#*=} ;;
                *) set -- "$@" "$given_word" ;;
            esac
        done
        set -- "$@" "$reset_word"
    done
    "$@"
}

# reconcile_with_resets WORD...: calls reconcile_thing with $pending_resets, or leaves those to a plan.
reconcile_with_resets() {
    reset_names=$(printf '%s\n' "${pending_resets# }" | sed 's/=[^ ]*//g; s/ /,/g')
    if is_judged_here && ! has_consent "${removed_part:-$thing/$reset_names}"; then
        report_withheld_resets
        for withheld_reset in $pending_resets; do
            object_keys="$object_keys$thing ${withheld_reset%%=*}$line_break"
        done
        reconcile_thing "$@"
    elif [ -n "${removed_part:-}" ]; then
        adding_resets "$pending_resets" reconcile_thing "$@"
    else
        removed_part=$thing/$reset_names removal_effect='returns to its default; to keep the value, describe it again'
        # The consent to the change of a job or storage also covers any pruning.
        if [ -n "${thing_guard:-}" ]; then
            irreversible adding_resets "$pending_resets" reconcile_thing "$@"
        else
            adding_resets "$pending_resets" reconcile_thing "$@"
        fi
        removed_part=''
    fi
}

# report_withheld_resets: reports the resets that wait for a plan.
report_withheld_resets() {
    if [ -n "${secret:-}" ]; then return 0; fi
    adding_resets "$pending_resets" thing_is
    report_waiting_removal "$thing/$reset_names" 'return the deleted key to its default' \
        --fault "thing.not_reset|thing=$thing|options=$reset_names" "$thing still has the value of a deleted key: $reset_names" \
        diff "$thing_lacks" help "To keep the value, describe it again. Otherwise reset it on $maker: sh $maker.sh plan FILE; sh $maker.sh apply --plan FILE"
}

# expect_stated_options WORD...: calls expect_stated_key for each option of $thing that can have an unsafe value.
expect_stated_options() {
    case $step:$thing in
        site-*) return 0 ;;
        *:'storage/'*) judged_options='shared smbversion' ;;
        *:'realm/'*) judged_options='groups-claim groups-autocreate sslversion' ;;
        *:'job/'*) judged_options='script notification-mode' ;;
        *:'status.cfg/'*) judged_options='influxdbproto otel-protocol' ;;
        *:'notifications.cfg/'*) judged_options='mode disable' ;;
        *) return 0 ;;
    esac
    for judged_option in $judged_options; do
        find_stated_value "$judged_option" "$@"
        if is_option_unset "$judged_option" "$@"; then
            expect_stated_key "$thing" "${thing%%/*}.$judged_option" '' print_inherited_value "$thing" "$judged_option"
        else
            expect_stated_key "$thing" "${thing%%/*}.$judged_option" "$found_stated_value" \
                cluster_values "$thing" "$judged_option"
        fi
    done
}

# print_inherited_value OBJECT OPTION: prints the undescribed value that takes effect once the option is unset. Only a
# backup job inherits one.
print_inherited_value() {
    case $1:$2 in job/*:script) ;; *) return 0 ;; esac
    # The store has the lines of /etc/vzdump.conf that a [[file]] has written. One that is about to change is unknown.
    if will_provide change /etc/vzdump.conf || will_provide original /etc/vzdump.conf; then return 0; fi
    grep -q -s -E -e '^(written )?script:' "$state_dir/written/etc/vzdump.conf" "$state_dir/lines/etc/vzdump.conf" ||
        print_default_hook
}

# --- Reading the options of cluster objects from /etc/pve, in one spelling for all versions of Proxmox VE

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

