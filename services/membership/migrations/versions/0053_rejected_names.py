"""Replace the rejected names that former members still have. At first, a rejection changed only a current member."""

from alembic import op

revision = "00053"
down_revision = "00052"

STATUS = """coalesce((
    SELECT status FROM declared_names AS d WHERE d.member_id = {row}.member_id AND d.{name} = {row}.{name}
    ORDER BY declared_at DESC, id DESC LIMIT 1), 'confirmed')"""

RESTORE = """
UPDATE particulars AS p SET {name} = coalesce((
    SELECT {name} FROM particulars AS earlier
    WHERE earlier.member_id = p.member_id AND earlier.valid_from <= p.valid_from AND {earlier_status} = 'confirmed'
    ORDER BY valid_from DESC, entered_version DESC LIMIT 1), p.{name})
WHERE valid_until IS DISTINCT FROM valid_from AND {status} = 'rejected'
  AND NOT EXISTS (SELECT FROM periods WHERE member_id = p.member_id AND ending_id IS NULL)
"""


def upgrade() -> None:
    for name in ("legal_name_zh", "legal_name_en"):
        status = STATUS.format(row="p", name=name)
        earlier_status = STATUS.format(row="earlier", name=name)
        op.execute(RESTORE.format(name=name, status=status, earlier_status=earlier_status))


def downgrade() -> None:
    pass
