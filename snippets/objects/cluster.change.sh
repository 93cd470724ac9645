# --- State-changing functions for cluster-wide settings
{!# $thing is the current object, and $thing_by names a wrapper function. Clearing $differs_how and $differs_shown
    keeps the caller "differs" from reporting the change and its diff. $hidden_options has lines "--KEY VALUE".
    $batch_runner is set while a helper process runs the commands, which saves loading Perl modules for each. #!}

# run_in_cluster COMMAND...: runs a Proxmox VE command, through $thing_by if it needs a secret. Its exit status is
# unreliable, so the caller reads the configuration again and reports the result.
run_in_cluster() {
    run "$thing" "${thing_by:-in_utf8}" "$@"
    differs_how='' differs_shown=''
}

# in_utf8 COMMAND...: runs the command in a UTF-8 locale, with %XX escapes decoded. Scripts contain escapes because not
# every shell can read other characters. In comments and names any escape is decoded, elsewhere only non-ASCII ones. In
# the C locale Proxmox VE would lose those characters. Each "--KEY (hidden)" gets its value from $hidden_options.
in_utf8() {
    # A hidden value may be a secret, which stays out of a batch.
    if [ -n "${batch_runner:-}" ] && [ -z "${hidden_options:-}" ]; then
        "$batch_runner" "$@"
    else
        run_decoded '' "$@"
    fi
}

# run_decoded PERL COMMAND...: does the work of in_utf8. The Perl code runs first, with the decoded words in @ARGV.
run_decoded() {
    read_utf8_locale
    perl_before_exec=$1
    shift
    # shellcheck disable=SC2016 # for perl
    hidden=${hidden_options:-} env LC_ALL="$utf8_locale" perl -e '
        my %hidden;
        for (split /\n/, delete $ENV{hidden}) { push @{$hidden{$1}}, $2 if /^(\S+) (.*)/ }
        for (1 .. $#ARGV) {
            $ARGV[$_] = shift @{$hidden{$ARGV[$_ - 1]}} if $ARGV[$_] eq "(hidden)" && $hidden{$ARGV[$_ - 1]};
            if ($ARGV[$_ - 1] =~ /^--(comment|firstname|lastname|description)$/) {
                $ARGV[$_] =~ s/%([0-9A-F]{2})/chr(hex($1))/ge;
            } elsif ($ARGV[$_] !~ /^https?:/) {
                $ARGV[$_] =~ s/%([89A-F][0-9A-F])/chr(hex($1))/ge;
            }
        }' -e "$perl_before_exec;" -e 'exec { $ARGV[0] } @ARGV or exit 127' "$@"
}

# read_utf8_locale: sets $utf8_locale to a UTF-8 locale of this node.
read_utf8_locale() {
    utf8_locale=${utf8_locale:-$(locale -a | grep -i -m 1 -e 'utf-*8')}
}
