"""Authentication: verifies access tokens with the issuer's public keys."""
