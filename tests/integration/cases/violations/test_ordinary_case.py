"""The pages of an ordinary case stay simple: rare actions are offered only when they apply.

``ordinary_case.txt`` lists all buttons and fields. Anything added there appears in every case of every association.
"""

from collections import defaultdict
from pathlib import Path

from lxml import html

from deploy.demo.association import CONDUCT
from shared.kernel.actor import Role
from tests.support.cases.office import CaseOffice
from tests.support.cases.pages import CasePages
from tests.support.cases.violation_case import (
    ANY_VERSION,
    COMPLETE_RESPONSE,
    DECISION,
    FINDINGS,
    STATEMENT,
    C,
    Case,
)

LISTED = Path(__file__).with_name("ordinary_case.txt")
PEOPLE: dict[str, tuple[str, Role] | int] = {
    "reporter": 0,
    "respondent": C,
    "opener": ("officer 5", Role.CASE_OFFICER),
    "investigator": ("officer 1", Role.CASE_OFFICER),
    "decider": ("officer 2", Role.CASE_OFFICER),
    "colleague": ("officer 3", Role.CASE_OFFICER),
}
FIELDS = "//main//form//*[@name][not(@type='hidden')][not(@name='press')]/@name"


class ControlRecorder:
    """Collects the buttons of each page at each step, and the fields of the forms that they open."""

    def __init__(self, pages: CasePages) -> None:
        self._pages = pages
        self._buttons: list[str] = []
        self._fields: dict[str, list[str]] = defaultdict(list)

    async def at(self, step: str, path: str, *names: str) -> None:
        """Record a page as seen by the people ``names``, by default by all. Each form is opened once per step."""
        opened, alike = set(), defaultdict(list)
        for name in names or PEOPLE:
            answer = await self._pages.request(PEOPLE[name], "GET", path)
            if answer.status_code == 404:
                continue
            page = html.fromstring(answer.raise_for_status().text)
            below = f"/en{path.removeprefix('/v1')}/"
            links = (link for link in page.xpath("//main//a/@href") if link.startswith(below))
            links = (link for link in links if "/letters/" not in link)  # documents, not actions
            acts = sorted(
                {link.removeprefix(below) for link in links if "_" not in link[len(below) :]}
            )
            posted = page.xpath("//main//form[@method='post']//button[not(@hidden)]/text()")
            alike[" ".join([*acts, *(f'"{label}"' for label in posted)]) or "-"].append(name)
            for act in (act for act in acts if (act, type(PEOPLE[name])) not in opened):
                opened.add((act, type(PEOPLE[name])))
                await self._form(name, path, act)
        self._buttons += [f"{step}, {' '.join(who)}: {shown}" for shown, who in alike.items()]

    async def _form(self, name: str, path: str, act: str) -> None:
        form = html.fromstring(await self._pages.open(PEOPLE[name], f"{path}/{act}"))
        side = "unit" if isinstance(PEOPLE[name], int) else "officer"
        known = self._fields[f"{path.split('/')[2]}, {act}, {side}"]
        known += [field for field in dict.fromkeys(form.xpath(FIELDS)) if field not in known]

    def lines(self) -> list[str]:
        """Return the collected buttons and fields in the format of ``ordinary_case.txt``."""
        forms = (f"{form}: {' '.join(fields)}" for form, fields in sorted(self._fields.items()))
        return ["# Buttons", *self._buttons, "", "# Fields", *forms]


async def test_an_ordinary_case_shows_only_the_listed_buttons_and_fields(
    office: CaseOffice, pages: CasePages
) -> None:
    """A member reports one breach. The case ends in a circular, which is not contested."""
    seen = ControlRecorder(pages)
    await seen.at("no report", "/v1/reports", "reporter", "opener")
    await seen.at("no case", "/v1/violation-cases", "respondent", "opener")
    allegations = [{**CONDUCT, "citation": "第十三条"}]
    body = {**STATEMENT, "respondent": office.units[C], "allegations": allegations}
    report = f"/v1/reports/{(await office.unit(0).post('/v1/reports', body, expect=201))['id']}"
    await seen.at("report received", report, "reporter", "respondent", "opener")
    opening = {**STATEMENT, "allegations": [CONDUCT]}
    opened = await office.officer(5).post(f"{report}/opening", opening, headers=ANY_VERSION)
    await seen.at("report opened", report, "reporter", "opener")

    case = Case(office, f"/v1/violation-cases/{opened['case_id']}")
    await seen.at("opened", case.path)
    for step, take in (
        ("taken on", lambda: case.assign(1, "investigator")),
        ("served", lambda: case.as_officer(1, "service")),
        ("answered", lambda: case.do(case.unit, "response", COMPLETE_RESPONSE)),
        ("findings made", lambda: case.as_officer(1, "findings", FINDINGS)),
        ("heard", lambda: case.do(case.unit, "response", COMPLETE_RESPONSE)),
        ("before the decider", lambda: case.assign(2, "decider")),
        ("decided", lambda: case.as_officer(2, "decision", DECISION)),
        ("published", case.publish),
        ("final", lambda: office.advance_days(20)),
    ):
        await take()
        await seen.at(step, case.path)
    await seen.at("report answered", report, "reporter", "opener")
    await seen.at("result", "/v1/case-results/1", "opener")
    assert seen.lines() == LISTED.read_text().splitlines()
