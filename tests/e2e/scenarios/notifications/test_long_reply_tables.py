"""The pages of a circular that has more replies than fit on one page."""

import html
import re
from contextlib import contextmanager
from dataclasses import dataclass

import pytest
import pytest_asyncio
from sqlalchemy import Engine, event

from services.portal.views.circulars.follow_up import PAGE_SIZE
from shared.kernel.actor import Role
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.requests.world import a_circular
from tests.support.scenario import association

pytestmark = [pytest.mark.asyncio(loop_scope="module"), pytest.mark.soak]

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


@dataclass(frozen=True)
class Circular:
    """An issued circular, and the id and name of one member that has not replied."""

    page: str
    notice_page: str
    silent_id: str
    silent_name: str

    @property
    def tables(self):
        """The two pages that have the table of replies."""
        return f"{self.notice_page}/replies", self.page

    @property
    def in_all_names(self):
        """A search term that matches each recipient."""
        return re.search(r"S\d+", self.silent_name)[0]


@pytest.fixture(scope="module")
def office(suite):
    return PortalClient(suite, "li", Role.SECRETARY)


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def circular(suite, office):
    async with association(suite, REPLIED + SILENT) as scenario:
        units = scenario.units
    draft = a_circular(
        reply_slip="是否参加：参加/不参加", audience={"kind": "members", "members": units}
    )
    issued = await office.api.act(await office.api.post("/v1/circulars", draft, 201), "issue")
    (notice,) = await office.api.list_all(f"/v1/notices?about_id={issued['id']}")
    path = f"/notices/{notice['id']}"

    reply = {"answers": [{"是否参加": "参加"}]}
    for unit in units[:REPLIED]:
        await office.api.request("PUT", f"/v1{path}/replies/{unit}", reply, expect=204)

    name = (await office.api.get(f"/v1/members/{units[-1]}"))["legal_name_zh"]
    return Circular(page_of(issued), path, units[-1], name)


def next_link(page):
    return html.unescape(re.search(r'href="/en([^"]+)" rel="next"', page)[1])


async def test_the_next_page_of_replies_retains_the_search_and_the_totals(office, circular):
    tally, in_all_names = f"{REPLIED} of {REPLIED + SILENT} replied", circular.in_all_names

    for table in circular.tables:
        first = await office.html(f"{table}?q={in_all_names}")
        second = await office.html(next_link(first))

        assert rows_in(first) == PAGE_SIZE
        assert rows_in(second) == REPLIED + SILENT - PAGE_SIZE
        assert tally in first
        assert tally in second
        assert f'value="{in_all_names}"' in second


async def test_a_silent_member_is_found_from_either_tab(office, circular):
    name = circular.silent_name

    for table in circular.tables:
        assert rows_in(await office.html(f"{table}?q={name}")) == 1
        assert rows_in(await office.html(f"{table}?q={name}&status=unanswered")) == 1


async def test_the_audience_links_to_a_searchable_list(office, circular):
    path, name = circular.notice_page, circular.silent_name

    first = await office.html(f"{circular.page}?q={circular.in_all_names}")
    second = await office.html(next_link(first))

    assert f'{path}">Selected members ({REPLIED + SILENT})' in second
    assert rows_in(await office.html(f"{path}?q={name}")) == 1


async def test_all_replies_are_printed_on_one_page(office, circular):
    path = circular.notice_page

    assert rows_in(await office.html(f"{path}/all-replies")) == REPLIED


async def test_a_page_of_replies_counts_the_addressees_in_one_query(office, circular):
    for table in circular.tables:
        link = next_link(await office.html(f"{table}?q={circular.in_all_names}"))

        with counting_statements() as counted:
            await office.html(link)

        assert len(counted) == 1


async def test_other_pages_run_no_query_that_counts_the_addressees(office, circular):
    path, unit = circular.notice_page, circular.silent_id

    with counting_statements() as counted:
        for address in (
            f"{path}/replies/{unit}",
            f"/members/{unit}/record",
            f"{path}/letters",
            f"{path}/replies.xlsx",
            f"{path}/outstanding.xlsx",
            f"{circular.page}/slip",
            f"/sheets{path}/addressees.xlsx",
            f"/sheets{path}/letters.xlsx",
            f"/search?q={circular.silent_name}",
        ):
            await office.get(f"/en{address}")
            assert not counted, address


async def test_an_unknown_member_has_no_reply_page(office, circular):
    path = circular.notice_page

    for unknown in "nobody", f"mem_{0:032}":
        assert (await office.get_page(f"{path}/replies/{unknown}")).status_code == 404
