"""Paths and requests that change the convention's text or its rules."""

from shared.kernel.actor import Role
from tests.support.amendments.office import AmendmentsOffice

IMPORTS = "/v1/convention/imports"
CONVENTION = "/v1/convention"
INTERPRETATION = {
    "provision_id": "art_27",
    "text": {"zh": "“以上”含本数。", "en": "The number itself is included."},
    "reasons": {"zh": "依法律用语通例。"},
}

ADOPTION_CHANGE = {"key": "amendment.adoption", "value": {"numerator": 3, "denominator": 4}}
INITIATIVE_CHANGE = {"key": "amendment.initiative", "value": {"numerator": 1, "denominator": 10}}


async def post_with_approval(office: AmendmentsOffice, path: str, body: object) -> None:
    """Submit a request as the secretary and approve it as a registrar."""
    kept = await office.secretary.post(path, body, expect=409)
    await office.app.as_("registrar", Role.REGISTRAR).approve(kept)


def single_officer_interpretation() -> dict[str, object]:
    one = {"key": "organ.four_eyes", "value": {"numerator": 1, "denominator": 2, "of": "officers"}}
    return {**INTERPRETATION, "rule_changes": [one]}
