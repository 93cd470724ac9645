# ---------------------------------------------------------------------------
# The datacenter's policy on API tokens. It applies to a new token, and to each value that an update changes
# (assert_token_policy in PVE::AccessControl).
# CHAPTER token-policy {{ digest }}
{!# A policy is a property string, such as "max-lifetime=86400,require-expiry=1". #!}

# need_allowed_tokens POLICY TOKEN...: requires that the policy allows the changes of the tokens. POLICY has the
# described parts. Each TOKEN is its ID and its options, such as "anna@pve!ci:expire=0:privsep=1".
need_allowed_tokens() {
    if [ "$phase" != need ] || [ -z "$makes" ]; then return 0; fi
    value_of options token-policy || [ -n "$1" ] || return 0
    # Tokens are updated before the datacenter options, and created afterwards, by the command "secret".
    present_policy=$value later_policy=$value,$1
    if [ -n "${secret:-}" ]; then later_policy=$present_policy; fi
    shift
    for policy_token in "$@"; do
        thing=token/${policy_token%%:*} thing_create=create thing_change=change
        if [ "${secret:-$thing}" != "$thing" ]; then continue; fi
        # shellcheck disable=SC2046 # split into words on purpose
        if thing_is $(printf '%s\n' "${policy_token#*:}" | tr : ' '); then continue; fi
        if is_new_thing; then need_allowed_token "$later_policy"; else need_allowed_token "$present_policy"; fi
    done
}

# need_allowed_token POLICY: requires that the policy allows the options of $thing that thing_is has found to differ.
need_allowed_token() {
    token_policy=$1 policy_token_id=${thing#token/}
    new_expiry=$(printf '%s\n' "$thing_differs" | sed -n 's/^--expire //p')
    old_expiry=$(printf '%s\n' "$thing_lacks" | sed -n 's/^-expire=//p')
    new_privsep=$(printf '%s\n' "$thing_differs" | sed -n 's/^--privsep //p')
    # Without a date, Proxmox VE would reject a new token, or choose a date that nobody knows of.
    if is_new_thing; then new_expiry=${new_expiry:-0}; fi

    if has_policy_part require-privilege-separation && [ "$new_privsep" = 0 ]; then
        need_failed {{ fault("token.needs_privsep", token=v("$policy_token_id")) }} {{ m("token.needs_privsep_do") }}
    fi
    if [ -z "$new_expiry" ]; then return 0; fi

    if has_policy_part disallow-expiry-extension && [ "${old_expiry:-0}" -gt 0 ] &&
        { [ "$new_expiry" = 0 ] || [ "$new_expiry" -gt "$old_expiry" ]; }; then
        policy_date=$(format_expiry "$old_expiry")
        need_failed {{ fault("token.extended", token=v("$policy_token_id")) }} \
            {{ m("token.extended_do", date=v("$policy_date"), command=v("pveum user token remove ${policy_token_id%!*} ${policy_token_id##*!}")) }}
    elif has_policy_part max-lifetime; then
        latest_expiry=$(($(date +%s) + $(get_policy_part max-lifetime)))
        if [ "$new_expiry" != 0 ] && [ "$new_expiry" -le "$latest_expiry" ]; then return 0; fi
        policy_date=$(format_expiry "$latest_expiry")
        need_failed {{ fault("token.lifetime", token=v("$policy_token_id")) }} \
            {{ m("token.lifetime_do", date=v("$policy_date")) }}
    elif has_policy_part require-expiry && [ "$new_expiry" = 0 ]; then
        need_failed {{ fault("token.needs_expiry", token=v("$policy_token_id")) }} {{ m("token.needs_expiry_do") }}
    fi
}

# get_policy_part NAME: prints the last value of this part of $token_policy.
get_policy_part() {
    printf '%s\n' "$token_policy" | tr , '\n' | sed -n "s/^ *$1=//p" | tail -n 1
}

# has_policy_part NAME: returns whether this part of $token_policy is on.
has_policy_part() {
    case $(get_policy_part "$1") in '' | 0 | no | off | false) return 1 ;; *) return 0 ;; esac
}

# format_expiry SECONDS: prints the time as a value of the key expire.
format_expiry() {
    date -u -d "@$1" +%Y-%m-%dT%H:%M:%SZ
}
