"""Application-wide HTTP handling: middleware, request framing, health checks and metrics."""
