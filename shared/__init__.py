"""Code shared by all services: kernel, contracts, database, messaging and HTTP. It never imports a service."""

VERSION = "0.2.0"
"""The Gongyue release version. ``docker-compose.yml`` uses it in its image tags."""
