# print_files_record STORE KEY: prints only the path of a recorded line or command.
print_files_record() {
    fact record files "${2%%|*}"
}

# print_apt_files_record STORE KEY: does the same for APT's files.
print_apt_files_record() {
    fact record apt-files "${2%%|*}"
}
