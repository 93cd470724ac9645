# print_files_record STORE KEY: prints only the path of a recorded line or command. A secret value has none.
print_files_record() {
    case $2 in /*) fact record files "${2%%|*}" ;; *) ;; esac
}

# print_apt_files_record STORE KEY: does the same for APT's files.
print_apt_files_record() {
    case $2 in /*) fact record apt-files "${2%%|*}" ;; *) ;; esac
}
