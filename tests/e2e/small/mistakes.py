"""A circular that should not have been sent, and a representative who should not have access, on a real server."""

from collections.abc import Callable

import httpx

from deploy.demo.caller import Caller, if_match, path_of
from shared.kernel.actor import Role
from tests.support.eventually import eventually
from tests.support.notifications.circulars import a_circular, wait_until_circular_reaches

TITLE, PHONE = "会议联系人", "13900017735"
LEAVER, LEAVER_NAME = "leaver@unit.example", "林秋月"


class Mistakes:
    """Makes both mistakes, corrects them with two officers, and checks that they stay corrected."""

    def __init__(self, http: httpx.AsyncClient, token: Callable[..., str], officer: str) -> None:
        self._http = http
        self._token = token
        self._officers = (officer, "colleague@association.cn")

    def _officer(self, number: int = 0) -> Caller:
        roles = [Role.SECRETARY, Role.REGISTRAR]
        return Caller(self._http, self._token(sub=self._officers[number], roles=roles))

    def _leaver(self, member_id: str | None) -> Caller:
        return Caller(self._http, self._token(sub=LEAVER, roles=[]), member_id)

    async def make(self) -> None:
        officer = self._officer()
        members = await officer.list_all("/v1/members")
        self._member_id = members[0]["id"]
        code = await officer.post(f"/v1/members/{self._member_id}/claim-code", expect=201)
        await self._officer(1).post(f"/v1/claim-codes/{code['batch_id']}/release")
        claim = {"code": code["code"], "name": LEAVER_NAME}
        await self._leaver(None).post("/v1/claims", claim, expect=201)
        await eventually(self._leaver_reads_cases)

        body = a_circular(title={"zh": TITLE}, body={"zh": PHONE})
        self._circular = await officer.post("/v1/circulars", body, expect=201)
        await wait_until_circular_reaches(officer, self._circular, len(members))
        await officer.post(f"{path_of(self._circular)}/issue", headers=if_match(self._circular))

    async def correct(self) -> None:
        waiting = await self._officer().act(self._circular, "blocking", {"reasons": "误发。"}, 202)
        await self._officer(1).approve(waiting)

        mandates = f"/v1/members/{self._member_id}/representatives"
        (mandate,) = await self._officer().list_all(mandates)
        for number in (0, 1):
            await self._officer(number).post(f"{path_of(mandate)}/revocation", {"evidence": "来函"})

    async def assert_are_corrected(self) -> None:
        circular = await self._officer().get(path_of(self._circular))
        assert PHONE not in circular["body"]["zh"]
        assert not await self._leaver_reads_cases()

    async def _leaver_reads_cases(self) -> bool:
        response = await self._leaver(self._member_id).request("GET", "/v1/violation-cases")
        return response.is_success
