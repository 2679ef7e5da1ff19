"""Tools for developers, which work only in a checkout: ``make dev``, ``make migration`` and Alembic's command."""

from pathlib import Path

CHECKOUT = Path(__file__).parents[2]

DATA = CHECKOUT / ".gongyue-dev"
"""The example of ``make dev``. It has its own folder, so that an unfinished migration never reaches real data."""
