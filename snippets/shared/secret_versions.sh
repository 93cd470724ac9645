# The versions of secrets. A list has a word NAME=VERSION for each, and a secret that it lacks has version 1.

# get_secret_version_file SCOPE CLUSTER: prints the path of the list of the versions under which secrets were set.
get_secret_version_file() {
    if [ "$1" = cluster ]; then echo /etc/pve/pvegen-secret-versions; else echo "/var/lib/pvegen/$2/secret-versions"; fi
}

# get_secret_version NAME LIST: prints the secret's version.
get_secret_version() {
    find_secret_version "$1" "$2" || echo 1
}

# find_secret_version NAME LIST: prints the secret's version. Fails if the list lacks the secret.
find_secret_version() {
    printf '%s\n' "$2" | secret_name=$1 awk '{
        for (i = 1; i <= NF; i++) {
            if (!match($i, /=[1-9][0-9]*$/) || RLENGTH > 10) continue
            if (substr($i, 1, RSTART - 1) == ENVIRON["secret_name"]) version = substr($i, RSTART + 1)
        }
    }
    END { if (version == "") exit 1; print version }'
}
