# Planned stops. The command "stop" of update.sh keeps a file until "start" has finished.

# list_stops: prints the name of a node that is stopped, and "all_nodes" if the whole cluster is.
list_stops() {
    for stop_file in /etc/pve/pvegen-update/*.stop; do
        if [ -e "$stop_file" ]; then basename "$stop_file" .stop; fi
    done
}
