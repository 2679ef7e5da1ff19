"""The command ``gongyue recover``."""

import asyncio
import sys
from typing import Annotated

import typer

from deploy.backups.commands import Data, selected_services

commands = typer.Typer()


@commands.command()
def recover(
    yes: Annotated[bool, typer.Option("--yes", help="Repair without asking.")] = False,
    log_series: Annotated[
        int | None,
        typer.Option(
            min=2,
            max=1_000_000,
            help="Also start this series of the public log, unless it has begun.",
        ),
    ] = None,
    data: Data = None,
) -> None:
    """Make the databases agree again after one has gone back in time, or has missed events.

    Stop all APIs and workers first. The command moves waiting messages from RabbitMQ into the databases, shows what it
    has found, and asks before it repairs. Lost changes are not restored: staff must enter them again.
    """
    from deploy.backups.archive import error_summary
    from deploy.recovery import procedure

    with selected_services(data) as services:
        suite = services[0].suite
        recovery = procedure.recover(
            services,
            broker_url=suite.broker() if suite.has_broker and data is None else None,
            log_series=log_series,
            show=typer.echo,
            confirm=lambda: yes or _ask(),
        )
        try:
            asyncio.run(recovery)
        except procedure.NotRecovered as reason:
            sys.exit(f"Nothing was repaired: {reason}.")
        except Exception as error:  # PostgreSQL's and RabbitMQ's clients have many kinds
            sys.exit(f"The command failed and can be run again: {error_summary(error)}")


def _ask() -> bool:
    try:
        return typer.confirm("Repair?")
    except typer.Abort:  # there is no terminal
        return False
