"""One small server: installs ``gongyue serve`` beside PostgreSQL and Caddy, backs it up, and upgrades it."""
