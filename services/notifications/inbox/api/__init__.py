"""The routes under ``/v1/inbox`` and ``/v1/notices``."""
