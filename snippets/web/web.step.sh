step_web() {
    need_let_in {{ policy }} {{ allow | string }} {{ deny | string }}
    on_change pveproxy
    want_block /etc/default/pveproxy web end {{ text | heredoc }}
    settle pveproxy systemctl restart pveproxy spiceproxy
}
