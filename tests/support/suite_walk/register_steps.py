"""Steps that change the register."""

from datetime import timedelta
from random import Random

from deploy.demo.caller import path_of
from deploy.demo.member_list import COLUMNS, invented_identifier
from tests.support.scenario import summary_import_body
from tests.support.suite import SignedInCaller
from tests.support.suite_walk.step import Refused, Step
from tests.support.suite_walk.world import COMPANIES, World, company_name

REGISTRAR = "registrar1"
SECOND_REGISTRAR = "registrar2"
EVIDENCE = {"evidence": "来函"}


def _particulars(company: str) -> dict[str, str]:
    return {
        "legal_name_zh": company_name(company),
        "legal_name_en": f"Example {company} Ltd.",
        "legal_representative": "周敏",
        "contact_email": f"office@{company.lower()}.example",
    }


def _identifier(company: str) -> str:
    return invented_identifier(Random(company))


async def choose_return(world: World, random: Random) -> Step | None:
    """Choose one of the ways in which a company that is not a member becomes one."""
    absent = [company for company in COMPANIES if company not in world.members]
    if not absent:
        return None

    company = random.choice(absent)
    day = random.choice(["2020-03-02", world.day(random, 0), world.day(random, 0)])
    steps = [Step(REGISTRAR, "import", company, {"acceded_on": day})] * 2
    if company in world.ids:
        steps.append(Step(company, "rejoin", company))
        steps.append(Step(REGISTRAR, "approve-by-mistake", company))
        weight = {"cancelled": 0, "merged": 6}.get(world.periods_of(world.ids[company])[-1].kind, 1)
        steps += [Step(REGISTRAR, "reverse", company)] * weight
    return random.choice(steps)


async def choose_annulment(world: World, random: Random) -> Step | None:
    recent = [
        world.name_of(period.member_id)
        for period in world.periods
        if period.basis == "import"
        and period.ending_id is None
        and world.now - period.recorded_at < timedelta(days=31, hours=12)
    ]
    return Step(REGISTRAR, "annul", random.choice(recent)) if recent else None


async def choose_ending(world: World, random: Random) -> Step | None:
    if len(world.members) < 4:
        return None

    company, successor = random.sample(world.members, 2)
    if random.random() < 0.5:
        # A merger matters most if it moves a case.
        accused = [
            c
            for c in map(world.name_of, _respondents(world))
            if c in world.members and c != successor
        ]
        body = {"successor_member_id": f"${successor}", "effective_on": world.day(random, None)}
        return Step(REGISTRAR, "merge", random.choice([company, *accused]), body)
    return Step(company, "withdraw", company, {"effective_on": world.day(random, None, None, 9)})


def _respondents(world: World) -> list[str]:
    undecided = (
        m for m in world.cases.matters.values() if m.status in ("investigation", "hearing")
    )
    return [world.respondent_in(case.id) for case in undecided]


async def choose_name_change(world: World, random: Random) -> Step | None:
    unchecked = await _unchecked_names(world)
    if unchecked and random.random() < 0.5:
        declared = random.choice(unchecked)
        action = random.choice(["reject-name", "reject-name", "confirm-name"])
        company = world.name_of(declared.member_id)
        return Step(REGISTRAR, action, company, {"name": declared.legal_name_zh})
    if not world.members:
        return None

    company = random.choice(world.members)
    day = world.today + timedelta(days=random.choice([-60, -10, 0, 0, 7]))
    actor = random.choice([company, company, REGISTRAR])
    action = random.choice(["rename", "correct-name"]) if actor == REGISTRAR else "rename"
    return Step(actor, action, company, {"valid_from": str(day)})


async def set_up(world: World, step: Step) -> None:
    """Import the convention and six members. With one officer instead of two, a list can bring back former members."""
    await world.stack.set_clock(world.now)
    secretary = world.caller(step.actor)
    officers = {"numerator": step.body["officers"], "denominator": 2, "of": "officers"}
    body = await summary_import_body(secretary)
    body["rule_changes"] = [
        {"key": "organ.four_eyes", "value": officers},
        {"key": "holidays.CN", "value": {"days": 1 if step.body["holidays"] else 0}},
    ]
    await secretary.post("/v1/convention/imports", body, expect=201)

    await world.stack.move_events()
    await import_companies(world, Step(REGISTRAR, "import", "ABCDEF", {"acceded_on": "2020-03-02"}))


async def import_companies(world: World, step: Step) -> None:
    """Import the companies whose letters are in the target. A former member is entered again."""
    lines = [",".join(COLUMNS)]
    for company in step.target:
        row = {"identifier": _identifier(company), "sectors": "access_service"}
        row |= _particulars(company) | step.body
        lines.append(",".join(row[column] for column in COLUMNS))

    job = await world.send(
        step.actor,
        "POST",
        "/v1/imports",
        content="\n".join(lines).encode(),
        headers={"Content-Type": "text/csv"},
    )
    await world.stack.run_timers(["membership"])

    query = "SELECT member_id, problems FROM import_rows WHERE import_id = $1 ORDER BY line"
    rows = await world.rows("membership", query, job["id"])
    for company, row in zip(step.target, rows, strict=True):
        if row.problems:
            raise Refused(row.problems[0])
        world.ids[company] = row.member_id
        world.model.imports[row.member_id] = job["id"]


