"""Has members make a write through the API or its form, and measures it with the events that it causes."""

import secrets
from collections.abc import Mapping
from functools import partial
from random import Random
from typing import Any, Self

import httpx

from deploy.demo.member_list import invented_identifier
from shared.http.app_state import service_state
from shared.kernel.actor import Role
from shared.timers import seconds_until_due
from tests.bench.growth.installation import ISSUER, URL
from tests.bench.growth.meter import Cost, Meter, cookies_of
from tests.bench.growth.office import GrowthClients
from tests.bench.growth.pages import LANGUAGE
from tests.bench.growth.writes import FILE, Values, Write
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import text_of


class WriteRefused(Exception):
    """A form has come back instead of being accepted."""


class Writers:
    """The members that have not replied to the sample circular, answered the sample inspection or been sanctioned."""

    def __init__(self, meter: Meter, members: list[str], records: Values) -> None:
        self._meter = meter
        self._office = GrowthClients(meter.installation, scale=1)
        self._members = members
        self._records = records

    @classmethod
    async def find(cls, meter: Meter, receiver_url: str) -> Self:
        def ids_of(kind: str) -> list[str]:
            paths = (path.split("/") for path in meter.samples)
            return [path[2] for path in paths if path[1] == kind and len(path) == 3]

        invitation, notice = ids_of("notices")
        ballot, _adopted, proposal = ids_of("proposals")
        (inspection,) = ids_of("inspections")
        (correction,) = ids_of("amendments-pending-acts")
        records = {
            "invitation": invitation,
            "notice": notice,
            "ballot": ballot,
            "proposal": proposal,
            "correction": correction,
            "inspection": inspection,
            "receiver": receiver_url,
        }

        office = GrowthClients(meter.installation, scale=1)
        silent = await office.secretary.list_all(f"/v1/notices/{invitation}/replies?replied=false")
        unanswered = await office.officer(Role.CASE_OFFICER).list_all(
            f"/v1/inspections/{inspection}/unanswered"
        )
        members = {row["member_id"] for row in silent} & {row["member_id"] for row in unanswered}
        sanctioned = await office.officer(Role.CASE_OFFICER).list_all("/v1/case-results")
        members -= {result["member_id"] for result in sanctioned}
        return cls(meter, sorted(members), records)

    async def make(self, write: Write, number: int, *, by_form: bool) -> Cost:
        """Have the member with this number make ``write``. Opening the form is not measured."""
        member = self._members[number]
        values = {
            **self._records,
            "member": member,
            "other": self._members[number + 1],
            "identifier": invented_identifier(Random(member)),
            "secret": secrets.token_urlsafe(32),
        }
        if write.prepare:
            values |= await write.prepare(self._office, values)

        account = write.by.format_map(values)
        acting_for = member if account == f"dev:{member}" else None
        caller = self._office.person(account, member=acting_for)

        async def call(request: str, body: Any = None, **options: Any) -> httpx.Response:
            method, path = request.format_map(values).split()
            return await caller.request(method, f"/v1{path}", _filled(body, values), **options)

        async def call_api() -> None:
            if write.upload:
                file = await call(f"POST {write.upload}", content=FILE, expect=201)
                values["file"] = file.json()["id"]
            response = await call(write.request, write.body, headers={"If-Match": "*"})
            if not response.is_success:
                raise WriteRefused(f"{response.status_code} {response.text}")

        if write.undo:
            await call(write.undo)
        send = call_api
        if by_form:
            headers = cookies_of(ISSUER.token(sub=account), acting_for) | {"Origin": URL}
            send = partial(self._submit, await self._open_form(write, values, headers))

        await self._meter.wait_until_idle()
        _, cost = await self._meter.measure(send, with_events=True)
        if write.undo:
            await call(write.undo)
        return cost

    async def _open_form(
        self, write: Write, values: Values, headers: Mapping[str, str]
    ) -> httpx.Request:
        """Return the request that submits the form, as a multipart form like that of a browser."""
        http = self._meter.installation.http
        page = await http.get(LANGUAGE + write.form.format_map(values), headers=headers)
        http.cookies.clear()
        if not page.is_success:
            raise WriteRefused(f"{page.status_code} {text_of(page)}")

        options = HtmlForm(page).request(_filled(write.fields, values))
        options["files"] = options["files"] or {"unused": (None, "")}
        request = http.build_request("POST", headers=headers, **options)
        request.read()
        return request

    async def _submit(self, request: httpx.Request) -> None:
        http = self._meter.installation.http
        response = await http.send(request)
        http.cookies.clear()
        if response.is_error:
            raise WriteRefused(f"{response.status_code} {text_of(response)}")


async def wake_timers(meter: Meter) -> Cost:
    """Measure the timers that writes wake, at most once a second."""

    async def run_all() -> None:
        for state in map(service_state, meter.installation.apps):
            for timer in state.service.procedure_timers():
                if timer.next_due:
                    await timer.run(state.database)
                    await seconds_until_due(timer.next_due, state.database)

    await meter.wait_until_idle()
    _, cost = await meter.measure(run_all, with_events=True)
    return cost


def _filled(template: Any, values: Values) -> Any:
    """Replace the placeholders in the texts of a request body or of a form's fields."""
    if isinstance(template, str):
        return template.format_map(values)
    if isinstance(template, list):
        return [_filled(part, values) for part in template]
    if isinstance(template, dict):
        return {key: _filled(part, values) for key, part in template.items()}
    return template
