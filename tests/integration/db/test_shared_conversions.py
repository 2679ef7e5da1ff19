"""The conversions of 0.7.0's data that all four services share."""

import pytest

from deploy.service_definitions import services
from shared.stores.officers.officers import appointed_at
from tests.support.conversions import database_of_0_7_0

RECEIVE = """
INSERT INTO incoming_events (source, event_id, aggregate_id, sequence, follows, type, body, status, is_understood)
VALUES ('membership', $1, $1, 1, 0, $2, '{}', $3, $4)
"""
FIRST_TYPE = "membership.bulletin.published.v1"
LATER_TYPE = "membership.officer.changed.v1"


@pytest.fixture(params=services(), ids=lambda service: service.name)
async def old(request, postgres):
    return await database_of_0_7_0(postgres, request.param)


async def test_an_event_without_a_record_was_understood_if_every_release_knows_its_type(old):
    await old.execute(RECEIVE, "first", FIRST_TYPE, "done", None)
    await old.execute(RECEIVE, "later", LATER_TYPE, "done", None)
    await old.execute(RECEIVE, "recorded", LATER_TYPE, "done", True)
    await old.execute(RECEIVE, "waiting", FIRST_TYPE, "pending", None)

    await old.upgrade()

    understood = dict(await old.rows("SELECT event_id, is_understood FROM incoming_events"))
    assert understood == {"first": True, "later": False, "recorded": True, "waiting": None}


async def test_the_time_of_an_appointment_stays_unknown_if_the_officer_was_changed_since(old):
    await old.execute("""
        INSERT INTO officers (id, subject, name, account, version)
        VALUES ('1', 'unchanged', '', '', 1), ('2', 'changed', '', '', 2);
        INSERT INTO officer_appointments (subject, since, version)
        VALUES ('unchanged', '2026-01-01', 1), ('changed', '2026-01-01', 1)
    """)

    await old.upgrade()

    query = f"SELECT subject FROM officers WHERE {appointed_at('officers.subject')} IS NOT NULL"
    assert await old.rows(query) == [("unchanged",)]
