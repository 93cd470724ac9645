"""Contract tests check the scripts' assumptions about external programs.

Each test runs against the mocks, and with PVEGEN_ROOT against real Proxmox VE. If they differ, the mock is wrong.
"""
