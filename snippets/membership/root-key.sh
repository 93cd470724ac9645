# ---------------------------------------------------------------------------
# Root's SSH key, which a node needs to log in to a member before it has joined.
# CHAPTER root-key {{ digest }}

# need_described_keys_of NODES: refuses every run except "--only trust", because the description lacks the SSH keys of
# these nodes. That run creates this node's key.
need_described_keys_of() {
    need {{ check("trust.missing", names=v("$1")) }} {{ m("trust.missing_do") }} test "$only" = trust
}

# want_root_key: ensures that root has an SSH key pair. It is of the kind that pvecm would create.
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

# describe_make_root_key: describes the new key pair, for a plan.
describe_make_root_key() {
    printf '%s\n' 'file /root/.ssh/id_rsa' "run ssh-keygen -t rsa -b 4096 -N '' -C root@$node -f /root/.ssh/id_rsa"
}
