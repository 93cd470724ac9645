# Prints root's public key. If there is none, the script's trust step creates it first, with the options in "$@".
require_own_uploads
[ -s /root/.ssh/id_rsa.pub ] || sh "$file" apply --only trust --quiet "$@" || exit
cat /root/.ssh/id_rsa.pub
