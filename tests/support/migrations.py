"""Generates a service's next migration, from the difference between its migrations and its tables.

``make migration service=notifications`` prints it.
"""

import asyncio
import re
import sys
from collections.abc import Sequence
from importlib import import_module
from typing import Any, Literal

import sqlalchemy as sa
from alembic.autogenerate import produce_migrations, render_python_code
from alembic.autogenerate.api import AutogenContext
from alembic.migration import MigrationContext
from alembic.operations import Operations
from sqlalchemy.ext.asyncio import create_async_engine

from shared.db.migrations import create_common_tables
from shared.db.migrations import upgrade as migrate
from shared.service import Service
from tests.support.postgres import TestPostgres

_ABBREVIATIONS = (
    (r"sa\.String\(length=64, collation='C'\)", "ID"),
    (r"sa\.DateTime\(timezone=True\)", "INSTANT"),
    (r"sa\.(\w+)\(\)(?=, |\))", r"sa.\1"),
    (r"sa\.String\(length=(\d+)\)", r"sa.String(\1)"),
    (r"op\.f\(('\w+')\)", r"\1"),
    (r", (nullable=True|unique=False)(?=, |\))", ""),
)

_REVISION = '''"""TODO: describe this migration."""

import sqlalchemy as sa
from alembic import op
{imports}
revision = "{number:04}"
down_revision = {before}

ID = sa.String(64, collation="C")
INSTANT = sa.DateTime(timezone=True)


def upgrade() -> None:
{upgrade}


def downgrade() -> None:
{downgrade}
'''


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
        render_python_code(ops, migration_context=context, render_item=_plain_type)
        for ops in (script.upgrade_ops, script.downgrade_ops)
    )
    return _shortened(upgrade), _shortened(downgrade)


def _plain_type(kind: str, item: Any, _context: AutogenContext) -> str | Literal[False]:
    """Render the project's column types as plain SQLAlchemy types, so that changing them does not affect old
    migrations.
    """
    is_project_type = isinstance(item, sa.TypeDecorator) and type(item).__module__.startswith(
        "shared."
    )
    return f"sa.{item.impl!r}" if kind == "type" and is_project_type else False


def _shortened(code: str) -> str:
    for long, short in _ABBREVIATIONS:
        code = re.sub(long, short, code)
    lines = (line for line in code.splitlines() if line.strip() and "# ###" not in line)
    return "\n".join(f"    {line}" if not line.startswith("    ") else line for line in lines)


def next_revision(service: Service, url: str) -> str:
    """Return the source code of the service's next migration. ``url`` must be an empty database, which gets
    migrated.
    """
    before = len(list((service.migrations / "versions").glob("*.py")))
    if before:
        migrate(url, service.migrations)
        upgrade, downgrade = asyncio.run(migration_steps(url, service.tables))
        imports = ""
    else:
        asyncio.run(_create_common(url, keeps_roster=service.keeps_roster))
        upgrade, _ = asyncio.run(migration_steps(url, service.tables))
        common = f"create_common_tables(keeps_roster={service.keeps_roster})"
        upgrade = f"    {common}\n    create_searchable()\n{upgrade}"
        downgrade = "    drop_all_tables()\n    drop_searchable()"
        imports = (
            "\nfrom shared.db.migrations import"
            " create_common_tables, create_searchable, drop_all_tables, drop_searchable\n"
        )
    return _REVISION.format(
        imports=imports,
        number=before + 1,
        before=f'"{before:04}"' if before else None,
        upgrade=upgrade,
        downgrade=downgrade,
    )


async def _create_common(url: str, *, keeps_roster: bool) -> None:
    def create(connection: sa.Connection) -> None:
        with Operations.context(MigrationContext.configure(connection)):
            create_common_tables(keeps_roster=keeps_roster)

    engine = create_async_engine(url)
    async with engine.begin() as connection:
        await connection.run_sync(create)
    await engine.dispose()


if __name__ == "__main__":
    postgres = TestPostgres()
    postgres.server.start()
    declared: Service = getattr(import_module(sys.argv[1]), sys.argv[2])()
    sys.stdout.write(next_revision(declared, postgres.empty_database()))
    postgres.server.stop()
