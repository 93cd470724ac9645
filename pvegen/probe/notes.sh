# omit_undescribed_notes <FACTS: hides the notes of the node and of the datacenter, unless a node script has applied
# them. People keep logins there, in forms that no pattern recognizes.
omit_undescribed_notes() {
    # shellcheck disable=SC2012 # these names have no special characters
    latest_index=$(ls -t /var/lib/pvegen/*/index 2>/dev/null | head -n 1)
    undescribed_notes=''
    grep -q -s -e '^node-options description ' "${latest_index%/index}/entries" || undescribed_notes=node-option
    grep -q -s -x -e 'key options description' /etc/pve/pvegen-described || undescribed_notes="$undescribed_notes option"
    awk -v undescribed=" $undescribed_notes " '
        $2 !~ /^description:?$/ || !index(undescribed, " " $1 " ") { print; next }
        !is_printed[$1]++ { print $1, $2, "<hidden>" }'
}

# withhold_passwords <FACTS: replaces each note or comment in which pvegen would recognize a password. The replacement
# looks like a password too, so "pvegen import" and "pvegen pull" leave that text alone.
# The first line of $password_patterns matches the values that are no password. Each other line is a way to write one:
# the length from which a mix of letters and digits counts (0 for any value), and a pattern.
withhold_passwords() {
    # shellcheck disable=SC2016 # for perl
    PATTERNS=$password_patterns perl -e '
        my ($no_password, $random, @form_lines) = split /\n/, $ENV{PATTERNS};
        my @forms = map { my ($length, $pattern) = split / /, $_, 2; [$length, qr/$pattern/iu] } @form_lines;

        sub has_password {
            my ($line) = @_;
            my $least_length = $line =~ m{^\s*(#|;|//)} ? 8 : 0;
            for my $form (@forms) {
                my ($length, $pattern) = @$form;
                $length = $least_length if $length < $least_length;
                while ($line =~ /$pattern/g) {
                    my ($value, $start) = ($+{value}, $-[0]);
                    next if $value =~ /^(?:$no_password)/iu;
                    next if substr($line, 0, $start) =~ /\$\{?\w*$/u;
                    return 1 if !$length || length($value) >= $length && $value =~ /^$random/u;
                }
            }
            return 0;
        }

        sub withhold {
            my ($text) = @_;
            (my $decoded = $text) =~ s/%([0-9A-F]{2})/chr hex $1/gie;
            utf8::decode($decoded);
            return (grep { has_password($_) } split /\r?\n/, $decoded) ? "password=withheld" : $text;
        }

        my $holder = qr/storage|realm|job|option|node-option|object \S+/;
        while (<STDIN>) {
            s/^((?:$holder) (?:comment|description|notes-template|alias):? )(.*)/$1 . withhold("$2")/e;
            s/^(firewall-comment [^#]*# ?)(.*)/$1 . withhold("$2")/e;
            s/(?<=:)([^:\n]+)/withhold("$1")/ge if /^account /;
            print;
        }'
}
