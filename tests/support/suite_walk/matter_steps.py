"""Steps that open disputes, reports and cases, and take their ``allowed_actions``."""

from datetime import timedelta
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
from tests.support.suite_walk.expulsion_rules import is_due
from tests.support.suite_walk.stack import Row
from tests.support.suite_walk.step import Refused, Step
from tests.support.suite_walk.world import COMPANIES, OFFICERS, World, company_name

MEDIATORS = [f"mediator{number}" for number in range(1, 4)]
CONDUCT = {"facts": "事实。", "from_on": "2026-01-01", "to_on": "2199-12-31"}
ALLEGED = [{"provision": provision, **CONDUCT} for provision in PROVISIONS]
BARS_FROM_RULING = (
    "opening",
    "assignment",
    "publication",
    "addendum",
    "reconsideration-request",
)
MAX_OPEN = {"dsp": 1, "rpt": 3, "cas": 3}
"""No matter is filed while this many of its kind are open, so that they finish. Reports and cases count together."""

CHANCE_OF_RARE = {
    "reopening": 0.06,
    "joining": 0.5,
    **dict.fromkeys(("discontinuance", "returning", "challenge", "note", "withdrawal"), 0.4),
}
"""How often a rare action is taken once it is chosen. They would otherwise keep most matters from an ordinary end."""


async def choose_filing(world: World, random: Random) -> Step | None:
    kind = random.choice(["dsp", "rpt", "cas"])
    is_dispute = kind == "dsp"
    unfinished = [
        id
        for id, matter in world.cases.matters.items()
        if matter.status in FORWARD.keys() - {"decided", "reconsideration"}
    ]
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
    actor = filer if kind == "rpt" else random.choice(OFFICERS)
    if actor == respondent:
        return None  # a member that reports itself is not a reported company
    body = {"respondent": f"${respondent}", "to_on": world.day(random, 0)}
    return Step(actor, f"file.{kind}", body=body)


async def choose_action(world: World, random: Random) -> Step | None:
    """Choose an allowed action. Most advance the matter; the others are any action of any participant."""
    matters = [m for m in world.cases.matters.values() if m.id[:3] in MAX_OPEN]
    if not matters or random.random() * 4 > sum(map(_weight, matters)):
        return None

    (matter,) = random.choices(matters, map(_weight, matters))
    name = world.name_of(matter.id)
    actors = _actors(world, matter, random)
    is_any = random.random() < 0.2
    if is_any:
        random.shuffle(actors)

    for actor in actors:
        allowed = (await world.find(actor, world.path(name))).get("allowed_actions", [])
        if actor in MEDIATORS:  # a message has the same effect as a session
            allowed = [action for action in allowed if action != "response"]
        actions = allowed if is_any else [a for a in _advancing(world, matter) if a in allowed]
        if actions:
            action = random.choice(actions)
            chance = CHANCE_OF_RARE.get(action, 1)
            if _is_premature(world, matter, action) or random.random() > chance:
                return None
            body = _body(world, matter, action, random)
            if actor in OFFICERS and body == STATEMENT and random.random() < 0.15:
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

    # Only a ruling needs an officer who has had no part. There are few, so other steps spare them.
    docket = world.dockets[matter.id]
    involved = {e.subject.split()[-1] for e in docket if e.subject and e.action in BARS_FROM_RULING}
    needs_judge = needed in ("decider", "reviewer")
    officer = random.choice(
        [name for name in OFFICERS if (name in involved) != needs_judge] or OFFICERS
    )
    if assigned or (matter.status in ("decided", "published") and random.random() < 0.3):
        return [*assigned, *companies, officer]
    return [officer, *companies]


def _advancing(world: World, matter: Row) -> list[str]:
    actions = list(FORWARD.get(matter.status) or AFTERWARDS.get(matter.status, ()))
    if any(entry.action == "service" for entry in world.dockets[matter.id]):
        actions = [action for action in actions if action != "service"]
    present = {row.capacity for row in world.participants[matter.id] if row.until is None}
    if matter.status in REQUIRED_CAPACITY and REQUIRED_CAPACITY[matter.status] not in present:
        actions.append("assignment")
    # ``appeal_steps`` chooses the appeals against a cancellation.
    if matter.id in world.model.expulsions:
        actions = [action for action in actions if action != "reconsideration-request"]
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
        cases=related_cases(world, matter),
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
        case "extension" | "extension-request":
            return _extension(world, matter, body, random)
        case "decision" if random.random() < 0.9:
            return STATEMENT | _decision(world, CaseState.from_entries(docket), random)
        case "reconsideration" if random.random() < 0.85:
            return STATEMENT | _outcome(world, matter.id, random)
    return body


