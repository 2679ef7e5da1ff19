"""The OpenAPI documents, and the documentation site at ``/docs``."""
