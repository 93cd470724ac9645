"""Contract tests: what the scripts assume about outside programs.

Each test runs against the mocks, and with PVEGEN_ROOT against real Proxmox VE. Where they differ, the mock is wrong.
"""
