# want_certificate: this node's certificate is there, and of the cluster's authority. pveproxy makes it when it starts,
# unless /etc/pve is not up then; a join that was cut short leaves one that another authority has signed.
want_certificate() {
    if [ "$phase" = need ] || ! pmxcfs_is_up; then return 0; fi
    certificate=/etc/pve/local/pve-ssl.pem
    if [ ! -s "$certificate" ] || is_of_other_cluster "$certificate"; then
        differs {{ fault("manager.certificate", path=v("$certificate")) }} \
            "$certificate" {{ m("file.change") }} '' make_certificate
    else
        same "$certificate"
    fi
}

# is_of_other_cluster CERTIFICATE: tells whether the authority of another Proxmox VE has signed it. One that none has
# signed somebody has put there; and what else openssl finds, such as its age, is PVE's affair.
is_of_other_cluster() {
    case $(openssl verify -CAfile /etc/pve/pve-root-ca.pem "$1" 2>&1) in
        *'error 7 '* | *'error 18 '* | *'error 19 '* | *'error 20 '* | *'error 21 '*) ;;
        *) return 1 ;;
    esac
    openssl x509 -noout -issuer -in "$1" 2>/dev/null | grep -q -e 'Proxmox Virtual Environment' -e 'PVE Cluster Manager CA'
}

# api_answers ADDRESS: the web interface's version call answers; without a ticket "401" is its answer.
api_answers() {
    api_address=$1
    # On a single node a proxy may be in front of it.
    if [ -z "$other_nodes" ] && grep -q -s -e '^LISTEN_IP=.\{0,1\}127[.]' /etc/default/pveproxy; then
        api_address=127.0.0.1
    fi
    actual=$(printf 'GET /api2/json/version HTTP/1.0\r\n\r\n' |
        timeout 10 openssl s_client -quiet -connect "$api_address:8006" 2>/dev/null | awk '{ print $2; exit }')
    [ "$actual" = 200 ] || [ "$actual" = 401 ]
}
