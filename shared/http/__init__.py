"""The HTTP layer shared by all services: request parsing, authentication, error responses, pagination and routing."""
