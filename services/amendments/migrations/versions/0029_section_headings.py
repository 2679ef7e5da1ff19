"""Give every stored text a heading pattern for sections, so that it equals the same text when it is imported again."""

import sqlalchemy as sa
from alembic import op

revision = "00029"
down_revision = "00028"

DEFAULT_PATTERNS = {"zh": "第{一}节", "en": "Section {1}"}

versions = sa.table("versions", sa.column("number", sa.Integer), sa.column("text", sa.JSON))


def upgrade() -> None:
    # PostgreSQL's functions for changing JSON would reorder the keys of the whole text.
    connection = op.get_bind()
    for number, text in connection.execute(sa.select(versions)).all():
        for language, patterns in text["headings"].items():
            patterns.setdefault("section", DEFAULT_PATTERNS[language])
        connection.execute(versions.update().where(versions.c.number == number).values(text=text))


def downgrade() -> None:
    """The converted texts are valid in the previous revision too."""
