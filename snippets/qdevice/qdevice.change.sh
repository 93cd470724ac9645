# --- State-changing functions of the QDevice

# set_up_device ADDRESS [--force]: runs pvecm qdevice setup, which needs all nodes to be up and changes all of them.
set_up_device() {
    run_pvecm qdevice setup "$@"
    has_qdevice || stop {{ m("qdevice.failed") }} {{ m("qdevice.failed_do", address=v("$1"), said=v("$run_output")) }}
}
