"""Identity providers, tokens, authenticators and OAuth clients."""
