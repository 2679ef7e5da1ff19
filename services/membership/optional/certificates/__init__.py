"""Membership certificates, with which a unit proves to third parties that it is or was a member.

Anyone who holds a certificate can verify it: online by its secret id, or offline against the public log.
"""
