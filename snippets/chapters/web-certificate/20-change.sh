# --- State-changing functions for the web interface's certificate

# load_web_certificate ADDRESS: reloads pveproxy, and fails unless it then presents the custom certificate. A reload
# keeps open connections, such as consoles.
load_web_certificate() {
    run pveproxy systemctl reload-or-restart pveproxy &&
        wait_for {{ m("certificate.served", file=v("$web_certificate")) }} "$limit_api" serves_web_certificate "$1"
}
