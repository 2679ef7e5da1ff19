"""The membership service, which manages the member register and the people who may act for each member.

The service owns the membership applications, the members with their membership periods and registered details, the
mandates and claim codes, the register with its hash chain, the bulletins, the certified voter rolls and the member list
imports.
"""
