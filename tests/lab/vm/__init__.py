"""A virtual machine under QEMU's software emulation, for features that the host's kernel lacks."""
