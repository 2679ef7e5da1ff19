"""Anonymous callers share the spreadsheets of the register, and never get an outdated one."""

import asyncio
import io
from concurrent.futures import ThreadPoolExecutor
from contextlib import asynccontextmanager
from functools import partial

import httpx
import openpyxl
import pytest
import pytest_asyncio
from starlette.applications import Starlette

from deploy.demo.caller import if_match
from deploy.demo.member_list import SECTORS
from services.membership.personal_data.domain.held import DataLocation
from services.membership.personal_data.store.erasure import erase_contacts
from services.portal.app import portal_routes
from services.portal.sign_in import ACCESS_TOKEN_COOKIE, SignIn
from services.portal.web.site import Site
from shared.http.responses.spreadsheet import CSV, XLSX
from tests.support.membership.member_changes import change_particulars
from tests.support.membership.office import DAY, MembershipOffice
from tests.support.membership.rulebooks import rulebook_in_force
from tests.support.pages.portal_app import URL
from tests.support.postgres import ZONE
from tests.support.suite import token

LISTS = ("/v1/members", "/v1/members?status=ceased", "/v1/register/movements")


class Threads(ThreadPoolExecutor):
    """Counts the jobs that the event loop hands to threads. For a short list, that is one for each file."""

    jobs = 0

    def submit(self, *args, **options):
        self.jobs += 1
        return super().submit(*args, **options)


@pytest_asyncio.fixture(loop_scope="session")
async def threads():
    executor = Threads()
    asyncio.get_running_loop().set_default_executor(executor)
    return executor


async def download(caller, path="/v1/members", kind=CSV, expect=200):
    return (await caller.request("GET", path, headers={"Accept": kind}, expect=expect)).content


def cells(workbook):
    return list(openpyxl.load_workbook(io.BytesIO(workbook)).active.values)


@asynccontextmanager
async def portal(office, sectors):
    """Run the portal on membership and a fake rulebook. Yield its site, an anonymous and a signed-in browser."""

    async def network(request):
        if request.url.path == "/v1/rulebook":
            return httpx.Response(200, json={"version": 1, "entries": [], "sectors": sectors})
        found = await office.app.http.get(request.url.raw_path.decode(), headers=request.headers)
        headers = {"content-type": found.headers["content-type"]}
        return httpx.Response(found.status_code, content=found.content, headers=headers)

    async with httpx.AsyncClient(transport=httpx.MockTransport(network), base_url=URL) as api:
        sign_in = SignIn(api, api, provider="", client_id="", audience="", url=URL, roles_claim="")
        site = Site(api, URL, ZONE, sign_in)
        transport = httpx.ASGITransport(Starlette(routes=portal_routes(site)))
        browser = partial(httpx.AsyncClient, transport=transport, base_url=URL)
        async with (
            browser() as public,
            browser(cookies={ACCESS_TOKEN_COOKIE: token("guest")}) as guest,
        ):
            yield site, public, guest


async def test_file_is_built_once_for_anonymous_callers_and_never_shared_with_others(
    office: MembershipOffice, threads
):
    unit = await office.member()
    address = (await office.read(unit))["contact"]["contact_email"].encode()
    threads.jobs = 0
    assert address in await download(office.registrar)
    files = await asyncio.gather(*(download(office.public) for _ in range(30)))
    assert {*files} == {await download(office.public)}
    assert (address in files[0], threads.jobs) == (False, 2)
    assert address in await download(office.registrar)
    assert threads.jobs == 3
    assert len(cells(await download(office.public, kind=XLSX))) == 2
    assert unit.member_id.encode() not in await download(office.public, "/v1/members?q=nothing")
    await download(office.public, "/v1/members?limit=0", expect=422)


async def current_exports(office: MembershipOffice) -> list[bytes]:
    """Download the cached files, and assert that they equal those of a signed-in guest, which are never cached."""
    guest = office.app.as_("guest")
    files = [await download(office.public, path) for path in LISTS]
    assert files == [await download(guest, path) for path in LISTS]
    return files


@asynccontextmanager
async def assert_exports_are_rebuilt(office: MembershipOffice):
    """Fill the cache before the block, and assert that the files are new and current after it."""
    before = await current_exports(office)
    yield
    assert await current_exports(office) != before


@pytest.mark.slow
async def test_cached_exports_are_rebuilt_when_a_member_joins(office: MembershipOffice):
    async with assert_exports_are_rebuilt(office):
        await office.member()


@pytest.mark.slow
async def test_cached_exports_are_rebuilt_when_a_rename_is_scheduled_and_on_its_day(
    office: MembershipOffice,
):
    unit = await office.member()
    tomorrow = (await office.today() + DAY).isoformat()

    async with assert_exports_are_rebuilt(office):
        await change_particulars(office, unit, legal_name_zh="明日有限公司", valid_from=tomorrow)

    async with assert_exports_are_rebuilt(office):
        await office.skip(DAY)  # no timer records the new name


