# ---------------------------------------------------------------------------
# Ordering a node's certificate. ACME servers limit the number of orders, so a valid certificate for the node's domains
# is always kept. The daily job of $acme_timer renews it.
# want_acme_domains has set $acme_settings, and has left $has_acme_settings empty if the node cannot get them.
# CHAPTER acme-orders {{ digest }}
{!# $acme_settings has lines like "account=default" and "domain=pve1.example.com,plugin=dns". An "own" certificate
    is one that the administrator has installed without ACME. $maker is the node that creates the accounts and
    plugins. Before a join, the need for an order is unknown, so "conditionally" only lists it in the plan as
    possible. #!}

# want_acme_certificate ADDRESS [DIRECTORY]: ensures that the web interface presents a valid certificate for the domains
# of the preceding want_acme_domains. It is ordered only if their account belongs to DIRECTORY.
want_acme_certificate() {
    if [ "$phase" = need ]; then return 0; fi
    renewal_timer=${acme_timer:-pve-daily-update.timer}
    acme_domains=$(list_acme_values domain "$acme_settings" | paste -s -d ' ' -)
    if is_cluster_state_unknown; then
        conditionally change_acme_certificate "$1"
        conditionally differs pveproxy {{ m("certificate.reload") }} '' load_web_certificate "$1"
    fi
    if [ -z "$has_acme_settings" ]; then
        return 0
    elif covers_acme_domains; then
        same {{ m("acme.certificate", domains=v("$acme_domains")) }}
        want_web_certificate_served "$1"
        note_certificate_expiry "$(get_acme_alert_days "$web_certificate")" \
            {{ m("acme.renew_do", unit=v("${renewal_timer%.timer}")) }}
        if [ "$call" = verify ] && ! systemctl is-active --quiet "$renewal_timer"; then
            announce {{ m("acme.no_timer", timer=v("$renewal_timer")) }}
        fi
    elif [ "$certificate_fault" = early ]; then
        leave_to_people --fault certificate.early "$wrong" "$thing" {{ m("acme.early_todo") }} {{ m("acme.early_do") }} false
    elif has_own_certificate; then
        report_own_certificate
    elif ! uses_default_web_key; then
        leave_to_people {{ fault("certificate.key_elsewhere", file=v("$web_key")) }} \
            "$thing" {{ m("acme.key_elsewhere_todo") }} {{ m("certificate.key_elsewhere_do") }} false
    elif [ "$call" = verify ]; then
        fail_web_certificate {{ m("acme.order_do", again=v("$again"), unit=v("${renewal_timer%.timer}")) }}
    elif [ "$call" = check ] || can_order_certificate "${2:-}"; then
        change_acme_certificate "$1"
    fi
}

# covers_acme_domains: returns whether the custom certificate is valid for $acme_domains. If not, $wrong says why, and
# $certificate_fault is "names" or a fault of judge_web_certificate, such as "early" for one that is not valid yet.
covers_acme_domains() {
    judge_web_certificate || return 1
    for certificate_name in $acme_domains; do
        if is_web_certificate_for "$certificate_name"; then continue; fi
        certificate_fault=names wrong={{ m("certificate.names", file=v("$web_certificate"), name=v("$certificate_name")) }}
        return 1
    done
}

# change_acme_certificate ADDRESS: handles a certificate that has to be ordered.
change_acme_certificate() {
    differs "$web_certificate" {{ m("acme.order", domains=v("$acme_domains")) }} '' order_acme_certificate "$1" "$acme_domains"
}

# can_order_certificate DIRECTORY: returns whether the account and the plugins are ready, and reports the first that is
# not. An empty DIRECTORY stands for any server.
can_order_certificate() {
    acme_account=$(list_acme_values account "$acme_settings")
    read_acme_account "$acme_account"
    if [ -z "$account_url" ] || [ -z "$account_directory" ]; then
        order_obstacle={{ m("acme.unregistered", name=v("$acme_account")) }}
        order_advice={{ m("acme.objects_do", maker=v("$maker")) }}
    elif [ "${1:-$account_directory}" != "$account_directory" ]; then
        order_obstacle={{ m("acme.other_directory", name=v("$acme_account"), directory=v("$1")) }}
        order_advice={{ m("acme.other_directory_do") }}
    elif missing_plugin=$(find_acme_plugin_without data); then
        order_obstacle={{ m("acme.no_credentials", id=v("$missing_plugin")) }}
        order_advice={{ m("acme.credentials_do", command=v("sh $maker.sh secret acme/$missing_plugin --data-file FILE")) }}
    else
        return 0
    fi
    postpone_acme_change {{ m("acme.not_ordered_yet", reason=v("$order_obstacle")) }} "$order_advice"
    return 1
}

# get_order_timeout: prints the seconds that an order may take. Proxmox VE validates one domain after the other, and
# waits for each DNS record (setup in PVE::ACME::DNSChallenge).
get_order_timeout() {
    order_seconds=$((120 + 120 * $(list_acme_values domain "$acme_settings" | wc -l)))
    for acme_plugin in $(list_acme_values plugin "$acme_settings"); do
        value_of "priv/acme/plugins.cfg/$acme_plugin" validation-delay
        case $value in '' | 0?* | *[!0-9]*) value=30 ;; esac
        order_seconds=$((order_seconds + value))
    done
    printf '%s\n' "$order_seconds"
}

# has_loaded_firewall: returns whether the firewall has no pending changes, such as a new rule for port 80.
has_loaded_firewall() {
    [ ! -s /etc/pve/firewall/cluster.fw ] || ! try_query pve-firewall status | grep -q -F -e 'pending changes'
}

# with_credentials_hidden COMMAND...: runs the command, and hides the values of all plugin credentials in its output.
# The DNS plugins are third-party scripts, which may print them in an error message.
with_credentials_hidden() {
    # shellcheck disable=SC2016 # for perl
    "$@" 2>&1 | perl -MMIME::Base64=decode_base64url -e '
        ($SIG{INT}, $|) = ("IGNORE", 1);
        open my $plugins, "-|", "awk", splice @ARGV;
        my @lines = map { chomp; split /\n/, decode_base64url($_) } <$plugins>;
        my @values = sort { length $b <=> length $a } map { /=[\s"\047]*(.{4,}?)[\s"\047]*$/ } @lines;
        while (my $line = <STDIN>) {
            $line =~ s/\Q$_\E/(hidden)/g for @values;
            print $line;
        }' "$awk_sections"'Key == "data" { print Value }' "$(existing /etc/pve/priv/acme/plugins.cfg)"
}

# describe_order_acme_certificate: describes the order, for a plan.
describe_order_acme_certificate() {
    describe_call run pvenode acme cert order --force 1
    printf 'info %s\n' {{ m("acme.order_info") }}
}
