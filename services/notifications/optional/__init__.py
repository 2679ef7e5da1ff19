"""Optional features of the notifications service. Only ``service.py`` imports this package."""