def _extension(world: World, matter: Row, body: dict[str, Any], random: Random) -> dict[str, Any]:
    if matter.status == "consultation":
        return {**body, "deadline": "dispute.answer_term"}

    running = sorted(rule for _, rule, _ in world.model.deadlines.get(matter.id, ()))
    if running and body["deadline"] == "violation.waiting" and random.random() < 0.5:
        return {**body, "deadline": random.choice(running), "until": world.day(random, 20)}
    return {**body, "until": world.day(random, 20)} if random.random() < 0.3 else body


def _decision(world: World, state: CaseState, random: Random) -> dict[str, Any]:
    if not state.has_harm:
        return {"measure": None}
    # Unless the deadline falls on a day off, the proposed day is the sixteenth.
    return {
        "measure": "cancellation",
        "effective_on": world.day(random, None, 0, 0, 5, 16, 16, 19, 35),
    }


def _outcome(world: World, case_id: str, random: Random) -> dict[str, Any]:
    """Choose a ruling. Few memberships end before it, so most of those are readmitted."""
    state = CaseState.from_entries(world.dockets[case_id])
    chance_of_others = 0.1 if is_due(world, case_id) else 0.4
    if random.random() < chance_of_others or not state.breaches:
        return {"outcome": "confirmed"}
    if state.measure != "cancellation":
        return {"outcome": "annulled"}

    outcome = random.choice(["annulled", "annulled", "replaced"])
    if random.random() < chance_of_others:
        return {"outcome": outcome, "cancellation": "never_ceased"}
    day = world.day(random, 0, 0, -3, 3)
    return {"outcome": outcome, "cancellation": "readmitted", "readmitted_from": day}


def _is_premature(world: World, matter: Row, action: str) -> bool:
    """Check whether an action should wait: for a case to join, or for the full hearing that a cancellation needs."""
    if action == "decision":
        found_at = max(e.entered_at for e in world.dockets[matter.id] if e.action == "findings")
        return world.now - found_at < timedelta(days=14, hours=12)
    return action == "joining" and not related_cases(world, matter)


def related_cases(world: World, matter: Row) -> list[str]:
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
    fields = dict(step.body)
    last_day = fields.pop("to_on", None)
    alleged = [{**allegation, "to_on": last_day} for allegation in ALLEGED]
    content = {
        "dsp": STATEMENT,
        "rpt": {
            "text": f"SECRET ${step.actor}",
            "allegations": [{**alleged[0], "citation": "第九条"}],
        },
        "cas": {**STATEMENT, "allegations": alleged},
    }
    matter = await world.send(step.actor, "POST", f"/v1/{KINDS[kind]}", content[kind] | fields)
    world.ids[f"{kind}{step.number}"] = matter["id"]

    named = [world.ids[name[1:]] for name in step.body.get("parties") or [step.body["respondent"]]]
    if kind == "rpt":
        world.model.reported[matter["id"]] = named.pop()
    filers = [] if kind == "cas" else [world.ids[step.actor]]
    world.model.first_participants[matter["id"]] = filers + named


async def act(world: World, step: Step) -> None:
    action = step.action.partition(".")[2]
    try:
        matter = await world.send(
            step.actor, "POST", f"{world.path(step.target)}/{action}", step.body
        )
    except Refused as refusal:
        if str(refusal) == "readmission_out_of_range" and not world.stack.held:
            _check_refused_readmission(world, step)
        raise

    if action == "opening":
        world.ids[f"cas{step.number}"] = matter["case_id"]
        world.model.first_participants[matter["case_id"]] = [world.model.reported[matter["id"]]]


def _check_refused_readmission(world: World, step: Step) -> None:
    """Only a day that the register could not enter is refused: one before the ending, or in the future."""
    case_id = world.ids[step.target]
    (accused,) = world.model.first_participants[case_id]
    period = [period for period in world.periods_of(accused) if not period.is_annulled][-1]

    is_possible = str(period.ended_on) <= step.body["readmitted_from"] <= str(world.today)
    if period.case_id != case_id or is_possible:
        world.report("a possible day of readmission is refused", step.target)


WEIGHTS = {choose_filing: 12, choose_action: 70}
ACTIONS = {"file": file_matter, "dsp": act, "rpt": act, "cas": act}
