"""A second, simple implementation of the visibility rules, to check what callers of the service cases can read."""

from collections import Counter
from collections.abc import Sequence
from datetime import timedelta
from typing import Any

from sqlalchemy import text

from deploy.embedded.caller import Caller
from tests.support.case_walk import Walk

KINDS = {
    "dsp": "disputes",
    "rpt": "reports",
    "cas": "violation-cases",
    "ins": "inspections",
    "asm": "assessments",
}
TERMS = {
    "findings": ("service", 15),
    "decision": ("findings", 14),
    "reconsideration": ("decision", 15),
}
"""What may follow only after the respondent was heard: the entry that starts its term, and the days of the term."""
OF_ORGAN = {f"violation.{word}_term" for word in ("screening", "investigation", "publication")}


class Reader:
    """A caller with the properties that the visibility rules depend on."""

    def __init__(
        self, caller: Caller, subject: str, *, unit: str = "", role: str = "", case: str = ""
    ) -> None:
        self.case = case
        self.caller = caller
        self.subject = subject
        self.unit = unit
        self.role = role

    @property
    def holders(self) -> set[str]:
        """The values of ``participants.holder`` that stand for this caller."""
        return {self.unit} if self.unit else {self.subject, f"role {self.role}"}


def readers_of(walk: Walk, issuer: str) -> list[Reader]:
    """All callers of a walk."""
    units = walk.office.units
    return [
        *(Reader(c, "", unit=units[n]) for n, c in enumerate(walk.units)),
        *(
            Reader(c, f"{issuer} officer {n}", role="case_officer")
            for n, c in enumerate(walk.officers)
        ),
        *(
            Reader(c, f"{issuer} mediator {n}", role="mediator")
            for n, c in enumerate(walk.mediators)
        ),
        *(
            Reader(walk.outsiders[n], f"{issuer} outsider {n}", role="outsider", case=case)
            for n, case in walk.named.items()
        ),
        Reader(walk.authority, f"{issuer} authority", role="authority"),
    ]


class Truth:
    """All relevant rows in the database after a walk."""

    def __init__(self, rows: dict[str, Sequence[Any]]) -> None:
        self.matters = {row.id: row for row in rows["matters"]}
        self.entries = rows["docket_entries"]
        self.people = rows["participants"]
        self.recusals = [row for row in rows["recusals"] if row.lifted_at is None]

    @classmethod
    async def read(cls, walk: Walk) -> "Truth":
        """Read the rows."""
        rows = {}
        async with walk.office.database.begin() as work:
            for table in ("matters", "participants", "recusals"):
                rows[table] = await work.rows(text(f"SELECT * FROM {table}"))
            ordered = text("SELECT * FROM docket_entries ORDER BY matter_id, number")
            rows["docket_entries"] = await work.rows(ordered)
        return cls(rows)

    def owed_to(self, reader: Reader) -> set[tuple[str, int]]:
        """The entries that ``reader`` should see."""
        by_role = {"case_officer": "organ", "authority": "authority"}.get(reader.role)
        hidden = {m.id for m in self.matters.values() if self._is_recused(reader, m)}
        if reader.case:
            seen = self._of_outsider(reader)
        elif by_role:
            seen = [e for e in self.entries if by_role in e.visible_to]
        else:
            parts = {row.matter_id: row for row in self.people if row.holder in reader.holders}
            seen = [
                e
                for e in self.entries
                if (part := parts.get(e.matter_id)) is not None
                and part.capacity in e.visible_to
                and (part.until is None or e.entered_at <= part.until)
            ]
        return {(e.matter_id, e.number) for e in seen if e.matter_id not in hidden}

    def _of_outsider(self, reader: Reader) -> list[Any]:
        """What the organ sees of the one case, while it is open and the person's part is not over."""
        entries = [e for e in self.entries if e.matter_id == reader.case]
        first = next((e.number for e in entries if e.subject == reader.subject), len(entries))
        is_over = self.matters[reader.case].status in (
            "published",
            "discontinued",
            "joined",
        ) or any(e.action in ("publication", "reconsideration-request") for e in entries[first:])
        return [] if is_over else [e for e in entries if "organ" in e.visible_to]

    def _is_recused(self, reader: Reader, matter: Any) -> bool:
        return not reader.unit and any(
            r.subject == reader.subject
            and matter.id[:3] in r.kinds
            and (r.unit in matter.units or r.file_id == matter.file_id)
            for r in self.recusals
        )

    def wrong_decisions(self) -> Counter[str]:
        """Count measures without the three conditions of Art. 23, and decisions by the case's investigator."""
        wrong: Counter[str] = Counter()
        for decision in (e for e in self.entries if e.action == "decision"):
            of_case = (e for e in self.entries if e.matter_id == decision.matter_id)
            before = [e for e in of_case if e.number < decision.number]
            findings = [e for e in before if e.action == "findings"][-1].details["findings"]
            conditions = [f["breach"] and f["adverse"] and f["verified"] for f in findings]
            wrong["a measure without the three conditions"] += bool(
                decision.details["measure"] and not any(conditions)
            )
            investigators = {e.subject for e in before if e.capacity == "investigator"}
            wrong["decided by an investigator"] += decision.subject in investigators
        wrong["a respondent had no time"] = sum(map(self._is_too_early, self.entries))
        wrong["judged by an officer who took part"] = sum(map(self._is_partial, self.entries))
        return wrong

    def _is_partial(self, entry: Any) -> bool:
        """True if ``entry`` judges a case that its author had opened, accused somebody in, or published before."""
        if entry.action not in ("decision", "reconsideration", "discontinuance"):
            return False
        before = [e for e in self.entries if e.matter_id == entry.matter_id][: entry.number - 1]
        parts = ("opening", "service", "publication", "addendum")
        return entry.subject in {e.subject for e in before if e.action in parts}

    def _is_too_early(self, entry: Any) -> bool:
        """True if the respondent had neither its whole term before ``entry``, nor said that it had nothing to add."""
        if entry.action not in TERMS:
            return False
        start, days = TERMS[entry.action]
        before = [e for e in self.entries if e.matter_id == entry.matter_id][: entry.number - 1]
        started = [e for e in before if e.action == start][-1]
        said = [e.details.get("complete") for e in before if e.number > started.number]
        return not any(said) and entry.entered_at - started.entered_at <= timedelta(days=days)


