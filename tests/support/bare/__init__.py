"""A fresh Debian server with a real systemd, and an SFTP backup server, for testing the installer."""
