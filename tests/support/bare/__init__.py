"""A bare Debian server with a real systemd, and what surrounds it, for tests of the installer."""
