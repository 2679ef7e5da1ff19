"""Steps that open disputes, reports and cases, and take their ``allowed_actions``."""

from datetime import date, timedelta
from random import Random
from typing import Any

from tests.support.cases.docket_invariants import CaseState
from tests.support.cases.visibility import KINDS
from tests.support.cases.walk import AFTERWARDS, FORWARD
from tests.support.cases.walk_bodies import (
    PROMISE,
    PROVISIONS,
    REQUIRED_CAPACITY,
    STATEMENT,
    RandomBodies,
)
from tests.support.suite_walk.stack import Row
from tests.support.suite_walk.step import Step
from tests.support.suite_walk.world import COMPANIES, World, company_name

OFFICERS = [f"case_officer{number}" for number in range(1, 13)]
MEDIATORS = [f"mediator{number}" for number in range(1, 4)]
CONDUCT = {"facts": "事实。", "from_on": "2026-01-01", "to_on": "2199-12-31"}
ALLEGED = [{"provision": provision, **CONDUCT} for provision in PROVISIONS]
PAPERS = ("service", "findings", "decision", "reopening", "reconsideration")
MAX_OPEN = {"dsp": 2, "rpt": 3, "cas": 2}
"""No matter is filed while this many of its kind are open, so that they finish. Reports and cases count together."""


async def choose_filing(world: World, random: Random) -> Step | None:
    kind = random.choice(["dsp", "dsp", "rpt", "cas"])
    is_dispute = kind == "dsp"
    unfinished = [id for id, matter in world.cases.matters.items() if matter.status in FORWARD]
    if (
        sum(id.startswith("dsp") == is_dispute for id in unfinished) >= MAX_OPEN[kind]
        or len(world.members) < 3
    ):
        return None

    filer, *others = random.sample(world.members, random.choice([2, 3]))
    if kind == "dsp":
        return Step(filer, "file.dsp", body={"parties": [f"${other}" for other in others]})

    # Half of the reports and cases are about a company that already has a case, or may have left.
    accused = [ids[0] for id, ids in world.model.first_participants.items() if id[:3] == "cas"]
    respondent = random.choice([others[0], *map(world.name_of, accused[-1:])])
    actor = filer if kind == "rpt" else OFFICERS[0]
    if actor == respondent:
        return None  # a member that reports itself is not a reported company
    return Step(actor, f"file.{kind}", body={"respondent": f"${respondent}"})


async def choose_action(world: World, random: Random) -> Step | None:
    """Choose an allowed action. Most advance the matter; the others are any action of any participant."""
    matters = list(world.cases.matters.values())
    if not matters or random.random() * 4 > sum(map(_weight, matters)):
        return None

    (matter,) = random.choices(matters, map(_weight, matters))
    name = world.name_of(matter.id)
    actors = _actors(world, matter, random)
    is_any = random.random() < 0.25
    if is_any:
        random.shuffle(actors)

    for actor in actors:
        allowed = (await world.find(actor, world.path(name))).get("allowed_actions", [])
        actions = allowed if is_any else [a for a in _advancing(world, matter) if a in allowed]
        if actions:
            action = random.choice(actions)
            if _is_premature(world, matter, action):
                return None
            body = _body(world, matter, action, random)
            if actor in OFFICERS and body == STATEMENT and random.random() < 0.3:
                body = {"text": "陈述。" + "".join(map(company_name, reporters_in(world, matter)))}
            return Step(actor, f"{name[:3]}.{action}", name, body)
    return None


def reporters_in(world: World, case: Row) -> list[str]:
    """Return the companies that filed the reports behind a case."""
    reports = [id for id in world.model.reported if world.cases.matters[id].file_id == case.id]
    return [world.name_of(world.model.first_participants[id][0]) for id in reports]


def _weight(matter: Row) -> float:
    if matter.status in FORWARD:
        return 2 if matter.id[:3] == "cas" else 1
    return {"published": 0.15, "refused": 0.1, "contested": 1}.get(matter.status, 0.02)


def _actors(world: World, matter: Row, random: Random) -> list[str]:
    """Return the callers who may be able to act. Those for whom the matter probably waits come first."""
    present = [row for row in world.participants[matter.id] if row.until is None]
    companies = [c for c in COMPANIES if any(row.holder == world.ids.get(c) for row in present)]
    random.shuffle(companies)
    needed = REQUIRED_CAPACITY.get(matter.status)
    assigned = [row.holder.split()[-1] for row in present if row.capacity == needed]
    if matter.id[:3] == "dsp":
        return (
            companies + assigned
            if assigned or not needed
            else [random.choice(MEDIATORS), *companies]
        )

    involved = {entry.subject.split()[-1] for entry in world.dockets[matter.id] if entry.subject}
    officer = random.choice([name for name in OFFICERS if name not in involved] or OFFICERS)
    if assigned or (matter.status in ("decided", "published") and random.random() < 0.4):
        return [*assigned, *companies, officer]
    return [officer, *companies]


def _advancing(world: World, matter: Row) -> list[str]:
    actions = list(FORWARD.get(matter.status) or AFTERWARDS.get(matter.status, ()))
    if any(entry.action == "service" for entry in world.dockets[matter.id]):
        actions = [action for action in actions if action != "service"]
    present = {row.capacity for row in world.participants[matter.id] if row.until is None}
    if matter.status in REQUIRED_CAPACITY and REQUIRED_CAPACITY[matter.status] not in present:
        actions.append("assignment")
    actions += ["confirmation", "rejection", *["acceptance"] * 6]
    if matter.id[:3] == "dsp" and len(matter.units) > 2:
        actions.append("withdrawal")

    latest = world.dockets[matter.id][-1]
    is_repeated = latest.action == "offer" or (latest.details or {}).get("complete")
    return [action for action in actions if not (is_repeated and action == latest.action)]


