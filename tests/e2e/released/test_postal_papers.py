"""Cases whose papers go by post keep the stored form that release 4e519952 reads."""

import pytest

from deploy.demo.caller import Caller
from shared.kernel.actor import Role
from tests.e2e.released.programs import api_of_release
from tests.support.cases.fixtures import office, service
from tests.support.cases.postings import expel_in_silence, post_today, postings_of, served_by_post
from tests.support.suite import issuer

__all__ = ["office", "service"]

pytestmark = pytest.mark.asyncio(loop_scope="session")


async def test_postings_survive_a_downgrade_and_an_upgrade(office, service, code_of):
    case = await served_by_post(office)
    service_entry = 3
    await post_today(case, service_entry)
    await expel_in_silence(case)
    docket = await office.officer().list_all(f"{case.path}/docket")
    postings = await postings_of(case)

    async with api_of_release(service, code_of("4e519952")) as http:
        officer = Caller(http, issuer.token(sub="officer 2", roles=[Role.CASE_OFFICER]))
        read = await officer.list_all(f"{case.path}/docket")
        assert [entry["digest"] for entry in read] == [entry["digest"] for entry in docket]
        await case.do(officer, "publication", {"text": {"zh": "结果。"}})

    assert await postings_of(case) == postings
