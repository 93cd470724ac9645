# ---------------------------------------------------------------------------
# Root's SSH key, which a node needs to log in to a member before it has joined.
# CHAPTER root-key 5a394d1f061e12d55c8ac3df5d024f2dcdc321ac33cf0250ec6386eff5335927

# need_described_keys_of NODES: refuses every run except "--only trust", because the description lacks the SSH keys of
# these nodes. That run creates this node's key.
need_described_keys_of() {
    need --fault "trust.missing|names=$1" "the description lacks the SSH keys of $1" \
        "the description has the SSH keys of $1" 'On each of these nodes, run: sh NODE.sh apply --only trust, then sh NODE.sh keys. Paste the output into the description and build again.' test "$only" = trust
}

# want_root_key: ensures that root has an SSH key pair. It is of the kind that pvecm would create.
want_root_key() {
    if [ -s /root/.ssh/id_rsa ] && [ -s /root/.ssh/id_rsa.pub ]; then
        if [ "$phase" = want ]; then same /root/.ssh/id_rsa; fi
    elif [ "$phase" = want ]; then
        differs --fault 'file.missing|path=/root/.ssh/id_rsa' '/root/.ssh/id_rsa is missing' \
            /root/.ssh/id_rsa 'create' '' make_root_key
    elif [ -e /root/.ssh/id_rsa ]; then
        need_failed --fault 'ssh.half_key' '/root/.ssh/id_rsa is empty, or id_rsa.pub is missing' 'Recreate the public key: ssh-keygen -y -f /root/.ssh/id_rsa >/root/.ssh/id_rsa.pub'
    fi
}

# describe_make_root_key: describes the new key pair, for a plan.
describe_make_root_key() {
    printf '%s\n' 'file /root/.ssh/id_rsa' "run ssh-keygen -t rsa -b 4096 -N '' -C root@$node -f /root/.ssh/id_rsa"
}

# make_root_key: generates the key pair. The public key is put in place first, so that an interrupted run never leaves a
# private key without it.
make_root_key() {
    new_root_key=$(beside /root/.ssh/id_rsa)
    if [ ! -d /root/.ssh ]; then
        keep /root/.ssh ''
        mkdir -m 700 /root/.ssh || cannot_write /root/.ssh
    fi
    keep /root/.ssh/id_rsa.pub ''
    keep /root/.ssh/id_rsa ''
    rm -f "$new_root_key" "$new_root_key.pub"
    run ssh-keygen ssh-keygen -q -t rsa -b 4096 -N '' -C "root@$node" -f "$new_root_key" ||
        cannot_write /root/.ssh/id_rsa
    # Only the checksums of the keys are stored.
    add_line paths "$step - $(sum_of "$new_root_key") /root/.ssh/id_rsa"
    add_line paths "$step - $(sum_of "$new_root_key.pub") /root/.ssh/id_rsa.pub"
    replace "$new_root_key.pub" /root/.ssh/id_rsa.pub || cannot_write /root/.ssh/id_rsa.pub
    replace "$new_root_key" /root/.ssh/id_rsa || cannot_write /root/.ssh/id_rsa
}

