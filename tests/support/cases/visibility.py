"""An independent, simple implementation of the cases service's visibility rules, used as a test oracle."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Sequence
from typing import Any

from sqlalchemy import text

from deploy.demo.caller import Caller
from tests.support.cases.docket_invariants import Docket
from tests.support.cases.walk import Walk
from tests.support.cases.walk_bodies import PROMISE

KINDS = {
    "dsp": "disputes",
    "rpt": "reports",
    "cas": "violation-cases",
    "ins": "inspections",
    "asm": "assessments",
}
ORGAN_DEADLINES = {
    f"violation.{word}_term" for word in ("screening", "investigation", "publication")
}
WAITING = "violation.waiting"
ACTIONS_FOR_REPORTER = ("question", "refusal", "answer")


class Reader:
    """An API caller with the attributes that determine which docket entries it may see."""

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
        """The values of ``participants.holder`` that identify this caller."""
        return {self.unit} if self.unit else {self.subject, f"role {self.role}"}


def readers_of(walk: Walk, issuer: str) -> list[Reader]:
    """Return a ``Reader`` for each caller that takes part in the random walk."""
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
        Reader(walk.customer, f"{issuer} customer", role="customer"),
        Reader(walk.authority, f"{issuer} authority", role="authority"),
    ]


class DatabaseSnapshot:
    """A snapshot of the database rows after a random walk, from which the expected visibility is computed."""

    def __init__(self, rows: dict[str, Sequence[Any]]) -> None:
        self.matters = {row.id: row for row in rows["matters"]}
        self.entries = rows["docket_entries"]
        self.people = rows["participants"]
        self.results = rows["results"]
        self.recusals = [row for row in rows["recusals"] if row.lifted_at is None]
        self.letters_in_error = {
            (entry.matter_id, entry.details["letter_in_error"]): entry.number
            for entry in self.entries
            if "letter_in_error" in (entry.details or {})
        }

    @classmethod
    async def read(cls, walk: Walk) -> DatabaseSnapshot:
        """Load the snapshot from the database of the cases service."""
        rows = {}
        async with walk.office.database.begin() as tx:
            for table in ("matters", "participants", "recusals", "results"):
                rows[table] = await tx.rows(text(f"SELECT * FROM {table}"))
            ordered = text("SELECT * FROM docket_entries ORDER BY matter_id, number")
            rows["docket_entries"] = await tx.rows(ordered)
        return cls(rows)

    def expected_entries(self, reader: Reader) -> set[tuple[str, int]]:
        """Return ``(matter id, entry number)`` for each docket entry that ``reader`` should be able to see."""
        by_role = {"case_officer": "organ", "authority": "authority"}.get(reader.role)
        hidden = {m.id for m in self.matters.values() if self._is_recused(reader, m)}
        if reader.case:
            seen = self._outsider_entries(reader)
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
            # A member sees the mark instead of its letter, even after it has left the case.
            marks = self.letters_in_error
            return {
                (e.matter_id, marks.get((e.matter_id, e.number), e.number))
                for e in seen
                if e.matter_id not in hidden
            }
        return {(e.matter_id, e.number) for e in seen if e.matter_id not in hidden}

    def _outsider_entries(self, reader: Reader) -> list[Any]:
        """Return the docket entries that an external decision-maker should see.

        These are the entries of the assigned case that the association's office sees, as long as the case is open and
        the person's assignment has not ended.
        """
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

    def errors(self) -> Iterator[str]:
        """Yield a message for each rule that the stored dockets, published results and replies to reporters violate."""
        entries, people = defaultdict(list), defaultdict(list)
        for row in self.entries:
            entries[row.matter_id].append(row)
        for row in self.people:
            people[row.matter_id].append(row)
        cases = {id: Docket(entries[id], people[id]) for id in self.matters if id[:3] == "cas"}
        for case in cases.values():
            yield from case.errors()
        for result in self.results:
            yield from cases[result.case_id].result_errors(result)
        for report in (m for m in self.matters.values() if m.id[:3] == "rpt"):
            authors = {p.capacity for p in people[report.id]} & {"reporter", "informant"}
            for_reporter = (e for e in entries[report.id] if e.action in ACTIONS_FOR_REPORTER)
            if any(not authors <= {*entry.visible_to} for entry in for_reporter):
                yield "a reporter cannot read a question or an answer"
            is_owed = report.status in ("opened", "joined", "answered")
            if is_owed and self.matters[report.file_id].status == "published":
                yield from cases[report.file_id].answer_errors(entries[report.id])


def expected_watched_days(docket: Sequence[dict[str, Any]]) -> dict[str, bool]:
    """Return the dated commitments (``watched_days``) that should be listed for ``docket``, mapping text to whether it
    is done.

    A commitment in a settlement offer counts once the offer is accepted. The latest review decides whether it is done,
    but reviews by a respondent are ignored.
    """
    texts = {entry["number"]: entry["text"] or "" for entry in docket}
    lines, done = {}, {}
    for entry in docket:
        payload, action = entry["details"], entry["action"]
        written = texts[payload["offer"] if action == "settlement" else entry["number"]]
        if PROMISE in written and action != "offer":
            lines[f"{entry['number']}.1"] = written
        if "watched_day" in payload and entry["capacity"] != "respondent":
            done[payload["watched_day"]] = payload["is_done"]
    return {written: done.get(id, False) for id, written in lines.items()}


def confidentiality_violation(
    reader: Reader, own: Collection[str], matter_id: str, entry: dict[str, Any], served: int
) -> str | None:
    """Return the confidentiality rule that is violated if ``reader`` can see ``entry``, or None.

    The check does not use the service's lifecycle tables. ``own`` holds the members that the reader has acquired.
    ``served`` is the number of the entry that served the case on the respondent.
    """
    content = str(entry)
    if reader.unit and "SECRET" in content and not any(u in content for u in (reader.unit, *own)):
        return "a reporter is shown to another unit"
    if matter_id.startswith("dsp") and reader.role in ("case_officer", "authority"):
        return "a dispute is shown to the organ"
    if matter_id.startswith("cas") and reader.unit and entry["number"] < served:
        return "a respondent sees its case before service"
    if reader.role == "authority" and entry["details"].get("deadline") not in (
        *ORGAN_DEADLINES,
        WAITING,
    ):
        return "the authority sees more than the deadlines and waits of the organ"
    return None


async def violations(walk: Walk, issuer: str) -> Counter[str]:
    """Read everything that each caller can see after a random walk, and count the rule violations by message."""
    snapshot = await DatabaseSnapshot.read(walk)
    wrong = Counter(snapshot.errors())
    served: dict[str, int] = {}
    for entry in snapshot.entries:
        if entry.action == "service":
            served.setdefault(entry.matter_id, entry.number)
    for reader in readers_of(walk, issuer):
        shown, own = set(), walk.bought.get(reader.unit, ())
        for matter, docket in await _read_everything(reader):
            id = matter["id"]
            for entry in docket:
                shown.add((id, entry["number"]))
                wrong[
                    confidentiality_violation(reader, own, id, entry, served.get(id, 10**9))
                    or "nothing"
                ] += 1
            watched = {line["text"]: line["status"] == "done" for line in matter["watched_days"]}
            wrong["watched days are not those of the docket"] += watched != expected_watched_days(
                docket
            )
        expected = snapshot.expected_entries(reader)
        wrong["visible but should be hidden"] += len(shown - expected)
        wrong["hidden but should be visible"] += len(expected - shown)
    del wrong["nothing"]
    return +wrong


async def _read_everything(reader: Reader) -> list[tuple[dict[str, Any], list[dict[str, Any]]]]:
    """Return every matter that the caller can list, each paired with its docket entries."""
    found = []
    for prefix, kind in KINDS.items():
        allowed = reader.role != "mediator" if prefix != "dsp" else reader.role in ("", "mediator")
        allowed = prefix in ("rpt", "cas") if reader.case else allowed
        allowed = prefix == "rpt" if reader.role == "customer" else allowed
        for matter in await _pages(reader.caller, f"/v1/{kind}") if allowed else ():
            docket = await _pages(reader.caller, f"/v1/{kind}/{matter['id']}/docket")
            found.append((matter, docket))
    return found


async def _pages(caller: Caller, path: str) -> list[dict[str, Any]]:
    items, cursor = [], ""
    while True:
        page = await caller.get(f"{path}?limit=200{cursor}")
        items += page["items"]
        if page["next_cursor"] is None:
            return items
        cursor = f"&cursor={page['next_cursor']}"
