"""Entry point for ``python -m services.notifications``, which runs the service as a separate process."""

from services.notifications.service import notifications
from shared.serve import main

if __name__ == "__main__":
    main(notifications)
