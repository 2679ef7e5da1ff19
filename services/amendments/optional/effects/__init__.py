"""Simulation of a proposal's rule changes on the association's past events.

The results inform members before they vote. This package stores nothing and affects no decision.
"""
