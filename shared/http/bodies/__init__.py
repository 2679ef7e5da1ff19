"""Reading a request's body or uploaded file, within limits."""
