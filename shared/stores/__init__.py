"""The tables and queries of features that several services have. Each service keeps them in its own database."""
