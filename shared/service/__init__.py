"""A service: its declaration, its FastAPI application and its background parts."""
