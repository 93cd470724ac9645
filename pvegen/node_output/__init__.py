"""Reads the files that node scripts write, receipts and plans, and compares them with a build."""
