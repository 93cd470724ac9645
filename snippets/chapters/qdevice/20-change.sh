# What sets up the quorum device.

# set_up_device ADDRESS [--force]: pvecm needs all nodes, and changes them all.
set_up_device() {
    run_pvecm qdevice setup "$@"
    has_device || stop {{ m("qdevice.failed") }} {{ m("qdevice.failed_do", address=v("$device"), said=v("$run_output")) }}
}
