"""The built-in OpenID Connect provider. People sign in with an e-mailed code, and systems with client credentials."""
