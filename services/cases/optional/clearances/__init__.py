"""Clearances: certificates that no published case result finds a breach by a unit.

Anyone can verify a certificate against the public log, without contacting the association.
"""
