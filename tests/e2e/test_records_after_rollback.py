"""The previous minor version opens an incoming letter and an annulled entry that the current code has recorded."""

import asyncio
from dataclasses import dataclass
from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.association import CONDUCT, NO_CONFLICT
from deploy.demo.caller import Caller, path_of
from shared.kernel.actor import Role
from tests.support.cases.violation_case import STATEMENT
from tests.support.deployment.releases import PREVIOUS_MINOR, extract_release
from tests.support.deployment.topologies import separate
from tests.support.eventually import eventually
from tests.support.scenario import Scenario, association, ensure_convention

pytestmark = [pytest.mark.soak, pytest.mark.rabbit, pytest.mark.asyncio(loop_scope="module")]


@dataclass(frozen=True)
class RolledBack:
    """An association whose services all run the earlier release, and its records from before the rollback."""

    office: Scenario
    case_path: str
    letter: Any
    import_job: Any
    annulment: Any


async def record_a_letter_in_a_new_case(office, registrar, officer):
    """Return the case's path and the letter."""
    opening = {**STATEMENT, "respondent": office.units[0], "allegations": [CONDUCT]}
    case = path_of(await officer.post("/v1/violation-cases", opening, expect=201))
    await officer.post(f"{case}/assignment", {"capacity": "investigator", **NO_CONFLICT})
    await officer.post(f"{case}/service", STATEMENT)
    scan = await officer.post("/v1/documents", content=b"%PDF-", expect=201)
    letter = {
        "action": "response",
        "documents": [{"id": scan["id"], "title": "来函"}],
        "received_on": (await registrar.get("/v1/register"))["as_of"],
    }
    await officer.post(f"{case}/incoming-letter", STATEMENT | letter)
    return case, letter


async def annul_an_imported_member(suite, office, registrar):
    """Return the import and the request, once the cases service has applied the annulment."""
    (job,) = await registrar.list_all(f"/v1/imports?member_id={office.units[2]}")
    mistake = {"reason": "误录入。", "member_id": office.units[2]}
    pending = await registrar.post(f"{path_of(job)}/annulment", mistake, expect=202)
    await Caller(suite.http, suite.issuer.token(sub="second", roles=[Role.REGISTRAR])).approve(
        pending
    )
    version = (await registrar.get("/v1/register"))["register_version"]

    async def roster_has_caught_up():
        async with suite.databases["cases"].begin() as tx:
            return await tx.value("SELECT watermark FROM roster_state") == version

    await eventually(roster_has_caught_up)
    return job, pending


@pytest_asyncio.fixture(loop_scope="module", scope="module", params=PREVIOUS_MINOR)
async def rolled_back(request, postgres, rabbit, tmp_path_factory):
    folder = tmp_path_factory.mktemp("rollback") / "earlier"
    code = await asyncio.to_thread(extract_release, request.param, folder)
    async with separate(postgres, rabbit) as suite:
        await ensure_convention(suite)
        async with association(suite, 3) as office:
            registrar, officer = office.with_role(Role.REGISTRAR), office.officer(1)
            case, letter = await record_a_letter_in_a_new_case(office, registrar, officer)

            # Membership is rolled back last, so the earlier release must handle the annulment's event.
            for name in ("notifications", "amendments", "cases"):
                await suite.processes[name].replace(code)
            job, pending = await annul_an_imported_member(suite, office, registrar)
            await suite.processes["membership"].replace(code)

            yield RolledBack(office, case, letter, job, pending)


async def test_an_annulled_entry_is_not_listed_as_a_former_member(rolled_back):
    registrar = rolled_back.office.with_role(Role.REGISTRAR)

    former = [one["id"] for one in await registrar.list_all("/v1/members?status=ceased")]

    assert former == []


async def test_every_record_of_an_annulled_entry_opens(rolled_back):
    office, job, pending = rolled_back.office, rolled_back.import_job, rolled_back.annulment
    registrar, member = office.with_role(Role.REGISTRAR), f"/v1/members/{office.units[2]}"

    for path in ("/v1/endings", "/v1/register/movements"):
        assert await registrar.list_all(path)
    for path in (member, f"{member}/history", path_of(pending), path_of(job)):
        await registrar.get(path)


async def test_a_case_opens_with_its_incoming_letter(rolled_back):
    office, case, letter = rolled_back.office, rolled_back.case_path, rolled_back.letter
    officer = office.officer(1)

    assert await officer.list_all("/v1/violation-cases")
    for reader in (officer, office.unit(0)):
        await reader.get(case)

    (*_, entry) = await office.unit(0).list_all(f"{case}/docket")
    assert entry["details"]["received_on"] == letter["received_on"]
