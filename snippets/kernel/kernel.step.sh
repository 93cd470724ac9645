{!# The template values are:
      pin            the kernel to boot: an exact release, or else a series such as 6.8
      parameters     the described words of the kernel command line
      selectors      the existing words that they replace, each given by its name or as an entire word
      files          our files for GRUB and modules; "follow_up" is "boot-entries", "initramfs" or empty
      grub_block     on ALT, the lines that go into the block "kernel" at the end of GRUB's settings
      settings       all described settings, in the forms of warn_of_kept_settings
      modules        the modules to load
      with_options   the modules that get options; "configured" has these and the blacklisted ones
    on_change names the boot files that must be rebuilt if one of the following files changes. #!}
step_kernel() {
{% if pin is defined %}
    # Runs "proxmox-boot-tool kernel pin" and "proxmox-boot-tool refresh", which rewrite the boot files in /boot.
{% if pin.is_release %}
    want_kernel_pin {{ pin.name }}
{% else %}
    want_kernel_series {{ pin.name }}
{% endif %}
{% else %}
    # Restores the earlier kernel pin with proxmox-boot-tool, if an earlier description had one.
    undo_kernel_pin
{% endif %}
    # Names other files that keep a deleted setting in effect. The described settings are:
    warn_of_kept_settings{% for setting in settings %} \
        {{ setting | string }}{% endfor %}

    # Deletes the files of an earlier [kernel] that are not listed here. Only the node knows them. The first argument
    # lists the modules that get options or are blacklisted.
    begin_kernel_step {{ configured | string }}{% for file in files %} \
        {{ file.path }}{% endfor %}

{% if parameters or pin is defined %}
    need_boot_loader
{% endif %}
{% if configured %}
    need_initramfs_tool
{% endif %}
{% for module in blacklist %}
    need_dispensable_module {{ module }}
{% endfor %}
{% for module in with_options %}
    need_loadable_module {{ module }}
{% endfor %}
{% for file in files %}
    on_change {{ file.follow_up | string }}{% if not file.follow_up %} # no boot file is rebuilt{% endif +%}
    want_file {{ file.path }} 644 {{ file.text | heredoc }}
{% endfor %}
    on_change boot-entries
{% if grub_block %}
    want_block {{ grub_block.path }} kernel end {{ grub_block.text | heredoc }}
{% else %}
    # Removes the parameters from /etc/sysconfig/grub2, if an earlier description put them there.
    want_no_grub_block
{% endif %}
    # Where systemd-boot is used, merges the parameters (second argument) into /etc/kernel/cmdline. The first argument
    # selects the words that they replace.
    want_kernel_cmdline {{ selectors | string }} {{ parameters | string }}
{% for module in modules %}
    want_module_loaded {{ module }}
{% endfor %}
    # After a change, rewrites the boot files in /boot, which only the node can find, and reports a pending reboot. Runs
    # "update-grub" or "proxmox-boot-tool refresh", and for modules {% if packages_by == "rpm" %}"make-initrd"{% else %}"update-initramfs -u -k all"{% endif %}.
{% if not parameters %}
    # No kernel parameters are described.
{% endif %}
    finish_kernel_step {{ parameters | string }}
{% if parameters %}
    expect_kernel_parameters {{ parameters | string }} {{ selectors | string }}
{% endif %}
{% if with_options %}
    expect_module_options
{% endif %}
{% if modules %}
    expect_modules_loadable {{ modules }}
{% endif %}
{% for module in blacklist %}
    expect_module_unloaded {{ module }}
{% endfor %}
}
