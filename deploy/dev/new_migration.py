"""Implements ``make migration``: runs ``alembic revision --autogenerate`` against a temporary database."""

import os
import sys

from alembic.config import main as alembic

from deploy.dev import CHECKOUT
from deploy.postgres.server import EmbeddedPostgres
from shared.settings import SERVICE_NAMES

DEFAULT_MESSAGE = "Update the tables"
USAGE = f"""Usage: make migration service=cases message="Add a note to reports"
The services are: {", ".join(SERVICE_NAMES)}"""


def main(service: str, message: str) -> None:
    if service not in SERVICE_NAMES:
        sys.exit(USAGE)

    with EmbeddedPostgres(durable=False) as postgres:
        postgres.create_database(service, owner=service)
        settings = {
            f"{service.upper()}_DATABASE_URL": postgres.url(service, service),
            "GONGYUE_DATABASE_ADMINISTRATOR_URL": "",
        }
        os.environ.update(settings)  # noqa: TID251 - Alembic's environment reads them as settings

        options = ["--config", str(CHECKOUT / "alembic.ini"), "--name", service]
        alembic([*options, "--quiet", "upgrade", "head"])
        alembic([*options, "revision", "--autogenerate", f"--message={message or DEFAULT_MESSAGE}"])


if __name__ == "__main__":
    main(*sys.argv[1:])
