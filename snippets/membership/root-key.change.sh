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
