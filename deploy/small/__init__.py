"""Single-server deployment: installs ``gongyue serve`` with PostgreSQL and Caddy, backs it up and upgrades it."""
