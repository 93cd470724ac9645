step_certificate() {
    certificate_names={{ node_names | string }} described_print={{ fingerprint | string }}
    want_custom_certificate {{ address }}
}
