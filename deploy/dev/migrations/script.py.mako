<%!
def without_markers(code):
    lines = [line for line in (code or "pass").splitlines() if "# ###" not in line]
    return "\n".join(lines).strip()


def as_docstring(message):
    return message.rstrip(".").replace("\\", "\\\\").replace('"""', "'''")
%>\
"""${as_docstring(message)}."""

import sqlalchemy as sa
from alembic import op
${imports or ""}

revision = ${repr(up_revision)}
down_revision = ${repr(down_revision)}


def upgrade() -> None:
    ${without_markers(upgrades)}


def downgrade() -> None:
    ${without_markers(downgrades)}
