# remove_time_servers PATH CONTENT: writes the file of the time service without our lines.
remove_time_servers() {
    write_file "$1" "$2" '' edited
}

