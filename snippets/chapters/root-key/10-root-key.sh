# ---------------------------------------------------------------------------
# Root's key, with which a node logs in to others before it is in their cluster.
# CHAPTER root-key {{ digest }}

# want_root_key: root has a key pair, as pvecm itself makes one where there is none.
want_root_key() {
    if [ -s /root/.ssh/id_rsa ] && [ -s /root/.ssh/id_rsa.pub ]; then
        if [ "$phase" = want ]; then same /root/.ssh/id_rsa; fi
    elif [ "$phase" = want ]; then
        differs {{ fault("file.missing", path="/root/.ssh/id_rsa") }} \
            /root/.ssh/id_rsa {{ m("file.create") }} '' make_root_key
    elif [ -e /root/.ssh/id_rsa ]; then
        need_failed {{ fault("ssh.half_key") }} {{ m("ssh.half_key_do") }}
    fi
}
