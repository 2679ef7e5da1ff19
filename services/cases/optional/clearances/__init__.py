"""Clearances: certificates that no published case result finds a breach by a unit.

Anyone who holds a certificate can verify it: online by its secret id, or offline against the public log.
"""
