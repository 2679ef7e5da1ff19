"""Factories of valid requests for the operations on officers (staff members)."""

from deploy.demo.caller import path_of
from shared.kernel.ids import new_id
from tests.support.eventually import eventually
from tests.support.requests.member import get, post
from tests.support.requests.world import Request, Who, World

OFFICERS = "/v1/officers"


async def an_officer(world: World, account: str = "") -> str:
    """Create an officer record that gives ``account`` a display name, and return its API path."""
    named = {"name": "李敏", "account": account or new_id("sub")}
    return path_of(await world.as_(Who.SECRETARY).post(OFFICERS, named, expect=201))


async def list_officers(_: World) -> Request:
    return get(OFFICERS, Who.REGISTRAR)


async def list_officer_names(_: World) -> Request:
    return get(f"{OFFICERS}/names", Who.APPLICANT)


async def read_own_office(world: World) -> Request:
    await an_officer(world, Who.MEDIATOR.value)
    return get(f"{OFFICERS}/self", Who.MEDIATOR)


async def report_officer_code(world: World) -> Request:
    await an_officer(world, Who.MEDIATOR.value)
    return post(f"{OFFICERS}/self/codes", Who.MEDIATOR, {"what": "printed"})


async def read_officer(world: World) -> Request:
    return get(await an_officer(world), Who.OPERATOR)


async def appoint_officer(_: World) -> Request:
    return post(OFFICERS, Who.REGISTRAR, {"name": "王芳", "account": new_id("sub")})


async def change_officer(world: World) -> Request:
    path = await an_officer(world)
    seen = await world.as_(Who.SECRETARY).request("GET", path, expect=200)
    current = {"If-Match": seen.headers["etag"]}
    return Request("PATCH", path, Who.SECRETARY, {"name": new_id("sub")}, headers=current)


async def dismiss_officer(world: World) -> Request:
    lawyer = {"name": "王律师", "account": new_id("sub"), "only_case": new_id("cas")}
    waiting = await world.as_(Who.SECRETARY).post(OFFICERS, lawyer, expect=202)
    await world.as_(Who.REGISTRAR).approve(waiting)
    named = await world.caller(lawyer["account"]).get(f"{OFFICERS}/self")
    return post(f"{path_of(named)}/dismissal", Who.REGISTRAR)


async def list_disclaimers(_: World) -> Request:
    return get("/v1/disclaimers", Who.MEDIATOR)


async def disclaim_mandates(world: World) -> Request:
    unit = await world.create_member(Who.FULL)
    await world.mandate(unit, Who.BALLOT_OFFICER)
    return post("/v1/disclaimers", Who.BALLOT_OFFICER, {"member_id": unit})


async def a_workload(world: World) -> str:
    """Create an officer, wait until the cases service has received it, and return the API path of its workload."""
    path = (await an_officer(world)).replace("officers", "workloads")

    async def is_known() -> bool:
        return (await world.as_(Who.SECRETARY).request("GET", path)).is_success

    await eventually(is_known)
    return path


async def read_workload(world: World) -> Request:
    return get(await a_workload(world), Who.CASE_OFFICER)


async def seek_stand_in(world: World) -> Request:
    return post(f"{await a_workload(world)}/stand-in-search", Who.SECRETARY)


OFFICER_REQUESTS = (
    list_officers,
    list_officer_names,
    read_own_office,
    report_officer_code,
    read_officer,
    appoint_officer,
    change_officer,
    dismiss_officer,
    list_disclaimers,
    disclaim_mandates,
)
WORKLOAD_REQUESTS = (read_workload, seek_stand_in)
