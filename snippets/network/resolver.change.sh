# pass_on_name_servers INTERFACE FILE: installs the DNS servers as etcnet does when it brings the interface up
# (ifup-common).
pass_on_name_servers() {
    save_resolver first
    if [ -x /sbin/resolvconf ]; then
        /sbin/resolvconf -a "$1" <"$2"
        # openresolv does not rewrite an edited /etc/resolv.conf if the interface's record is unchanged.
        /sbin/resolvconf -u
    else
        install -m 644 "$2" /etc/resolv.conf || cannot_write /etc/resolv.conf
    fi
    save_resolver last
}
