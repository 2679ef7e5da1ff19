"""The roster: a service's local copy of the member register, with the mandates of its representatives."""
