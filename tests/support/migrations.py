"""Compares a migrated database with a service's declared tables."""

from collections.abc import Sequence

import sqlalchemy as sa
from alembic.autogenerate import produce_migrations, render_python_code
from alembic.migration import MigrationContext
from sqlalchemy.ext.asyncio import create_async_engine

from deploy.dev.alembic_command import plain_type


async def migration_steps(url: str, tables: Sequence[sa.MetaData]) -> tuple[str, str]:
    """Return the bodies of ``upgrade()`` and ``downgrade()`` that migrate the database at ``url`` to ``tables`` and
    back.

    Both are ``pass`` if there is no difference.
    """
    engine = create_async_engine(url)
    async with engine.connect() as connection:
        rendered = await connection.run_sync(_rendered, tables)
    await engine.dispose()
    return rendered


def _rendered(connection: sa.Connection, tables: Sequence[sa.MetaData]) -> tuple[str, str]:
    context = MigrationContext.configure(connection, opts={"target_metadata": list(tables)})
    script = produce_migrations(context, list(tables))  # type: ignore[arg-type]  # Alembic accepts a list
    assert script.upgrade_ops is not None
    assert script.downgrade_ops is not None
    upgrade, downgrade = (
        render_python_code(ops, migration_context=context, render_item=plain_type)
        for ops in (script.upgrade_ops, script.downgrade_ops)
    )
    return _without_markers(upgrade), _without_markers(downgrade)


def _without_markers(code: str) -> str:
    return "\n".join(line for line in code.splitlines() if "# ###" not in line)