def _body(world: World, matter: Row, action: str, random: Random) -> dict[str, Any] | None:
    """Return a request body. Compared with the walk over cases alone, more cases end in a cancellation."""
    docket = world.dockets[matter.id]
    offers = [entry.number for entry in docket if entry.action == "offer"]
    body = RandomBodies(
        random=random,
        today=world.today,
        matter_id=matter.id,
        status=matter.status,
        cases=_related_cases(world, matter),
        promises=[
            e.number for e in docket if PROMISE in (e.text or "") or "settlement" in e.action
        ],
        alleged=ALLEGED,
    ).for_action(action)

    match action:
        case "acceptance" | "offer-refusal":
            return {"offer": random.choice(offers[-2:] + offers[-1:] * 3)}
        case "offer":
            return {**body, "settles": random.choice(["all", "all", "part"])}
        case "findings":
            served = [entry.details["allegations"] for entry in docket if entry.action == "service"]
            findings = [
                {**random.choice(body["findings"]), "allegation": a["number"]} for a in served[-1]
            ]
            return {
                **body,
                "findings": findings,
                "intended": random.choice([None, *["cancellation"] * 4]),
            }
        case "extension" if matter.status == "consultation":
            return {**body, "deadline": "dispute.answer_term"}
        case "decision" if random.random() < 0.8:
            return STATEMENT | _decision(CaseState.from_entries(docket), world.today, random)
        case "reconsideration" if random.random() < 0.7:
            return STATEMENT | _outcome(CaseState.from_entries(docket), world.today, random)
    return body


def _decision(state: CaseState, today: date, random: Random) -> dict[str, Any]:
    if not state.has_harm:
        return {"measure": None}
    later = [str(today + timedelta(days=days)) for days in (5, 35)]
    return {"measure": "cancellation", "effective_on": random.choice([None, None, *later])}


def _outcome(state: CaseState, today: date, random: Random) -> dict[str, Any]:
    if random.random() < 0.3:
        return {"outcome": "confirmed"}
    if state.measure != "cancellation":
        return {"outcome": "annulled"}
    if random.random() < 0.75:
        return {"outcome": "annulled", "cancellation": "never_ceased"}
    return {"outcome": "annulled", "cancellation": "readmitted", "readmitted_from": str(today)}


def _is_premature(world: World, matter: Row, action: str) -> bool:
    """Check whether an action should wait: for a case to join, or for the full hearing that a cancellation needs."""
    if action == "decision":
        found_at = max(e.entered_at for e in world.dockets[matter.id] if e.action == "findings")
        return world.now - found_at < timedelta(days=14, hours=12)
    return action == "joining" and not _related_cases(world, matter)


def _related_cases(world: World, matter: Row) -> list[str]:
    """Return the other undecided cases against the same company."""
    first = world.model.first_participants
    accused = world.model.reported.get(matter.id) or first[matter.id][0]
    return [
        f"${world.name_of(case.id)}"
        for case in world.cases.matters.values()
        if case.status in ("investigation", "hearing")
        and case.id != matter.id
        and first[case.id] == [accused]
    ]


async def file_matter(world: World, step: Step) -> None:
    kind = step.action.partition(".")[2]
    content = {
        "dsp": STATEMENT,
        "rpt": {
            "text": f"SECRET ${step.actor}",
            "allegations": [{**ALLEGED[0], "citation": "第九条"}],
        },
        "cas": {**STATEMENT, "allegations": ALLEGED},
    }
    matter = await world.send(step.actor, "POST", f"/v1/{KINDS[kind]}", content[kind] | step.body)
    world.ids[f"{kind}{step.number}"] = matter["id"]

    named = [world.ids[name[1:]] for name in step.body.get("parties") or [step.body["respondent"]]]
    if kind == "rpt":
        world.model.reported[matter["id"]] = named.pop()
    filers = [] if kind == "cas" else [world.ids[step.actor]]
    world.model.first_participants[matter["id"]] = filers + named


async def act(world: World, step: Step) -> None:
    action = step.action.partition(".")[2]
    matter = await world.send(step.actor, "POST", f"{world.path(step.target)}/{action}", step.body)
    if action in PAPERS and not world.stack.held:
        await _check_posting(world, matter)
    if action == "opening":
        world.ids[f"cas{step.number}"] = matter["case_id"]
        world.model.first_participants[matter["case_id"]] = [world.model.reported[matter["id"]]]


async def _check_posting(world: World, case: dict[str, Any]) -> None:
    """Check that the paper just served must be posted exactly if the respondent has no access."""
    query = "SELECT addressee FROM postings WHERE matter_id = $1 AND number = $2"
    postings = await world.rows("cases", query, case["id"], case["version"])
    without_access = [
        row.holder
        for row in world.participants[case["id"]]
        if row.capacity == "respondent"
        and row.until is None
        and not world.has_access(world.name_of(row.holder))
    ]
    if [posting.addressee for posting in postings] != without_access:
        world.report("a paper goes by post although it can be opened, or the reverse", case["id"])


WEIGHTS = {choose_filing: 10, choose_action: 60}
ACTIONS = {"file": file_matter, "dsp": act, "rpt": act, "cas": act}
