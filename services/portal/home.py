"""Reads the work of a visitor: the duties and first steps on the home page, and what comes next after an act."""

import asyncio
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from services.portal import duties, first_steps
from services.portal.api import NO_MEMBER, Api, Visitor
from services.portal.duties import MORE, Duty, Item, of_agenda, of_object, of_status
from services.portal.page_data import read
from services.portal.pages import DECIDERS, IN_BALLOTS, OFFICERS, Page

MOST_UNITS = 10
"""The home page reads the agendas of so many members of one person, and says how many it leaves out."""

MOST_DUTIES = 20
"""Of each agenda it shows so many overdue duties, and so many running ones."""

_MINE = f"mine=true&days=366&limit={MOST_DUTIES}"
AGENDAS = {
    "cases": f"member case_officer mediator: cases-agenda?{_MINE}",
    "ballots": f"member {DECIDERS}: amendments-agenda?{_MINE}",
    "register": f"member guest {DECIDERS}: membership-agenda?{_MINE}",
    "circulars": f"member {DECIDERS}: notifications-agenda?{_MINE}",
}

_YOURSELF = {"member_id": NO_MEMBER, "legal_name_zh": "您本人", "legal_name_en": "yourself"}

QUEUES = {
    "entries": ("registrar", "members?awaits_registrar=true", "awaits_registrar"),
    "petitions": ("secretary", "petitions?status=submitted", "duty.petition"),
    "forwarded": ("secretary", "petitions?status=forwarded", "duty.petition"),
    "assessments": ("case_officer", "assessments?status=answered", "duty.assessment"),
    "inspections": ("case_officer", "inspections?overdue=true", "duty.inspection"),
    "ballots": ("ballot_officer", "proposals?status=open", "duty.ballot"),
    "returned": ("member guest", "applications?status=returned", "duty.resubmission"),
}
"""Lists in which each item waits for their reader: who reads them, the call, and the words for the step."""

COUNTED = {"incomplete": "members?lacks=anything", "unreachable": "members?lacks=reachability"}
"""Lists of members that are one duty of the registrars, however long they are."""

LISTS = {
    **{name: f"{who}: {call}&limit=20" for name, (who, call, _) in QUEUES.items()},
    "mandates": "member guest: mandates?limit=200",
    "notices": f"member {OFFICERS}: inbox?unread=true&limit=30",
    "founding": "signed-in: founding",
    "days_off": "secretary: days-off",
    "submitted": "member guest: applications?status=submitted&limit=20",
    "deletion": "member guest: deletion-requests?limit=1",
    "complaints": "guest authority: reports?mine=true&limit=20",
    "unposted": "case_officer: reports/unposted?limit=50",
    **{name: f"registrar: {call}&limit=1" for name, call in COUNTED.items()},
    "claim_codes": "registrar: claim-codes?limit=100",
    "endings": "registrar: endings?limit=200&cursor=*",
    "receivers": "operator: receivers?failing=true&limit=1",
    "mailbox": f"{OFFICERS} operator: mailbox",
    "sealed": "authority: oversight-reports?answered=false",
    "supervised": "authority: cases-agenda?overdue=true&days=1&limit=20",
}

_OF_CASES = "signed-in: cases-agenda"
AGENDA_OF = {
    **dict.fromkeys(("disputes", "reports", "violation-cases"), _OF_CASES),
    **dict.fromkeys(("inspections", "assessments"), _OF_CASES),
    **dict.fromkeys(("applications", "endings", "members"), "signed-in: membership-agenda"),
    "proposals": f"{IN_BALLOTS}: amendments-agenda",
    "circulars": "secretary: notifications-agenda",
}
"""The agenda that has the last days of an object, by the first part of its path."""


async def read_work(api: Api, shown: Mapping[str, Any], missed: set[str]) -> dict[str, Any]:
    """What the home page shows to a visitor who has signed in. Raises Refused.

    ``shown``: the results of its calls. ``missed``: the calls without an answer. One service must not hide the duties in others.
    """
    me = api.visitor
    found, own, from_outside, progress = await asyncio.gather(
        _read(api, LISTS, missed),
        _read_agendas(api, missed),
        _read_only_case(api, missed),
        _read(api, {} if missed else first_steps.calls_for(shown), missed),
    )
    units = {one["member_id"]: one for one in _listed(found["mandates"])}
    others = sorted((u for id, u in units.items() if id != me.member), key=_has_left)
    included = others[: MOST_UNITS - 1]
    theirs = await asyncio.gather(
        *(_read_agendas(api.acting_for(unit["member_id"]), missed) for unit in included)
    )
    chosen = units.get(me.member) if others else None
    waiting = [*duties.of_unit(own, chosen), *_in_lists(found), *_supervised(found)]
    waiting += [*from_outside, *_of_founding(me, shown["text"], found["founding"])]
    for unit, agendas in zip(included, theirs, strict=True):
        waiting += duties.of_unit(agendas, unit)
    steps = [] if missed else first_steps.steps_for(me, units.get(me.member), {**shown, **progress})
    return {
        "duties": duties.in_order(waiting),
        "is_incomplete": bool(missed),
        "units_left_out": len(others) - len(included),
        "news": duties.news_in(_listed(found["notices"])),
        "mailbox": found["mailbox"],
        "own_requests": _listed(found["deletion"]),
        "steps": steps,
    }


