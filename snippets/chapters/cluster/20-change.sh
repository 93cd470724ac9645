# --- What changes the cluster

# run_in_cluster COMMAND...: runs one of PVE's own commands, by $thing_by where it needs a secret. Its status is no
# proof: who wants the change reads PVE's files again, and says what came of it.
run_in_cluster() {
    run "$thing" "${thing_by:-in_utf8}" "$@"
    differs_how='' differs_shown=''
}

# in_utf8 COMMAND...: runs it with letters in place of %XX, as which they stand in scripts, for not every shell can read
# them: in text for people any character, elsewhere those that are not ASCII. Under the locale C PVE would lose them.
in_utf8() {
    # shellcheck disable=SC2016 # for perl
    env LC_ALL="$(locale -a | grep -i -m 1 -e 'utf-*8')" perl -e '
        for (1 .. $#ARGV) {
            if ($ARGV[$_ - 1] =~ /^--(comment|firstname|lastname|description)$/) {
                $ARGV[$_] =~ s/%([0-9A-F]{2})/chr(hex($1))/ge;
            } elsif ($ARGV[$_] !~ /^https?:/) {
                $ARGV[$_] =~ s/%([89A-F][0-9A-F])/chr(hex($1))/ge;
            }
        }
        exec { $ARGV[0] } @ARGV or exit 127' "$@"
}
