"""Code shared by all services: kernel, contracts, database, messaging and HTTP. It never imports a service."""

VERSION = "0.8.0"
"""The release version. Small servers install any commit that changes this line; see ``docs/reference/releases.md``."""
