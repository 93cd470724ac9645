# Creates the folder of $file, which belongs to one build, and removes those that no run has used for a day.
(umask 077 && mkdir -p "${file%/*}") && touch "${file%/*}" || exit 1
find /root/.pvegen-scripts/ -mindepth 1 -maxdepth 1 -type d -mmin +1440 -exec rm -rf '{}' +
