"""An emulation of ``docker compose`` for tests, which runs the project's containers as plain processes.

    with Machine() as machine:
        machine.run("docker compose up --detach --build --wait", folder=checkout)

A ``Machine`` is a sandbox made of Linux namespaces, in which the ``docker`` command is this emulation. Each container
has its own file system, processes and network address, and resolves the others by name, so the commands in
``docker-compose.yml`` and in the manual run unchanged. The sandbox changes nothing on the host, has no outside network
access, and ends with the test.

| module | purpose |
| --- | --- |
| ``machine`` | starts the sandbox, runs commands in it, and forwards ports between it and the test |
| ``__main__`` | the ``docker compose`` command inside the sandbox |
| ``compose_file`` | parses ``docker-compose.yml`` and ``.env`` |
| ``images`` | builds images from a Dockerfile |
| ``description`` | derives a container's configuration from the compose file and its image |
| ``container`` | a container's configuration and lifecycle |
| ``keeper`` | a supervisor process per container, which restarts it and runs its health checks |
| ``network`` | bridges, DNS and port forwarding |
| ``isolation`` | isolates a container's file system, user and processes |
| ``proxy`` | a simulated TLS-terminating proxy for the test's requests |
| ``servers`` | Dockerfiles for PostgreSQL, RabbitMQ and nginx that behave like the official images |

Only the features of Compose 2 that this project uses are implemented. All others are rejected.
"""

from tests.support.containers.machine import Machine

__all__ = ["Machine"]
