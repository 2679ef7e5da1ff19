"""Operators can customize the templates of notices."""

from collections.abc import Awaitable, Callable
from functools import partial
from typing import Any

import pytest

from deploy.demo.caller import Caller
from shared.contracts.amendments import ProposalExtended
from shared.kernel.actor import Role
from tests.support.notifications.endpoint_owners import Owners, owners_of
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice

PATH = f"/v1/wordings/{ProposalExtended.type}"
VALID_TEMPLATE = "截止：{{ closes_at | moment }}{% if reason == 'x' %}。{% endif %}"

NextTitle = Callable[[], Awaitable[str]]


def wording_request(zh: str = VALID_TEMPLATE, title: str = "延期") -> dict[str, Any]:
    """Build a request body with this Chinese body template and title."""
    return {"title": {"zh": title, "en": "Later"}, "body": {"zh": zh, "en": "Later"}}


async def title_of_next_notice(owners: Owners, unit: str) -> str:
    await owners.announce(example_event(ProposalExtended))
    return str((await owners.office.inbox(unit))[0]["title"]["zh"])


async def assert_a_preview_shows_sample_values_and_saves_nothing(
    operator: Caller, title_of_notice: NextTitle, builtin: str
) -> None:
    preview = await operator.request("PUT", f"{PATH}?dry_run=true", wording_request(), expect=200)

    assert preview.json()["body"]["zh"].startswith("截止：20"), "a sample date is filled in"
    assert await title_of_notice() == builtin


async def assert_a_saved_template_is_used_and_listed(
    operator: Caller, title_of_notice: NextTitle
) -> None:
    await operator.request("PUT", PATH, wording_request(), expect=200)

    assert await title_of_notice() == "延期"
    listed = (await operator.get("/v1/wordings"))["items"]
    (own,) = [item for item in listed if item["own"]]
    assert (own["type"], own["builtin_changed"]) == (ProposalExtended.type, False)
    assert own["description"] == {"zh": "表决延期", "en": "A ballot has been extended."}


async def assert_a_template_with_formerly_allowed_braces_works(
    office: NotificationsOffice, title_of_notice: NextTitle
) -> None:
    """An earlier release accepted full-width braces, which the API now rejects."""
    await office.scalar("""
        UPDATE wordings SET words = CAST(replace(CAST(CAST(words AS jsonb) AS text), '延期', '｛延期｝') AS json)
        RETURNING 1
        """)

    assert await title_of_notice() == "｛延期｝"


async def assert_a_removed_field_falls_back_to_the_builtin(
    office: NotificationsOffice, title_of_notice: NextTitle, builtin: str
) -> None:
    """A new release may remove a field that the saved template uses."""
    await office.scalar("""
        UPDATE wordings SET words = CAST(replace(CAST(words AS text), 'closes_at', 'removed') AS json) RETURNING 1
        """)

    assert await title_of_notice() == builtin


async def assert_the_custom_template_can_be_deleted(operator: Caller) -> None:
    await operator.request("DELETE", PATH, expect=204)

    assert not [item for item in (await operator.get("/v1/wordings"))["items"] if item["own"]]


async def test_a_custom_template_is_previewed_saved_carried_through_upgrades_and_deleted(
    office: NotificationsOffice,
) -> None:
    operator, unit = office.app.as_("operator", Role.OPERATOR), await office.add_member()
    async with owners_of(office) as owners:
        next_title = partial(title_of_next_notice, owners, unit)
        builtin = await next_title()

        await assert_a_preview_shows_sample_values_and_saves_nothing(operator, next_title, builtin)
        await assert_a_saved_template_is_used_and_listed(operator, next_title)
        await assert_a_template_with_formerly_allowed_braces_works(office, next_title)
        await assert_a_removed_field_falls_back_to_the_builtin(office, next_title, builtin)
        await assert_the_custom_template_can_be_deleted(operator)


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
