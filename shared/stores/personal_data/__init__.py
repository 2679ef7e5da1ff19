"""Finding and erasing the personal data that a service stores."""
