"""The pages: for each its path, its template and the calls of the API that it needs."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from itertools import groupby

from services.portal.filling import RULINGS
from services.portal.record_calls import BEFORE_LEAVING, CLEARANCE, IF_UP, RECORD
from services.portal.words import Words, table

OFFICERS = "registrar secretary ballot_officer case_officer mediator"
IN_BALLOTS = "member secretary ballot_officer authority"
DECIDERS = "secretary registrar authority"
WITH_ACTS = ("membership", "amendments", "notifications", "cases")
"""The services in which acts can wait for a second officer."""


@dataclass(frozen=True, slots=True)
class Page:
    """A page. ``calls``: the paths below ``/v1`` to read, by the name that the template uses.

    ``cursor=*`` reads all pages of a list. ``acts``: the beginning of further paths that its links may change, besides its own.

    ``{name}`` in a call is a part of the page's path, a parameter of its query, the visitor's member (``acting_for``), or from
    the result of another call, such as ``{text[version][version]}``. A call with words before a colon is only for these visitors. It may be refused.
    """

    path: str
    template: str
    calls: Mapping[str, str]
    acts: str = ""
    section: "Section | None" = None
    status: int = 200

    @property
    def depends_on_member(self) -> bool:
        """True if the page would be wrong or refused without the member for which its visitor acts."""
        who = self.section.who.split() if self.section else ()
        own = ("home", "inbox", "letter", "agenda", "proposal", "proposal_draft", "pending_act")
        return "member" in who or self.template in (*own, "record")

    @property
    def looks_up_names(self) -> bool:
        """True if the page shows objects of which its calls give only the id."""
        return bool(self.section) or self.template in ("item", "operator")

    def for_act(self, call: str) -> "Page":
        """The same page with all that the form of ``call`` is about. That can stand late in a long docket."""
        calls = {name: one.replace("{docket_at}", "*") for name, one in self.calls.items()}
        return replace(self, calls={**calls, **OBJECTS.get(call, {})})


@dataclass(frozen=True, slots=True)
class Section:
    """A list of the API with a page for each item. ``sections.txt`` explains the fields. ``group``: its place in the menu."""

    group: tuple[str, ...]
    path: str
    zh: str
    en: str
    who: str
    create: str
    key: str
    ids: str
    columns: str
    parts: str

    @property
    def title(self) -> tuple[str, str]:
        """In Chinese and English."""
        return self.zh, self.en

    def called(self, words: Words) -> "Section":
        """The same with the title that the reader of ``words`` knows."""
        zh, en = words.private.get(f"section.{self.path}", self.title)
        return replace(self, zh=zh, en=en)

    @property
    def pages(self) -> Iterator[Page]:
        """The page with all items, and the page with one."""
        listed = {"found": f"{self.path}?{{query}}"} if self.columns else {}
        listed |= {"register": "register"} if self.path == "imports" else {}
        listed |= {"own_unit": "member: members/{acting_for}"} if self.path == "circulars" else {}
        yield Page(f"/{self.path}", "list", listed, section=self)
        calls = {"item": f"{self.path}/{{id}}"}
        for part in self.parts.split():
            name, is_list, _ = part.partition("?")
            place = f"&cursor={{{name}_at}}" if is_list else ""
            calls[name] = f"{self.who}: {self.path}/{{id}}/{part}{place}"
        if self.key:
            further = FURTHER.get(self.path, {})
            acts = (
                "workloads/" if "workload" in further else "documents/" if "docket" in calls else ""
            )
            yield Page(f"/{self.path}/{{id}}", "item", {**calls, **further}, acts, self)


AS_ISSUED = ": association?at={item[issued_at]}"
"""The call for the head of a letter, which keeps the name and the seal of its time."""

FURTHER = {
    "circulars": {
        "notices": "secretary: notices?about_id={id}&kind=notifications.circular.issued.v1",
        "documents": f"member {DECIDERS}: circulars/{{id}}/documents",
        "association_then": AS_ISSUED,
        "by_post": "secretary: members?lacks=contact_email&limit=1",
    },
    "notices": {"item": "notices/{id}/addressees?limit=200&status={status}&cursor={cursor}"},
    **{
        matters: {"proof": ": log/proof?name=docket/{id}/{item[version]}"}
        for matters in ("reports", "violation-cases", "disputes", "inspections", "assessments")
    },
}
"""Other calls that the page for one item needs."""

_OF_UNIT = "case_officer: violation-cases?limit=200&unit="
FURTHER["reports"]["cases"] = _OF_UNIT + "{docket[items][0][details][respondent]}"
FURTHER["reports"]["post"] = "case_officer: reports/{id}/letters"
FURTHER["reports"]["rulebook"] = "member guest: rulebook"
FURTHER["applications"] = {"terms": f"signed-in {IF_UP}: rulebook"}
FURTHER["officers"] = {"workload": "secretary registrar case_officer mediator: workloads/{id}"}
FURTHER["violation-cases"]["cases"] = _OF_UNIT + "{item[participants][0][member_id]}"
FURTHER["violation-cases"]["docket"] = (  # also for a person from outside, who has no menu of cases
    "signed-in: violation-cases/{id}/docket?limit=200&cursor={docket_at}"
)


_LATEST = {
    "versions": "convention/versions?limit=1",
    "latest": "convention?version={versions[items][0][version]}",
    "rulebook": "rulebook?version={latest[version][rulebook_version]}",
}
"""What a proposal is based on, also while it is not in force yet."""

_PROPOSALS = {
    "found": "proposals?status={status}&cursor={cursor}",
    "drafts": "member secretary: proposal-drafts?limit=200",
}

_RECEIVERS = {
    "functions": "secretary: register/functions",
    "used": "secretary: circulars?status=issued&to_named=true",
    "earlier": "secretary: circulars/{again}",
}

_RULES = {"rulebook": "rulebook", "law": "secretary: convention"}
_OFFICERS = {"officers": "case_officer: officers?limit=200&cursor=*"}

OBJECTS: Mapping[str, Mapping[str, str]] = {
    "POST applications/{application_id}/instrument": {"signed": "convention"},
    "POST claim-codes/{batch_id}/release": {
        "addresses": "claim-codes/{id}/addresses?limit=200&cursor=*"
    },
    "POST members/{member_id}/takeover": {
        "representatives": "members/{id}/representatives?limit=200&cursor=*",
        "invitations": "members/{id}/invitations?limit=200&cursor=*",
        "endpoints": "member: webhook-endpoints?limit=200&cursor=*",
    },
    **{f"POST members/{{member_id}}/{by}withdrawal": BEFORE_LEAVING for by in ("", "written-")},
    "POST circulars": _RECEIVERS,
    "PUT circulars/{circular_id}/draft": _RECEIVERS,
    "POST violation-cases": _OFFICERS,
    "POST reports/{id}/opening": _OFFICERS,
    **{
        f"POST violation-cases/{{id}}/{action}": {"standing": ": violation-cases/{id}/standing"}
        for action in (
            *RULINGS,
            "reopening",
            "reconsideration-request",
            "response",
            "publication",
            "addendum",
        )
    },
    "POST convention/imports": {"rulebook": "rulebook"},
    "POST reports": {"reported": ": members/{respondent}"},
    "POST proposal-drafts": {**_LATEST, "earlier": "proposals/{again}"},
    "PUT proposal-drafts/{draft_id}": _LATEST,
    **{f"POST founding/{act}": {"signed": "convention"} for act in ("signatures", "publication")},
}
"""Further calls for the pages of acts whose object is not on the page that they belong to."""


def _sections() -> Iterator[Section]:
    group: tuple[str, ...] = ()
    for row in table("sections.txt"):
        if len(row) == 2:
            group = row
        else:
            yield Section(group, *row)


REPLIES = Page(
    "/notices/{id}/replies",
    "replies",
    {"slip": "notices/{id}/replies?limit=200&cursor=*", "circular": "circulars/{slip[about_id]}"},
)

UNIT_RECORD = Page("/members/{id}/record", "record", {**RECORD, "now": "register"}, "clearances/")
MY_DATA = Page("/my-data", "my_data", {s: f"{s}-personal-data" for s in WITH_ACTS})

PAGES = (
    REPLIES,
    UNIT_RECORD,
    Page("/clearances/{id}/{clearance_id}", "certificate", CLEARANCE),
    Page(
        "/",
        "home",
        {
            "register": "register",
            "growth": "guest: register/growth",
            "movements": "guest: register/movements?latest_first=true&by_day=true&limit=5",
            "text": "convention",
            "redline": "guest: convention/redline?from={text[version][previous]}&to={text[version][version]}",
            "own_unit": "member: members/{acting_for}",
        },
    ),
    Page(
        "/members",
        "members",
        {
            "register": "register?as_of={as_of}",
            "growth": "register/growth",
            "found": "members?as_of={as_of}&sector={sector}&q={q}&sort={sort}&status={status}&represented={represented}&lacks={lacks}&function={function}&cursor={cursor}",
            "functions": "registrar secretary: register/functions",
            "former": "members?status=ceased&as_of={as_of}&sector={sector}&q={q:needed}&limit=20",
        },
    ),
    Page(
        "/members/paper",
        "members",
        {"register": "register?as_of={as_of}", "found": "members?as_of={as_of}&limit=200&cursor=*"},
    ),
    Page(
        "/members/{id}",
        "item",
        {
            "item": "members/{id}",
            "history": "members/{id}/history",
            "representatives": "member registrar: members/{id}/representatives",
            "invitations": "member: members/{id}/invitations",
            "clearances": "if-up member case_officer: clearances/{id}?limit=1",
            "acts": "registrar: /operations/membership/acts?resource=/v1/members/{id}&cursor={acts_at}",
        },
    ),
    Page(
        "/members/{id}/certificates/{certificate_id}",
        "certificate",
        {
            "item": "members/{id}/certificates/{certificate_id}",
            "log": ": log",
            "proof": ": log/proof?name=certificate/{certificate_id}",
            "association_then": AS_ISSUED,
        },
    ),
    Page(
        "/convention",
        "convention",
        {
            "text": "convention?version={version}&on={on}",
            "versions": "convention/versions?limit=200",
            "redline": "convention/redline?from={since:+0}&to={text[version][version]}",
        },
    ),
    Page("/rulebook", "rulebook", {**_RULES, "deletable": "secretary: register/deletable"}),
    Page(
        "/notices/{id}/letters",
        "by_post",
        {
            "notice": "notices/{id}/addressees?limit=200&cursor=*",
            "found": "members?lacks=contact_email&limit=200&cursor=*",
        },
    ),
    Page(
        "/reports/{id}/letters/{number}",
        "report_letter",
        {
            "item": "reports/{id}",
            "post": "reports/{id}/letters",
            "docket": "reports/{id}/docket?limit=200",
        },
    ),
    Page("/join", "join", {"rulebook": "rulebook"}),
    Page("/complain", "complain", {"rulebook": "rulebook", "reported": ": members/{member}"}),
    Page("/founding", "founding", {"item": ": founding", "rulebook": "secretary: rulebook"}),
    Page("/association", "association", {"item": "association"}),
    Page("/days-off", "days_off", {"calendar": "days-off?year={year}"}),
    Page("/wordings", "wordings", {"found": "operator: wordings"}),
    Page("/proposals", "proposals", _PROPOSALS),
    Page("/proposal-drafts", "proposals", _PROPOSALS),
    Page("/proposal-drafts/{id}", "proposal_draft", {"item": "proposal-drafts/{id}"}),
    Page(
        "/proposals/{id}",
        "proposal",
        {
            "item": "proposals/{id}",
            "redline": "proposals/{id}/redline",
            "effect": "proposals/{id}/effect",
            "rivals": ": proposals/{id}/collisions",
            "proof": ": log/proof?name=ballot/{id}",
        },
    ),
    Page(
        "/inbox",
        "inbox",
        {
            "found": "inbox?unread={unread}&unacknowledged={unacknowledged}&q={q}&cursor={cursor}",
            "muted": "member: inbox/muted",
            "owed": "member: notifications-agenda?overdue=true&days=366&limit=100",
            "officer_email": f"{OFFICERS}: inbox/email",
        },
    ),
    Page(
        "/agenda",
        "agenda",
        {
            "cases": "signed-in: cases-agenda?overdue=true&mine={mine}&after={after}",
            "ballots": f"{IN_BALLOTS} registrar: amendments-agenda?overdue=true&mine={{mine}}&after={{after}}",
            "own_register": "signed-in: membership-agenda?overdue=true&mine={mine}&after={after}",
            "circulars": f"member {DECIDERS}: notifications-agenda?overdue=true&mine={{mine}}&after={{after}}",
        },
    ),
    Page(
        "/inbox/{id}",
        "letter",
        {
            "item": "inbox/{id}",
            "proof": ": log/proof?name=notice/{id}",
            "association_then": AS_ISSUED,
        },
    ),
    Page(
        "/pending-acts",
        "pending_acts",
        {
            f"{service} {which}": f"{service}-pending-acts?{which}"
            for service in WITH_ACTS
            for which in ("waiting=true&limit=200", "limit=20")
        },
    ),
    *(
        Page(f"/{one}-pending-acts/{{id}}", "pending_act", {"item": f"{one}-pending-acts/{{id}}"})
        for one in WITH_ACTS
    ),
    Page("/mandates", "mandates", {"found": "signed-in: mandates?limit=200"}, "claims"),
    Page("/oversight", "oversight", {}, "oversight-reports"),
    Page(
        "/oversight-reports",
        "sealed",
        {"found": "authority: oversight-reports?answered={answered}&cursor={cursor}"},
    ),
    MY_DATA,
    Page("/help", "help", {}),
    Page("/log", "log", {"item": ": log"}),
    Page(
        "/statistics",
        "statistics",
        {
            "item": "case-statistics",
            "whole": "member case_officer authority: case-results/statistics",
        },
    ),
    Page(
        "/figures",
        "figures",
        {
            service: f"secretary authority: {service}-figures?from_day={{from_day}}&to_day={{to_day}}"
            for service in ("membership", "amendments", "cases", "notifications")
        }
        | {"register": "register"},
    ),
    Page(
        "/operator",
        "operator",
        acts="/operations/",
        calls={
            "receivers": "receivers?failing=true",
            **{
                f"{service}_{kind}": f"/operations/{service}/{path}"
                for service in ("membership", "cases", "amendments", "notifications")
                for kind, path in (
                    ("state", "gauges"),
                    ("dead", "incoming-events?status=dead"),
                    ("refused", "incoming-events?status=refused"),
                    ("waiting", "outgoing-events"),
                )
            },
        },
    ),
)

SECTIONS = tuple(_sections())
HOMES = {section.ids: section.path for section in SECTIONS if section.ids}
HOMES |= {"mem_": "members", "prp_": "proposals"}
"""The pages of the objects that others name by their id, by the beginning of the id."""

GROUPS = [(title, list(sections)) for title, sections in groupby(SECTIONS, lambda s: s.group)]
"""The menu of those who have a task or represent a member. Sections without a group are for everybody."""

MISSING = Page("/{path:path}", "missing", {}, status=404)
"""The page for all other addresses."""

ALL_PAGES = (*PAGES, *(page for section in SECTIONS for page in section.pages))
