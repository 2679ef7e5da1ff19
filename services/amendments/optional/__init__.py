"""Optional features of the amendments service. Only ``service.py`` imports this package."""