def wrong_with(reader: Reader, matter_id: str, entry: dict[str, Any], served: int) -> str | None:
    """The rule that is violated if ``reader`` can see ``entry``, or None. Does not use the lifecycle tables.

    ``served`` is the number of the entry by which the case was served on the respondent.
    """
    content = str(entry)
    if reader.unit and "SECRET" in content and reader.unit not in content:
        return "a reporter is shown to another unit"
    if matter_id.startswith("dsp") and reader.role in ("case_officer", "authority"):
        return "a dispute is shown to the organ"
    if matter_id.startswith("cas") and reader.unit and entry["number"] < served:
        return "a respondent sees its case before service"
    if reader.role == "authority" and entry["details"].get("deadline") not in OF_ORGAN:
        return "the authority sees more than the deadlines that the organ missed"
    return None


async def violations(walk: Walk, issuer: str) -> Counter[str]:
    """Count the violations of the rules in everything that callers can read after a walk."""
    truth = await Truth.read(walk)
    wrong = truth.wrong_decisions()
    served: dict[str, int] = {}
    for entry in truth.entries:
        if entry.action == "service":
            served.setdefault(entry.matter_id, entry.number)
    for reader in readers_of(walk, issuer):
        shown = set()
        for matter_id, entry in await _read_everything(reader):
            shown.add((matter_id, entry["number"]))
            fault = wrong_with(reader, matter_id, entry, served.get(matter_id, 10**9))
            wrong[fault or "nothing"] += 1
        owed = truth.owed_to(reader)
        wrong["visible but should be hidden"] += len(shown - owed)
        wrong["hidden but should be visible"] += len(owed - shown)
    del wrong["nothing"]
    return +wrong


async def _read_everything(reader: Reader) -> list[tuple[str, dict[str, Any]]]:
    """All entries of all matters in the caller's lists, with the matters' ids."""
    found = []
    for prefix, kind in KINDS.items():
        allowed = reader.role != "mediator" if prefix != "dsp" else reader.role in ("", "mediator")
        allowed = prefix in ("rpt", "cas") if reader.case else allowed
        for matter in await _pages(reader.caller, f"/v1/{kind}") if allowed else ():
            docket = await _pages(reader.caller, f"/v1/{kind}/{matter['id']}/docket")
            found += [(matter["id"], entry) for entry in docket]
    return found


async def _pages(caller: Caller, path: str) -> list[dict[str, Any]]:
    items, cursor = [], ""
    while True:
        page = await caller.get(f"{path}?limit=200{cursor}")
        items += page["items"]
        if page["next_cursor"] is None:
            return items
        cursor = f"&cursor={page['next_cursor']}"
