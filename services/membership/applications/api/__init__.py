"""The routes under ``/v1/applications`` (Art. 26, 28)."""
