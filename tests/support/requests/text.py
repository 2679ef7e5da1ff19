"""Request factories for the operations on the convention's text, its rulebook, its founding and interpretations."""

from itertools import count

from deploy.demo.caller import path_of
from tests.support.amendments.convention import convention_import_body
from tests.support.amendments.founding import an_initiating_unit
from tests.support.data import DATA
from tests.support.requests.world import Request, Who, World

NUMBERS = count(1)
INTERPRETATION = {
    "provision_id": "art_27",
    "text": {"zh": "“以上”含本数。", "en": "The number itself is included."},
    "reasons": {"zh": "依法律用语通例。"},
}


async def read_convention(_: World) -> Request:
    return Request("GET", "/v1/convention", Who.PUBLIC)


async def list_versions(_: World) -> Request:
    return Request("GET", "/v1/convention/versions", Who.PUBLIC)


async def read_article(_: World) -> Request:
    return Request("GET", "/v1/convention/articles/27", Who.PUBLIC)


async def read_article_history(_: World) -> Request:
    return Request("GET", "/v1/convention/articles/27/history", Who.PUBLIC)


async def read_redline(_: World) -> Request:
    return Request("GET", "/v1/convention/redline?from=1&to=1", Who.PUBLIC)


async def read_sectors(_: World) -> Request:
    return Request("GET", "/v1/sectors", Who.PUBLIC)


async def replace_sectors(world: World) -> Request:
    present = await world.as_(Who.PUBLIC).get("/v1/sectors")
    return Request("PUT", "/v1/sectors", Who.SECRETARY, {"items": present["items"]})


async def extract_text(_: World) -> Request:
    file = (DATA / "conventions" / "libreoffice.pdf").read_bytes()
    return Request("POST", "/v1/convention/extractions", Who.SECRETARY, content=file)


async def read_rulebook(_: World) -> Request:
    return Request("GET", "/v1/rulebook", Who.PUBLIC)


async def import_text(_: World) -> Request:
    return Request("POST", "/v1/convention/imports", Who.SECRETARY, convention_import_body())


async def list_translations(_: World) -> Request:
    return Request("GET", "/v1/convention/translations", Who.PUBLIC)


async def translate(_: World) -> Request:
    json = {
        "provision_id": "art_1",
        "text": f"Translation {next(NUMBERS)}.",
        "reasons": "译文修订。",
    }
    return Request("POST", "/v1/convention/translations", Who.SECRETARY, json)


async def read_founding(_: World) -> Request:
    return Request("GET", "/v1/founding", Who.PUBLIC)


async def name_initiating_units(_: World) -> Request:
    units = [an_initiating_unit("91110108QTY458N227", Who.LEGAL)]
    return Request("POST", "/v1/founding", Who.SECRETARY, {"units": units})


async def sign_convention(_: World) -> Request:
    return Request("POST", "/v1/founding/signatures", Who.LEGAL)


async def publish_convention(_: World) -> Request:
    return Request("POST", "/v1/founding/publication", Who.SECRETARY)


async def issue_interpretation(_: World) -> Request:
    return Request("POST", "/v1/interpretations", Who.SECRETARY, INTERPRETATION)


async def read_days_off(_: World) -> Request:
    return Request("GET", "/v1/days-off", Who.PUBLIC)


async def enter_days_off(world: World) -> Request:
    year = (await world.as_(Who.PUBLIC).get("/v1/days-off"))["year"]
    return Request("POST", "/v1/days-off", Who.SECRETARY, {"year": year, "days_off": "12月31日"})


async def opt_out_of_holidays(_: World) -> Request:
    return Request("POST", "/v1/days-off/opt-out", Who.SECRETARY)


async def list_interpretations(_: World) -> Request:
    return Request("GET", "/v1/interpretations", Who.PUBLIC)


async def read_interpretation(world: World) -> Request:
    secretary = world.as_(Who.SECRETARY)
    made = await secretary.post("/v1/interpretations", INTERPRETATION, expect=201)
    return Request("GET", path_of(made), Who.PUBLIC)


TEXT_REQUESTS = (
    read_convention,
    list_versions,
    read_article,
    read_article_history,
    read_redline,
    read_rulebook,
    read_sectors,
    replace_sectors,
    extract_text,
    import_text,
    list_translations,
    translate,
    read_founding,
    name_initiating_units,
    sign_convention,
    publish_convention,
    issue_interpretation,
    read_days_off,
    enter_days_off,
    opt_out_of_holidays,
    list_interpretations,
    read_interpretation,
)

FOUNDING_OPERATIONS = {
    ("amendments", "import_text"),
    ("amendments", "name_initiating_units"),
    ("amendments", "sign_convention"),
    ("amendments", "publish_convention"),
}
"""Operations that succeed only once, when the convention is founded.

The test data already includes the founding, so these requests are rejected.
"""
