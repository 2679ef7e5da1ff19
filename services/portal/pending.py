"""What waits for a second officer. Each service keeps its own acts, and the pages show them as one."""

from typing import Any

from services.portal.api import Api
from services.portal.page_data import read
from services.portal.pages import DECIDERS, Page
from services.portal.record_calls import IF_UP
from shared.kernel.rulebook import RETENTION_PREFIX

KEPT_BY = {
    **dict.fromkeys(("members", "applications", "endings", "officers"), "membership"),
    "deletion-requests": "membership",
    **dict.fromkeys(("convention", "interpretations"), "amendments"),
    **dict.fromkeys(("circulars", "petitions"), "notifications"),
    "case-results": "cases",
}
"""The service with the acts about a page, by the first part of its path."""


async def read_waiting(api: Api, here: str) -> list[Any]:
    """The acts that wait and concern the page ``here``. Without this line, people enter things twice."""
    here = "interpretations" if here == "rulebook" else here  # they change the house rules
    service = KEPT_BY.get(here.partition("/")[0])
    if service is None:
        return []
    readers = "case_officer authority" if service == "cases" else DECIDERS
    call = f"{readers}: {service}-pending-acts?waiting=true&limit=20&about={{here}}"
    found = await read(Page("/", "", {"acts": call}), api, {"query": "", "here": here}, set())
    return found["acts"]["items"] if found["acts"] else []


async def read_at_stake(api: Api, act: Any) -> dict[str, Any]:
    """The personal data that an agreement would delete: those of a request, or those under a term for keeping."""
    if act["status"] != "waiting":
        return {}
    request = next((one for one in act["about"] if one.startswith("deletion-requests/")), None)
    calls = {"to_delete": f"registrar: {request}"} if request else {}
    rules = (act["entered"] or {}).get("rule_changes") or ()
    if any(rule["key"].startswith(RETENTION_PREFIX) for rule in rules):
        calls["deletable"] = f"secretary registrar {IF_UP}: register/deletable"
    return await read(Page("/", "", calls), api, {"query": ""})
