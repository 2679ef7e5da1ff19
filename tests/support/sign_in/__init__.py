"""Tokens, authenticators and OAuth clients."""
