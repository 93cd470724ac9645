# Prints root's public key. If there is none, the script's trust step creates it first, with the options in "$@".
[ -s /root/.ssh/id_rsa.pub ] || sh "$file" apply --only trust --quiet "$@" || exit
cat /root/.ssh/id_rsa.pub
