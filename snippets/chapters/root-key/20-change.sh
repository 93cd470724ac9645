# make_root_key: has ssh-keygen make a key pair. The public half gets its name before the private one: a run that is cut
# short leaves a whole pair or none.
make_root_key() {
    new_key=$(beside /root/.ssh/id_rsa)
    if [ ! -d /root/.ssh ]; then
        keep /root/.ssh ''
        mkdir -m 700 /root/.ssh || cannot_write /root/.ssh
    fi
    keep /root/.ssh/id_rsa.pub ''
    keep /root/.ssh/id_rsa ''
    rm -f "$new_key" "$new_key.pub"
    run ssh-keygen ssh-keygen -q -t rsa -b 4096 -N '' -C "root@$node" -f "$new_key" || cannot_write /root/.ssh/id_rsa
    # The store has the digests alone.
    add_line paths "$step - $(sum_of "$new_key") /root/.ssh/id_rsa"
    add_line paths "$step - $(sum_of "$new_key.pub") /root/.ssh/id_rsa.pub"
    replace "$new_key.pub" /root/.ssh/id_rsa.pub || cannot_write /root/.ssh/id_rsa.pub
    replace "$new_key" /root/.ssh/id_rsa || cannot_write /root/.ssh/id_rsa
}
