"""Optional features of the cases service. Only ``service.py`` imports this package."""
