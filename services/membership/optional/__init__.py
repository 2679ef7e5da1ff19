"""Optional features that not every association needs. Only ``service.py`` imports this package."""
