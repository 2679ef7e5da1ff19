"""Membership certificates, with which a unit proves to third parties that it is or was a member.

Anyone can verify a certificate against the public log without contacting the association.
"""
