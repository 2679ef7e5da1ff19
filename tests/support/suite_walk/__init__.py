"""A seeded random walk across the four services. See "The random walk" in docs/design/development.md."""
