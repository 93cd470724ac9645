cert_file=''
key_file=''

# option_cert_file FILE: parses --cert-file, the file with the certificate and its chain.
option_cert_file() {
    read_path_option "$1" && cert_file=$option_path
}

# option_key_file FILE: parses --key-file, the file with the certificate's private key.
option_key_file() {
    read_path_option "$1" && key_file=$option_path
}
