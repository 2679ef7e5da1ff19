"""Schema and domain validation errors are returned in one response, each with its location."""

from typing import Any

import pytest

from tests.support.requests.world import Who, World

pytestmark = pytest.mark.asyncio(loop_scope="session")

PARTICULARS = {
    "legal_name_zh": "北京示例网络科技有限公司",
    "sectors": ["application_service"],
    "legal_representative": "张磊",
    "contact_email": "liaison@unit.example",
}


async def validation_errors(world: World, who: Who, method: str, path: str, **request: Any) -> Any:
    """Send a request that must get 422. Return the problem's code, and the error code for each field or parameter."""
    problem = (await world.as_(who).request(method, path, expect=422, **request)).json()
    assert all(error["message"] for error in problem["errors"])
    locations = {e.get("parameter", e.get("pointer")): e["code"] for e in problem["errors"]}
    assert len(locations) == len(problem["errors"])
    return problem["code"], locations


def application(identifier: object = "91110108QTY458N227", **particulars: object) -> Any:
    return {
        "identifier": identifier,
        "particulars": PARTICULARS | particulars,
        "accepts_rules": True,
    }


@pytest.mark.parametrize(
    ("body", "code", "places"),
    [
        (application("123"), "identifier_not_valid", {"/identifier": "length"}),
        (
            application(sectors=["bakery"]),
            "sector_unknown",
            {"/particulars/sectors": "sector_unknown"},
        ),
        (
            application("123", sectors=["bakery"]),
            "identifier_not_valid",
            {"/identifier": "length", "/particulars/sectors": "sector_unknown"},
        ),
        (
            application("123", sectors=["bakery"], contact_email="nobody", contact_phone="none"),
            "invalid_request",
            {
                "/identifier": "length",
                "/particulars/sectors": "sector_unknown",
                "/particulars/contact_email": "string_pattern_mismatch",
                "/particulars/contact_phone": "not_a_telephone_number",
            },
        ),
        (
            application(123, sectors=[5]),
            "invalid_request",
            {"/identifier": "string_type", "/particulars/sectors/0": "string_type"},
        ),
        (
            application("123") | {"particulars": []},
            "invalid_request",
            {"/identifier": "length", "/particulars": "model_attributes_type"},
        ),
    ],
)
async def test_invalid_application_returns_all_errors_under_the_type_of_the_first(
    world: World, body: Any, code: str, places: dict[str, str]
) -> None:
    found = await validation_errors(world, Who.SECRETARY, "POST", "/v1/applications", json=body)
    assert found == (code, places)


@pytest.mark.parametrize("address", ["nobody", "n" * 65 + "@unit.example"], ids=["no @", "long"])
@pytest.mark.parametrize(("language", "text"), [("zh", "电子邮箱"), ("en", "e-mail address")])
async def test_invalid_email_error_message_mentions_email_address(
    world: World, address: str, language: str, text: str
) -> None:
    body, headers = application(contact_email=address), {"Accept-Language": language}
    answer = await world.as_(Who.SECRETARY).request(
        "POST", "/v1/applications", body, headers=headers, expect=422
    )
    (error,) = answer.json()["errors"]
    assert error.keys() == {"pointer", "code", "message"}
    assert error["code"] == "string_pattern_mismatch"
    assert text in error["message"]


async def test_unknown_sector_error_lists_chinese_sector_names_with_their_keys(
    world: World,
) -> None:
    answer = await world.as_(Who.PUBLIC).request(
        "GET", "/v1/members?sector=bakery", headers={"Accept-Language": "zh"}, expect=422
    )
    (error,) = answer.json()["errors"]
    assert error["parameter"] == "sector"
    assert "（access_service）" in error["message"]


async def test_unknown_sector_of_circular_is_reported_together_with_missing_fields(
    world: World,
) -> None:
    body = {"audience": {"kind": "sector", "sector": "bakery"}}
    _, locations = await validation_errors(world, Who.SECRETARY, "POST", "/v1/circulars", json=body)
    assert (locations["/audience/sector"], locations["/title"]) == ("sector_unknown", "missing")


@pytest.mark.parametrize(
    ("method", "path", "code", "places"),
    [
        ("GET", "/v1/members?as_of=2199-01-01", "day_in_the_future", ["as_of"]),
        ("GET", "/v1/convention?on=2026-01-01&version=1", "day_or_version", ["on", "version"]),
        ("GET", "/v1/membership-agenda?after=0.5", "invalid_request", ["after"]),
        ("POST", "/v1/imports?dry_run=true", "invalid_request", [""]),
    ],
)
async def test_errors_for_query_parameters_and_missing_files_have_a_location(
    world: World, method: str, path: str, code: str, places: list[str]
) -> None:
    found, at = await validation_errors(world, Who.REGISTRAR, method, path)
    assert (found, list(at)) == (code, places)
