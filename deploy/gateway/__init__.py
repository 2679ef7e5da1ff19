"""The gateway's routing table, and the hub app that serves the portal, the API docs and the readiness check."""
