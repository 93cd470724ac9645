"""Code that only serves earlier pvegen releases: their builds, their scripts' output and their custom snippets.

Each subfolder has the name of the package that it serves, and shares that package's layer and tests.
Support for old versions of Proxmox VE does not belong here.
"""
