"""Each matter in a list is checked for conflicts of interest, so that check must not read all members' mandates."""

import pytest
from sqlalchemy import select, text

from services.cases.docket.store.alerts import CONFLICTS
from services.cases.docket.tables import matters
from tests.support.cases.office import CaseOffice
from tests.support.cases.violation_case import Case
from tests.support.checks.statements import sql_of

pytestmark = pytest.mark.own_database

_MANY_MANDATES = """
    INSERT INTO roster_mandates (representative_id, member_id, period_id, subject, scopes, valid_from)
    SELECT 'rep_' || i, 'mem_' || i, 'per_' || i, 'https://issuer.test ' || i, '{all}', procedure_now()
    FROM generate_series(1, 3000) AS i
"""


async def test_the_mandates_of_a_matters_members_are_read_from_an_index(office: CaseOffice) -> None:
    await (await Case.open(office)).serve()
    async with office.database.begin() as tx:
        await tx.run(text(_MANY_MANDATES))
        await tx.run(text("ANALYZE roster_mandates, matters, participants"))
        plan = await tx.rows(text(f"EXPLAIN {sql_of(select(matters.c.id, CONFLICTS))}"))
    assert "ix_roster_mandates_member_id" in str(plan)
