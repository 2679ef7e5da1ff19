"""The ``gongyue`` command and the code that runs the services, in one process or in containers behind a gateway."""