async def read_next(api: Api, item: Item | None) -> list[Duty]:
    """What comes next for the object of an act. For a report that has led to a case, this is the case. Raises Refused."""
    if not item:
        return []
    path = duties.path_of(item.get("url", ""))
    if item.get("object") == "report" and item.get("case_id") and api.visitor.roles:
        path = f"violation-cases/{item['case_id']}"
    agenda = AGENDA_OF.get(path.partition("/")[0])
    found = await _read(
        api, {"due": f"{agenda}?overdue=true&days=366&about={path}"} if agenda else {}
    )
    terms = (due for due in _listed(found.get("due")) if not duties.is_entry(due))
    steps = [of_agenda(due) for due in terms] or list(of_status(item))
    if item.get("own_vote") and item["status"] == "open":
        steps = [replace(step, what="duty.close", who=("time",)) for step in steps]
    details = item.get("details") or {}
    endings = details.get("announced_endings", ())
    awaits_reversal = item.get("reversal") and item["status"] == "in_effect"
    if (
        awaits_reversal
        or details.get("awaited_correction")
        or any(one["is_unconfirmed"] for one in endings)
    ):
        steps.append(of_object(item, "duty.ending", ("second_registrar",)))
    if item.get("object") == "circular" and item["status"] == "issued" and item["acknowledge_by"]:
        asked = of_object(item, "circular.acknowledgement_term", ("member",))
        steps.append(replace(asked, due_on=item["acknowledge_by"]))
    return steps


def _in_lists(found: Mapping[str, Any]) -> Iterator[Duty]:
    """The duties that no agenda has."""
    for name, (_, call, what) in QUEUES.items():
        yield from (of_object(item, what) for item in _listed(found[name]))
        if found[name] and found[name]["next_cursor"]:
            yield Duty(call, MORE)
    for own in (*_listed(found["submitted"]), *_listed(found["complaints"])):
        is_asked = own.get("next_action") == "response"
        yield from [of_object(own, "duty.question")] if is_asked else of_status(own)
    yield from (of_object(report, "duty.letter") for report in _listed(found["unposted"]))
    for batch in _listed(found["claim_codes"]):
        what = "duty.representatives" if batch["addresses"] else "duty.claim_codes"
        yield from _for_second_registrar(batch, "release", what)
    for ending in _listed(found["endings"]):
        yield from _for_second_registrar(ending, "confirmation", "duty.ending")
    for name, call in COUNTED.items():
        if _listed(found[name]):
            count = found[name]["total"]
            yield Duty(call, f"duty.{name}", (f"{count}家", str(count)))
    if year := (found["days_off"] or {}).get("missing_year"):
        yield Duty(f"days-off?year={year}", "duty.days_off", (f"{year}年", str(year)))
    if _listed(found["receivers"]):
        yield Duty("operator#receivers", "duty.receivers")


def _of_founding(me: Visitor, text: Item | None, founding: Item | None) -> Iterator[Duty]:
    """What comes before the publication, which the agenda has."""
    if founding and "signature" in founding["allowed_actions"]:
        yield from of_status(founding)
    is_awaited = text and not text["is_summary"] and not text["version"]["in_force_on"]
    needs_list = not founding or any(unit.get("has_lost_sector") for unit in founding["units"])
    if is_awaited and needs_list and "secretary" in me.roles:
        yield Duty("founding", "duty.founders")


def _for_second_registrar(item: Item, action: str, what: str) -> Iterator[Duty]:
    """The first registrar sees it, too: nobody else may know that it waits."""
    if action in item["allowed_actions"]:
        yield of_object(item, what)
    elif any(one["action"] == action for one in item["withheld_actions"]):
        yield of_object(item, what, ("second_registrar",))


def _supervised(found: Mapping[str, Any]) -> Iterator[Duty]:
    """What the authority must answer, and what the organ is late with."""
    if sealed := _listed(found["sealed"]):
        count = f"{len(sealed)}{'+' if found['sealed']['next_cursor'] else ''}"
        yield Duty("oversight-reports", "duty.sealed", (count, count))
    late = [duty for duty in map(of_agenda, _listed(found["supervised"])) if duty.is_overdue]
    yield from late
    if late and found["supervised"]["has_more"]:
        yield Duty("agenda", MORE)


async def _read_only_case(api: Api, missed: set[str]) -> list[Duty]:
    """The case of a person from outside, also while it waits for others. A representative judges it for no unit."""
    if api.visitor.is_one_of("case_officer authority"):
        return []
    own, unit = api.acting_for(NO_MEMBER), _YOURSELF if api.visitor.is_one_of("member") else None
    cases = _listed((await _read(own, {"it": ": violation-cases?limit=1"}, missed))["it"])
    if not cases:
        return []
    about = f"about={duties.path_of(cases[0]['url'])}"
    agenda = await _read(own, {"it": f": cases-agenda?{_MINE}&overdue=true&{about}"}, missed)
    found = list(duties.of_unit(agenda.values(), unit))
    later = of_object(cases[0], "duty.outside", ("case_officer",))
    return [replace(one, what="duty.judging") for one in found] or [replace(later, unit=unit)]


async def _read_agendas(api: Api, missed: set[str]) -> list[Item | None]:
    """An agenda begins with what is overdue. A full one is read again without that, which must not crowd out what still runs."""
    first = await _read(api, {n: f"{call}&overdue=true" for n, call in AGENDAS.items()}, missed)
    full = {name: AGENDAS[name] for name, agenda in first.items() if agenda and agenda["has_more"]}
    return [*first.values(), *(await _read(api, full, missed)).values()]


async def _read(
    api: Api, calls: Mapping[str, str], missed: set[str] | None = None
) -> dict[str, Any]:
    return await read(Page("/", "home", calls), api, {"query": ""}, missed)


def _listed(page: Item | None) -> list[Item]:
    return page["items"] if page else []


def _has_left(mandate: Item) -> bool:
    return not mandate["is_member"]
