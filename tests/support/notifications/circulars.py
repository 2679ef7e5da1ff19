"""Builds circulars and their audiences, and waits for imported members to become addressees."""

from typing import Any

from tests.support.eventually import eventually

TO_ALL = {"kind": "all"}


async def wait_until_circular_reaches(secretary, draft, members):
    """Wait until the preview of ``draft`` counts ``members`` addressees.

    An import is done before the other services have handled its last batch.
    """

    async def reaches_all():
        return (await secretary.get(f"/v1/circulars/{draft['id']}/preview"))["reach"] == members

    await eventually(reaches_all)


def a_circular(**changes: Any) -> dict[str, Any]:
    return {
        "category": "regulation",
        "title": {"zh": "关于用户信息保护的通知", "en": "On the protection of users' information"},
        "body": {"zh": "请各成员单位执行。"},
        "audience": TO_ALL,
        **changes,
    }


def to_sector(sector: str) -> dict[str, str]:
    return {"kind": "sector", "sector": sector}


def to_members(*units: str) -> dict[str, Any]:
    return {"kind": "members", "members": list(units)}
