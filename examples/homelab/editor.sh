# Makes a program the default editor, for visudo and crontab.
site_is_default() {
    [ "$(readlink /etc/alternatives/editor)" = "$site_program" ]
}
want_state "the default editor is $site_program" site_is_default update-alternatives --set editor "$site_program"
