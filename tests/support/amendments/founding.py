"""Helpers that found the test convention: import its text, have one organization sign it, and publish it."""

from typing import Any

from deploy.demo.caller import Caller
from tests.support.amendments.convention import convention_import_body

ONE_VOTE_ADOPTS = {
    "key": "amendment.adoption",
    "value": {"numerator": 0, "denominator": 1, "inclusive": False},
    "article": "27",
}
"""A rule change under which a single vote in favor adopts an amendment."""


async def found_convention(
    secretary: Caller, signatory: Caller, signatory_sub: str, identifier: str
) -> None:
    """Import, sign and publish the test convention with one founding member, whose legal representative is
    ``signatory``.
    """
    text = convention_import_body(awaits_founding=True, rule_changes=[ONE_VOTE_ADOPTS])
    await secretary.post("/v1/convention/imports", text, expect=201)
    units = [an_initiating_unit(identifier, signatory_sub)]
    await secretary.post("/v1/founding", {"units": units}, expect=201)
    await signatory.post("/v1/founding/signatures")
    await secretary.post("/v1/founding/publication")


def an_initiating_unit(identifier: str, sub: str) -> dict[str, Any]:
    """Return the request data for a founding member. ``sub`` is the subject of its legal representative."""
    return {
        "legal_name_zh": "北京示例发起单位有限公司",
        "legal_name_en": "Beijing Example Founder Co., Ltd.",
        "identifier": identifier,
        "sectors": ["application_service"],
        "legal_representative": "张磊",
        "legal_representative_subject": {"sub": sub},
        "contact_email": "liaison@founder.example",
    }
