step_acme_renewal() {
    # Writes {{ "/etc/systemd/system/" ~ unit ~ ".service" }} and {{ "/etc/systemd/system/" ~ unit ~ ".timer" }},
    # and starts the timer. It runs "pvenode acme cert renew" within 30 days of the expiry, which reloads pveproxy.
    want_acme_renewal {{ unit }}
}