@pytest.mark.slow
async def test_cached_exports_are_rebuilt_when_extra_fields_change(office: MembershipOffice):
    unit = await office.member()
    extras = dict.fromkeys(("contact_person", "postal_address", "function", "remark"), "理事")
    headers = if_match(await office.read(unit))

    async with assert_exports_are_rebuilt(office):
        await office.registrar.request(
            "PUT", f"{unit.path}/extras", extras, headers=headers, expect=200
        )


@pytest.mark.slow
async def test_cached_exports_are_rebuilt_when_contact_details_are_erased(office: MembershipOffice):
    unit = await office.member()

    async with assert_exports_are_rebuilt(office), office.database.begin() as tx:
        await erase_contacts(tx, [DataLocation("contact", unit.member_id, 1)])


@pytest.mark.slow
async def test_cached_exports_are_current_over_a_year_after_a_member_has_left(
    office: MembershipOffice,
):
    unit = await office.member()

    async with assert_exports_are_rebuilt(office):
        await office.withdraw(unit)
        await office.advance(400 * DAY)


async def test_file_of_a_sector_is_not_served_after_the_sector_is_abolished(
    office: MembershipOffice,
):
    rulebook = rulebook_in_force(await office.now(), 2)
    path = f"/v1/members?sector={rulebook.sectors[0].key}"
    await download(office.public, path)
    without = rulebook.model_copy(update={"sectors": rulebook.sectors[1:]})
    await office.deliver(office.amendments, without)
    await download(office.public, path, expect=422)


def two_sectors():
    """Return the sectors of the fake rulebook. Their Chinese names start with 行业 (sector)."""
    return [
        {"key": key, "name_zh": f"行业{key}", "name_en": key.title()} for key, *_ in SECTORS[:2]
    ]


async def create_two_members(office, sectors):
    """Create two members and return the first, which has all ``sectors`` and a group that needs CSV quoting."""
    keys = [sector["key"] for sector in sectors]
    unit = await office.member()
    (await change_particulars(office, unit, sectors=keys, group='甲, "乙"集团')).raise_for_status()
    await office.member()
    return unit


async def same_file(public, guest, address, read=bytes):
    """Assert that both browsers get the same file from ``address``, and return its content."""
    ours, theirs = await public.get(address), await guest.get(address)
    assert read(ours.raise_for_status().content) == read(theirs.content)
    assert ours.headers["content-disposition"] == theirs.headers["content-disposition"]
    return ours.content


@pytest.mark.slow
async def test_portal_builds_a_file_once_for_all_anonymous_visitors(
    office: MembershipOffice, threads
):
    sectors = two_sectors()
    await create_two_members(office, sectors)

    async with portal(office, sectors) as (_, public, _):
        address, threads.jobs = "/zh/sheets/members.xlsx", 0
        files = await asyncio.gather(*(public.get(address) for _ in range(5)))

        assert {file.content for file in files} == {(await public.get(address)).content}
        assert threads.jobs == 2  # the API's file, and the portal's


@pytest.mark.slow
async def test_portal_gives_anonymous_visitors_the_same_files_as_a_signed_in_guest(
    office: MembershipOffice,
) -> None:
    sectors = two_sectors()
    await create_two_members(office, sectors)

    async with portal(office, sectors) as (_, public, guest):
        await same_file(public, guest, "/zh/sheets/members.xlsx", cells)
        for query in ("", "?sort=-name&limit=1", "?q=nothing"):
            await same_file(public, guest, f"/en/sheets/members.csv{query}")


@pytest.mark.slow
async def test_portal_rebuilds_a_file_after_a_member_is_renamed(office: MembershipOffice) -> None:
    sectors = two_sectors()
    unit = await create_two_members(office, sectors)

    async with portal(office, sectors) as (_, public, guest):
        same = partial(same_file, public, guest)
        await same("/zh/sheets/members.csv")  # fills the cache

        await change_particulars(office, unit, legal_name_zh="新名有限公司")

        assert "新名" in (await same("/zh/sheets/members.csv")).decode()


@pytest.mark.slow
async def test_portal_rebuilds_a_file_after_a_sector_is_renamed(office: MembershipOffice) -> None:
    sectors = two_sectors()
    await create_two_members(office, sectors)

    async with portal(office, sectors) as (site, public, guest):
        same = partial(same_file, public, guest)
        assert "行业" in (await same("/zh/sheets/members.csv")).decode()

        sectors[0]["name_zh"] = "新行业"
        site.texts.forget()  # empties the cache of rulebooks, but not that of files

        assert "新行业" in (await public.get("/zh/sheets/members.csv")).text
