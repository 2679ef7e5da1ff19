"""Authorization: who may call a route, and how often."""
