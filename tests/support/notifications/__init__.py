"""Mail servers, webhook receivers and other counterparts of the notifications service."""