async def annul(world: World, step: Step) -> None:
    member_id = world.id_of(step.target)
    path = f"/v1/imports/{world.model.imports[member_id]}/annulment"
    await world.send(step.actor, "POST", path, {"reason": "误录。", "member_id": member_id})


async def rename(world: World, step: Step) -> None:
    body = {"legal_name_zh": company_name(step.target, step.number), **step.body}
    await world.send(step.actor, "PATCH", world.path(step.target), body)


async def correct_name(world: World, step: Step) -> None:
    name = company_name(step.target, step.number)
    body = {"legal_name_zh": name, "is_name_correction": True, **step.body}
    await world.send(step.actor, "PATCH", world.path(step.target), body)


async def confirm_name(world: World, step: Step) -> None:
    await world.send(step.actor, "POST", f"{await _name_path(world, step)}/confirmation")


async def reject_name(world: World, step: Step) -> None:
    await world.send(step.actor, "POST", f"{await _name_path(world, step)}/rejection")
    world.model.rejected_names.add(step.body["name"])


async def withdraw(world: World, step: Step) -> None:
    await world.send(step.actor, "POST", f"{world.path(step.target)}/withdrawal", step.body)


async def merge(world: World, step: Step) -> None:
    await world.send(step.actor, "POST", f"{world.path(step.target)}/merger", EVIDENCE | step.body)
    query = "SELECT max(id) AS id FROM endings WHERE member_id = $1 AND kind = 'merged'"
    (ending,) = await world.rows("membership", query, world.ids[step.target])
    await _confirm(world, ending.id)


async def reverse(world: World, step: Step) -> None:
    ending_id = world.periods_of(world.id_of(step.target))[-1].ending_id
    await world.send(step.actor, "POST", f"/v1/endings/{ending_id}/reversal", EVIDENCE)
    await _confirm(world, ending_id)


async def rejoin(world: World, step: Step) -> None:
    """Apply, be approved and sign, with the same legal representative as before."""
    applicant, path = await _approved_application(world, step)
    await world.send(applicant, "POST", f"{path}/instrument")


async def approve_by_mistake(world: World, step: Step) -> None:
    """Approve a former member's application, and close it again."""
    applicant, path = await _approved_application(world, step)
    body = {"reasons": "误批准。", "approved_by_mistake": True}
    await world.send(step.actor, "POST", f"{path}/closing", body)

    closed = await world.send(applicant, "GET", path)
    if closed["allowed_actions"] or not closed["approved_by_mistake"]:
        world.report("a mistaken approval was not closed as such", world.id_of(step.target))


async def _approved_application(world: World, step: Step) -> tuple[SignedInCaller, str]:
    """Return the applicant and the path of a new, approved application."""
    sub = f"dev:{world.id_of(step.target)}"
    applicant = SignedInCaller(world.stack.http, sub, roles=(), member=None)
    body = {
        "identifier": _identifier(step.target),
        "particulars": {**_particulars(step.target), "sectors": ["access_service"]},
        "legal_representative_subject": {"sub": sub},
        "accepts_rules": True,
    }
    path = path_of(await world.send(applicant, "POST", "/v1/applications", body))
    await world.send(REGISTRAR, "POST", f"{path}/approval")
    return applicant, path


async def _confirm(world: World, ending_id: str) -> None:
    path = f"/v1/endings/{ending_id}"
    if "confirmation" in (await world.send(SECOND_REGISTRAR, "GET", path))["allowed_actions"]:
        await world.send(SECOND_REGISTRAR, "POST", f"{path}/confirmation")


async def _unchecked_names(world: World) -> list:
    query = "SELECT * FROM declared_names WHERE status = 'unchecked' ORDER BY id"
    return await world.rows("membership", query)


async def _name_path(world: World, step: Step) -> str:
    for declared in await _unchecked_names(world):
        if declared.legal_name_zh == step.body["name"]:
            return f"/v1/declared-names/{declared.id}"
    raise Refused("does_not_exist")


WEIGHTS = {choose_return: 5, choose_annulment: 1.5, choose_ending: 1.4, choose_name_change: 2.5}
ACTIONS = {
    "set-up": set_up,
    "import": import_companies,
    "annul": annul,
    "rename": rename,
    "correct-name": correct_name,
    "confirm-name": confirm_name,
    "reject-name": reject_name,
    "withdraw": withdraw,
    "merge": merge,
    "reverse": reverse,
    "rejoin": rejoin,
    "approve-by-mistake": approve_by_mistake,
}
