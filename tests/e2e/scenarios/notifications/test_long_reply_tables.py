"""The pages of a circular that has more replies than fit on one page."""

import html
import re
from contextlib import contextmanager

import pytest
from sqlalchemy import Engine, event

from services.portal.views.circulars.follow_up import PAGE_SIZE
from shared.kernel.actor import Role
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.requests.world import a_circular
from tests.support.scenario import association

pytestmark = pytest.mark.asyncio(loop_scope="module")

REPLIED, SILENT = PAGE_SIZE + 2, 2


@contextmanager
def counting_statements():
    """Record the statements of all services that count the addressees of a circular."""
    found = []

    def record(_connection, _cursor, statement, *_):
        if "AS addressed" in statement:
            found.append(statement)

    event.listen(Engine, "before_cursor_execute", record)
    try:
        yield found
    finally:
        event.remove(Engine, "before_cursor_execute", record)


def rows_in(page):
    return page.partition('<table class="table')[2].partition("</table>")[0].count('scope="row"')


async def assert_table_has_pages_a_search_and_totals(office, table, name):
    """Return the second page. ``name`` belongs to a member that has not replied."""
    tally = f"{REPLIED} of {REPLIED + SILENT} replied"
    in_all_names = re.search(r"S\d+", name)[0]

    first = await office.html(f"{table}?q={in_all_names}")
    link = html.unescape(re.search(r'href="/en([^"]+)" rel="next"', first)[1])
    with counting_statements() as counted:
        second = await office.html(link)

    assert rows_in(first) == PAGE_SIZE
    assert rows_in(second) == 2
    assert len(counted) == 1
    assert tally in first
    assert tally in second
    assert f'value="{in_all_names}"' in second
    assert "No member in this list" in await office.text(f"{table}?q={name}")
    assert rows_in(await office.html(f"{table}?q={name}&status=outstanding")) == 1
    return second


async def assert_other_pages_do_not_count_the_addressees(office, circular, path, unit, name):
    with counting_statements() as counted:
        for address in (
            f"{path}/replies/{unit}",
            f"/members/{unit}/record",
            f"{path}/letters",
            f"{path}/replies.xlsx",
            f"{path}/outstanding.xlsx",
            f"{page_of(circular)}/slip",
            f"/sheets{path}/addressees.xlsx",
            f"/sheets{path}/letters.xlsx",
            f"/search?q={name}",
        ):
            await office.get(f"/en{address}")
            assert not counted, address


async def assert_the_audience_links_to_a_searchable_list(office, second, path, name):
    assert f'{path}">Selected members ({REPLIED + SILENT})' in second
    assert rows_in(await office.html(f"{path}?q={name}")) == 1


async def assert_all_replies_are_printed_on_one_page(office, path):
    assert rows_in(await office.html(f"{path}/all-replies")) == REPLIED


async def assert_an_unknown_member_has_no_reply_page(office, path):
    for unknown in "nobody", f"mem_{0:032}":
        assert (await office.get_page(f"{path}/replies/{unknown}")).status_code == 404


@pytest.mark.soak
async def test_the_secretary_browses_more_replies_than_fit_on_one_page(suite):
    async with association(suite, REPLIED + SILENT) as scenario:
        office = PortalClient(suite, "li", Role.SECRETARY)
        units = scenario.units
        draft = a_circular(
            reply_slip="是否参加：参加/不参加", audience={"kind": "members", "members": units}
        )
        circular = await office.api.act(await office.api.post("/v1/circulars", draft, 201), "issue")
        (notice,) = await office.api.list_all(f"/v1/notices?about_id={circular['id']}")
        path = f"/notices/{notice['id']}"
        reply = {"answers": [{"是否参加": "参加"}]}
        for unit in units[:REPLIED]:
            await office.api.request("PUT", f"/v1{path}/replies/{unit}", reply, expect=204)
        name = (await office.api.get(f"/v1/members/{units[-1]}"))["legal_name_zh"]

        for table in f"{path}/replies", page_of(circular):
            second = await assert_table_has_pages_a_search_and_totals(office, table, name)
        await assert_the_audience_links_to_a_searchable_list(office, second, path, name)
        await assert_all_replies_are_printed_on_one_page(office, path)
        await assert_other_pages_do_not_count_the_addressees(
            office, circular, path, units[-1], name
        )
        await assert_an_unknown_member_has_no_reply_page(office, path)
