"""Factories of valid requests for the operations on requests to delete personal data."""

from deploy.demo.caller import path_of
from shared.kernel.ids import new_id
from tests.support.requests.member import get, post
from tests.support.requests.world import Request, Who, World

DELETIONS = "/v1/deletion-requests"


def _unknown_person() -> dict[str, str]:
    return {"person_email": f"{new_id('sub')}@unit.example"}


async def a_deletion_request(world: World) -> str:
    """Create a deletion request as a registrar, for a person with no stored data, and return its API path."""
    return path_of(await world.as_(Who.REGISTRAR).post(DELETIONS, _unknown_person(), expect=201))


async def request_deletion(_: World) -> Request:
    return post(DELETIONS, Who.REGISTRAR, {"person_account": new_id("sub")})


async def list_deletion_requests(_: World) -> Request:
    return get(DELETIONS, Who.REGISTRAR)


async def read_deletion_request(world: World) -> Request:
    return get(await a_deletion_request(world), Who.REGISTRAR)


async def list_request_people(world: World) -> Request:
    return get(f"{await a_deletion_request(world)}/people", Who.REGISTRAR)


async def choose_request_person(world: World) -> Request:
    return post(f"{await a_deletion_request(world)}/person", Who.REGISTRAR, {"people": []})


async def delete_personal_data(world: World) -> Request:
    return post(f"{await a_deletion_request(world)}/deletion", Who.REGISTRAR)


async def close_deletion_request(world: World) -> Request:
    return post(
        f"{await a_deletion_request(world)}/closing", Who.REGISTRAR, {"reasons": "未能核实身份。"}
    )


PERSONAL_REQUESTS = (
    request_deletion,
    list_deletion_requests,
    read_deletion_request,
    list_request_people,
    choose_request_person,
    delete_personal_data,
    close_deletion_request,
)
