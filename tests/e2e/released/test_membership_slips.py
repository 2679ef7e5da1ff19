"""Release 4e519952 opens a mistaken approval and a corrected name, and its changes keep the flags."""

from contextlib import asynccontextmanager

import pytest

from deploy.demo.caller import Caller, path_of
from shared.kernel.actor import Role
from tests.e2e.released.programs import api_of_release
from tests.support.membership.fixtures import office, service
from tests.support.membership.office import DAY
from tests.support.suite import issuer

__all__ = ["office", "service"]

pytestmark = [pytest.mark.soak, pytest.mark.asyncio(loop_scope="session")]

ANY_VERSION = {"If-Match": "*"}


@asynccontextmanager
async def registrar_of_the_release(service, code_of):
    async with api_of_release(service, code_of("4e519952")) as http:
        yield Caller(http, issuer.token(sub="registrar", roles=[Role.REGISTRAR]))


async def test_a_mistaken_approval_keeps_its_flag_through_a_rollback(office, service, code_of):
    """The release does not know the flag. By design, it shows the application as closed for lack of authority."""
    closing = {"reasons": "尚未核对营业执照。", "approved_by_mistake": True}
    closed = await office.handle(await office.approved(office.unit()), "closing", closing)
    await office.member(office.unit())  # an ordinary application, listed beside it

    async with registrar_of_the_release(service, code_of) as registrar:
        application = await registrar.get(path_of(closed))
        assert application["closed_because"] == "not_authorised"
        assert "approved_by_mistake" not in application
        assert len(await registrar.list_all("/v1/applications")) == 2

    assert (await office.registrar.get(path_of(closed)))["approved_by_mistake"]


async def test_a_corrected_name_keeps_its_flag_through_a_rollback(office, service, code_of):
    """The release does not know the flag. By design, it shows the correction as a renaming."""
    unit = await office.member(office.unit("星何公司"))
    correction = {"legal_name_zh": "星河公司", "is_name_correction": True}
    await office.registrar.request("PATCH", unit.path, correction, headers=ANY_VERSION, expect=200)
    await office.advance(32 * DAY)  # until the monthly bulletin is issued

    async with registrar_of_the_release(service, code_of) as registrar:
        assert (await registrar.get("/v1/bulletins/1"))["renamed_count"] == 1
        assert len((await registrar.get(f"{unit.path}/history"))["names"]) == 2
        renaming = {"legal_name_zh": "北辰公司"}
        await registrar.request("PATCH", unit.path, renaming, headers=ANY_VERSION, expect=200)

    history = await office.public.get(f"{unit.path}/history")
    # The misspelt name, its correction, and the renaming in the release.
    assert [entry["is_name_correction"] for entry in history["names"]] == [False, True, False]
