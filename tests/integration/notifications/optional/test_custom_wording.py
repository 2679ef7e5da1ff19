"""Operators can customize the templates of notices."""

from typing import Any

import pytest

from shared.contracts.amendments import ProposalExtended
from shared.kernel.actor import Role
from tests.support.notifications.endpoint_owners import owners_of
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice

PATH = f"/v1/wordings/{ProposalExtended.type}"
VALID_TEMPLATE = "截止：{{ closes_at | moment }}{% if reason == 'x' %}。{% endif %}"


def wording_request(zh: str = VALID_TEMPLATE, title: str = "延期") -> dict[str, Any]:
    """Build a request body with this Chinese body template and title."""
    return {"title": {"zh": title, "en": "Later"}, "body": {"zh": zh, "en": "Later"}}


async def test_notices_use_the_operators_custom_template(office: NotificationsOffice) -> None:
    """A preview changes nothing, and the built-in template can be restored."""
    operator, unit = office.app.as_("operator", Role.OPERATOR), await office.add_member()

    async def title_of_notice() -> str:
        await owners.announce(example_event(ProposalExtended))
        return str((await office.inbox(unit))[0]["title"]["zh"])

    async with owners_of(office) as owners:
        builtin = await title_of_notice()
        preview = await operator.request(
            "PUT", f"{PATH}?dry_run=true", wording_request(), expect=200
        )
        assert preview.json()["body"]["zh"].startswith("截止：20")
        assert await title_of_notice() == builtin
        await operator.request("PUT", PATH, wording_request(), expect=200)
        assert await title_of_notice() == "延期"
        listed = (await operator.get("/v1/wordings"))["items"]
        (own,) = [item for item in listed if item["own"]]
        assert (own["type"], own["builtin_changed"]) == (ProposalExtended.type, False)
        assert own["description"] == {"zh": "表决延期", "en": "A ballot has been extended."}
        await office.scalar(OLD_BRACES)
        assert await title_of_notice() == "｛延期｝"
        await office.scalar(BREAK)
        assert await title_of_notice() == builtin
        await operator.request("DELETE", PATH, expect=204)
        assert not [item for item in (await operator.get("/v1/wordings"))["items"] if item["own"]]


OLD_BRACES = """
UPDATE wordings SET words = CAST(replace(CAST(CAST(words AS jsonb) AS text), '延期', '｛延期｝') AS json) RETURNING 1
"""
"""SQL that adds full-width braces to the template, which an earlier release allowed."""

BREAK = """
UPDATE wordings SET words = CAST(replace(CAST(words AS text), 'closes_at', 'removed') AS json) RETURNING 1
"""
"""SQL that makes the template use a field that a later release has removed. Members then get the built-in template."""


@pytest.mark.parametrize(
    ("zh", "code"),
    [
        ("{{ closes_at ", "syntax"),
        ("{{" + "(" * 5000, "syntax"),
        ("{% if reason %}" * 300 + "{% endif %}" * 300, "syntax"),
        ("{{ 'x' * 200000000 }}", "construct"),
        ("{% for x in reason %}{% endfor %}", "construct"),
        ("{{ reason.upper() }}", "construct"),
        ("{{ reason | center(99999999) }}", "filter"),
        ("{{ proposal_id }}", "field"),
        ("{{ closes_at }}", "value"),
        ("｛｛ reason ｝｝", "brace"),
    ],
)
async def test_an_invalid_template_is_rejected_with_an_error_code(
    office: NotificationsOffice, zh: str, code: str
) -> None:
    operator = office.app.as_("operator", Role.OPERATOR)
    refused = (await operator.request("PUT", PATH, wording_request(zh), expect=422)).json()
    assert [error["code"] for error in refused["errors"]] == [code]
