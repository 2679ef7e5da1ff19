"""Takes an action on a matter, and compares the answer with what the matter had offered to this caller."""

from typing import Any

import httpx

from deploy.demo.caller import Caller

NO_OBJECT = frozenset(
    [
        "capacity_not_needed",
        "case_waits",
        "done_before",
        "entries_unconfirmed",
        "has_another_capacity",
        "no_request_open",
        "nobody_to_ask",
        "not_allowed_now",
        "not_decided",
        "not_heard_yet",
        "not_served",
        "nothing_to_challenge",
        "offer_not_open",
        "term_over",
        "wrong_capacity",
    ]
)
"""The refusals that do not depend on what the caller writes, once it has named the right object."""

POINTLESS = ("acceptance", "assignment", "challenge", "confirmation", "mediation-refusal")
"""These are accepted also when they are not offered, because they change nothing."""


async def ask_as_offered(
    caller: Caller, path: str, action: str, body: dict[str, Any] | None
) -> httpx.Response:
    """The answer to ``action``. Fails if it was offered and has no object, or if it succeeds and was not offered."""
    matter = (await caller.ask("GET", path)).json()
    offered = matter.get("allowed_actions", ())
    assert matter.get("next_action") in (None, *offered)
    for tried in [body, *(_with_other_objects(body or {}, matter) if action in offered else ())]:
        answer = await caller.ask("POST", f"{path}/{action}", tried, headers={"If-Match": "*"})
        if answer.is_success or answer.json()["code"] not in NO_OBJECT:
            break
    else:
        # The allegations that are not served, or the wait, are those of the other case.
        # Only an outcome that adds something waits for the respondent.
        depends = action == "joining" or (body or {}).get("outcome") == "replaced"
        assert action not in offered or depends, f"{action} of {matter}: {answer.text}"
    assert answer.is_error or action in (*offered, *POINTLESS), f"{action} of {matter}"
    return answer


def _with_other_objects(body: dict[str, Any], matter: dict[str, Any]) -> list[dict[str, Any]]:
    objects: dict[str, Any] = {
        "offer": range(1, matter["version"] + 1),
        "capacity": ("investigator", "decider", "reviewer"),
        "deadline": ("violation.response_term", "violation.hearing_term"),
    }
    return [{**body, name: one} for name in body.keys() & objects for one in objects[name]]
