# ---------------------------------------------------------------------------
# Webhooks with several secrets. The "secret" command takes only one value, so these are set in the web interface.
# CHAPTER webhook-secrets {{ digest }}

# want_webhook_with_secrets "NAME..." OBJECT CREATE CHANGE WORD...: ensures that the webhook exists, and reports its
# missing secrets. An existing one is not changed before it has them all. See want_thing.
want_webhook_with_secrets() {
    webhook_secrets=$1 unset_secrets=''
    shift
    for webhook_secret in $webhook_secrets; do
        if lacks_notification_secret "secret=$webhook_secret" "$@"; then
            unset_secrets="${unset_secrets:+$unset_secrets, }$webhook_secret"
        fi
    done
    if [ "$phase" = need ] || [ -z "$unset_secrets" ] || ! value_of "$1" type; then
        want_thing "$@"
    else
        plan_after_secret want_thing "$@"
    fi
    if [ "$phase" = need ] || [ -z "$unset_secrets" ] || ! in_its_cluster "$1"; then return 0; fi
    thing=$1 actual='' described="$described$1 "
    is_made_here || return 0
    leave_to_people {{ fault("webhook.unset", thing=v("$1"), names=v("$unset_secrets")) }} "$1" \
        {{ m("webhook.unset_task") }} {{ m("webhook.unset_do") }} false
}
