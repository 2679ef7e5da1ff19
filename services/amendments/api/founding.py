"""``/v1/founding``: the initiating units sign the convention, and the secretary publishes it (Art. 26)."""

from fastapi import APIRouter, Depends

from services.amendments.api.desk import CurrentDesk
from services.amendments.api.schemas.founding import FoundingOut, NameInitiatingUnits
from services.amendments.api.texts import SECRETARY
from services.amendments.store import foundings
from services.amendments.usecases import founding
from shared.http.access import PUBLIC_ACCESS, SIGNED_IN
from shared.http.bodies import LARGE_JSON
from shared.http.route import WorkRoute

router = APIRouter(
    prefix="/v1/founding",
    tags=["Found the convention"],
    dependencies=[Depends(LARGE_JSON)],
    route_class=WorkRoute,
)


@router.get("", dependencies=[Depends(PUBLIC_ACCESS)], summary="The founding and its progress")
async def read_founding(desk: CurrentDesk) -> FoundingOut:
    """The initiating units, their signatures, and the last day for the publication."""
    found = await foundings.get_founding(desk.reading)
    today = await desk.reading.read_today()
    return desk.versioned(FoundingOut.of(found, desk.actor, today), found.version)


@router.post(
    "", dependencies=[Depends(SECRETARY)], status_code=201, summary="Name the initiating units"
)
async def name_initiating_units(body: NameInitiatingUnits, desk: CurrentDesk) -> FoundingOut:
    """The list replaces an earlier one. This is possible until one of the units has signed."""
    named = await founding.name_initiating_units(desk.work, body.initiating_units(desk.issuer))
    return FoundingOut.of(named, desk.actor, desk.work.today)


@router.post("/signatures", dependencies=[Depends(SIGNED_IN)], summary="Sign the convention")
async def sign_convention(desk: CurrentDesk) -> FoundingOut:
    """The legal or the entrusted representative signs for a unit. The last signature makes the convention valid.

    The response is 404 if you represent no initiating unit.
    """
    signed = await founding.sign_convention(desk.work, desk.own_subject)
    return FoundingOut.of(signed, desk.actor, desk.work.today)


@router.post("/publication", dependencies=[Depends(SECRETARY)], summary="Publish the convention")
async def publish_convention(desk: CurrentDesk) -> FoundingOut:
    """The convention is in force from this day on (Art. 31). A publication after `publish_by` is late, but valid."""
    published = await founding.publish_convention(desk.work)
    return FoundingOut.of(published, desk.actor, desk.work.today)
