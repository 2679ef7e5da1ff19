"""A matter reads the same however PostgreSQL happens to store its rows."""

from tests.support.cases.violation_case import Case


async def store_in_descending_order(office, table, key):
    await office.execute(f"CREATE TABLE copied AS TABLE {table}")
    await office.execute(f"DELETE FROM {table}")
    await office.execute(f"INSERT INTO {table} SELECT * FROM copied ORDER BY {key} DESC")
    await office.execute("DROP TABLE copied")
    await office.execute(f"ANALYZE {table}")  # a small table is then read without its index


async def test_deadlines_that_end_together_are_in_the_order_of_their_rules(office):
    case = await Case.open(office)
    await case.serve()
    await office.execute("UPDATE deadlines SET ends_at = (SELECT max(ends_at) FROM deadlines)")
    await store_in_descending_order(office, "deadlines", "rule")

    deadlines = (await office.officer().get(case.path))["deadlines"]

    rules = [deadline["rule"] for deadline in deadlines]
    assert rules == ["violation.investigation_term", "violation.response_term"]


async def test_participants_that_joined_together_keep_their_order(office):
    case = await Case.open(office)
    await case.serve()
    await office.execute("UPDATE participants SET since = (SELECT max(since) FROM participants)")
    await office.execute("CLUSTER participants USING pk_participants")
    before = (await office.officer().get(case.path))["participants"]

    await store_in_descending_order(office, "participants", "holder")

    assert (await office.officer().get(case.path))["participants"] == before
