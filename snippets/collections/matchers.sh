# ---------------------------------------------------------------------------
# Notification matchers. Their conditions are either options or, from Proxmox VE 9.3 on, one expression.
# CHAPTER matchers {{ digest }}
{!# want_after applies OBJECT, such as notifications.cfg/errors, once its prerequisites exist. It runs the command
    CREATE or CHANGE with the options WORD.... convert_matcher_expression turns the JSON into lines such as
    "match-severity error". #!}

# want_matcher "PREREQUISITE..." OBJECT CREATE CHANGE WORD...: ensures that the matcher exists. If it has an expression,
# that is compared with the described conditions, and never changed. See want_after.
want_matcher() {
    if [ "$phase" = need ] || ! in_its_cluster '' || ! value_of "$2" expression; then
        want_after "$@"
        return 0
    fi
    matcher_name=${2#*/} matcher_expression=$value described_conditions=''
    # Take the conditions out of the arguments, and apply only the other options.
    for matcher_word in "$@"; do
        shift
        case $matcher_word in
            match-*=* | mode=* | invert-match=*) described_conditions=$described_conditions$matcher_word$line_break ;;
            unset:mode) described_conditions=${described_conditions}mode=all$line_break ;;
            unset:invert-match) described_conditions=${described_conditions}invert-match=0$line_break ;;
            unset:match-*) described_conditions=$described_conditions${matcher_word#*:}=$line_break ;;
            *) set -- "$@" "$matcher_word" ;;
        esac
    done
    want_after "$@"
    if [ -z "$described_conditions" ]; then return 0; fi
    leave_to_people {{ check("matcher.conditions", name=v("$matcher_name")) }} {{ m("matcher.conditions_todo") }} \
        {{ m("matcher.conditions_do", name=v("$matcher_name")) }} \
        has_matcher_conditions "$matcher_expression" "$described_conditions"
}

# has_matcher_conditions EXPRESSION WORDS: returns whether the expression means these options, one KEY=VALUE a line.
has_matcher_conditions() {
    actual=''
    present_conditions=$(printf '%s\n' "$1" | convert_matcher_expression) || return 1
    # shellcheck disable=SC2016 # for perl
    perl -e '
        my ($present_text, $described_text) = @ARGV;
        sub parse {
            my %options;
            for (split /\n/, shift) {
                my ($key, $value) = /^([^ =]+)[ =](.*)/;
                $value = 1 if $value eq "true";
                # The order within a list has no meaning.
                my ($start, $list) = $key eq "match-severity" ? ("", $value) : $value =~ /^(exact:[^=]*=)(.*)/;
                $value = $start . join ",", sort split /\s*,\s*/, $list if defined $list;
                push @{$options{$key}}, $value;
            }
            return map { ($_, join "\n", sort @{$options{$_}}) } keys %options;
        }
        my %present = (mode => "all", "invert-match" => 0, parse($present_text));
        my %described = parse($described_text);
        my @rules = $present_text =~ /^match-/mg;
        delete $described{mode} if @rules < 2;
        exit scalar grep { $present{$_} ne $described{$_} } keys %described' "$present_conditions" "$2"
}
