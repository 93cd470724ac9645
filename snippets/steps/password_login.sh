step_password_login() {
    want_no_password_login {{ unit }}
}
