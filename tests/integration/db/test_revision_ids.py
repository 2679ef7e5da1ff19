"""A revision that breaks the numbering is an error, instead of hiding the migrations after it."""

import asyncio

import pytest

from shared.db.migration_runner import upgrade
from shared.db.revisions import InvalidRevision, LaterRelease
from tests.support.postgres import raw_connection

REVISION = "revision = {!r}\ndown_revision = {!r}\ndef upgrade(): pass\n"


@pytest.fixture
def migrations(tmp_path):
    (tmp_path / "env.py").write_text("from shared.db.migration_runner import run\nrun()\n")
    (tmp_path / "versions").mkdir()
    (tmp_path / "versions/0002_first.py").write_text(REVISION.format("0002", None))
    return tmp_path


@pytest.mark.parametrize(
    ("file", "revision", "message"),
    [
        ("c41f0a9be2d7_note.py", "c41f0a9be2d7", "must be named NNNN_name.py"),
        ("141f0a9be2d7_note.py", "141f0a9be2d7", "must be named NNNN_name.py"),
        ("0003_note.py", "c41f0a9be2d7", "must have five digits"),
        ("0003_note.py", "0004", "has another revision id"),
        ("0002_note.py", "0003", "have the same number"),
        ("0001_note.py", "0001", "needs a higher number"),
    ],
)
def test_a_misnumbered_file_is_refused(postgres, migrations, file, revision, message):
    (migrations / "versions" / file).write_text(REVISION.format(revision, "0002"))

    with pytest.raises(InvalidRevision, match=message):
        upgrade(postgres.empty_database(), migrations)


def test_only_a_higher_number_in_the_database_means_a_later_release(postgres, migrations):
    url = postgres.empty_database()
    upgrade(url, migrations)

    async def stamp(revision):
        async with raw_connection(url) as db:
            await db.execute("UPDATE alembic_version SET version_num = $1", revision)

    asyncio.run(stamp("0003"))
    with pytest.raises(LaterRelease):
        upgrade(url, migrations)

    asyncio.run(stamp("c41f0a9be2d7"))
    with pytest.raises(InvalidRevision, match="c41f0a9be2d7"):
        upgrade(url, migrations)
