step_acme_renewal() {
    want_acme_renewal {{ unit }}
}
