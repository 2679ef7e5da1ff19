"""Recounts a ballot from its public record: ``gongyue verify record.json``.

This module shares no code with the service that wrote the record. It needs only the standard library, so it also runs
on its own: ``python verify.py record.json``.
"""

import hashlib
import json
import re
import sys
from argparse import ArgumentParser
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from concurrent.futures import ProcessPoolExecutor
from contextlib import nullcontext
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from functools import partial
from itertools import pairwise
from pathlib import Path
from typing import Any, NamedTuple

FORMAT = "gongyue-ballot-record/2"
MAX_ERRORS_SHOWN = 20
CHUNK_BYTES = 2**20
"""Approximate size in bytes of the chunk of votes that one process checks. Chunks run on all cores."""


def _all(kind: Any, names: str) -> dict[str, Any]:
    return dict.fromkeys(names.split(), kind)


_TITLE = {"zh": str, "en": (str, type(None))}
_RULE = _all(str, "key article") | _all(int, "rulebook_version numerator denominator")
_RULE |= {"inclusive": bool}
_OPENING = _all(str, "proposal draft_digest opened_at") | {
    "title": _TITLE,
    "base_version": int,
    "rule": _RULE,
    "roll": _all(int, "register_version count") | {"digest": str},
}
_CLOSING = _all(str, "closed_at outcome") | {
    "extensions": [_all(str, "closes_at reason at")],
    "tally": _all(int, "units for against abstain needed") | {"reached": bool},
}
_RECORD = _all(str, "format seal") | {"opening": _OPENING, "closing": _CLOSING}
_RECEIPT = ["proposal_id", "unit", "choice", "acted_at", "mandate", "salt", "leaf", "opening"]

# These patterns are loose because the hashes verify the values anyway. Stricter ones would take twice as long.
_ROLL_CALL_ITEM = re.compile(r'\{"choice":(?:null|"(for|against|abstain)"),"unit":"([^"]+)"\}')
_VOTE = re.compile(
    r'\{"acted_at":"([0-9T:.-]{26}Z)","choice":"(for|against|abstain)","head":"([^"]+)",'
    r'"leaf":"([^"]+)","mandate":"([^"]+)","salt":"([^"]+)","sequence":([0-9]+),"unit":"([^"]+)"\}'
)
_LISTS = {"roll_call": _ROLL_CALL_ITEM, "votes": _VOTE}
_encode_sorted = json.JSONEncoder(
    ensure_ascii=False, separators=(",", ":"), sort_keys=True, allow_nan=False
).encode

Facts = Mapping[str, Any]


class Unreadable(Exception):
    """The file is not a ballot record."""


class Record(NamedTuple):
    """A partly parsed ballot record.

    ``roll_call`` and ``votes`` hold the raw JSON of those lists' items, as the service serializes them. ``facts`` holds
    all other fields.
    """

    facts: Facts
    roll_call: bytes
    votes: bytes


@dataclass(slots=True)
class Verdict:
    """The result of verifying a ballot record.

    ``errors`` lists the first inconsistencies found, and is empty if the record is valid.
    """

    errors: list[str] = field(default_factory=list)
    proposal: str = ""
    outcome: str = ""
    units: int = 0
    votes: int = 0
    consenting: int = 0
    needed: int = 0
    receipts: int = 0
    sealed: bool = False
    is_close_checked: bool = False
    period: list[str] = field(default_factory=list)

    @property
    def is_valid(self) -> bool:
        """Whether the ballot record passed all checks."""
        return not self.errors

    def add_error(self, error: str) -> None:
        """Record a verification error. Errors beyond ``MAX_ERRORS_SHOWN`` are dropped."""
        if len(self.errors) < MAX_ERRORS_SHOWN:
            self.errors.append(error)

    def check(self, condition: bool, error: str) -> None:
        """Record ``error`` unless ``condition`` is true."""
        if not condition:
            self.add_error(error)


def read(content: bytes) -> Record:
    """Parse a ballot record.

    Raise ``Unreadable`` if the content is not a JSON object, or records a change made without a ballot.
    """
    try:
        return _parse_fast(content)
    except (ValueError, Unreadable):  # another program may have reformatted the JSON
        facts = dict(parse(content))
    if facts.get("format") == "gongyue-entry-record/1":
        raise Unreadable("No ballot, so no votes to recount. Check this file with: gongyue verify")
    lists = [facts.pop(name, None) for name in _LISTS]
    texts = [",".join(map(_encode_sorted, one)) if type(one) is list else "?" for one in lists]
    return Record(facts, *(text.encode(errors="replace") for text in texts))


def _parse_fast(content: bytes) -> Record:
    """Parse a ballot record but leave its two long lists as raw bytes, because parsing them as JSON is slow.

    Raise ``ValueError`` if the lists are not formatted as the service writes them.
    """
    lists = []
    others = b""
    end = 0
    for name, item in _LISTS.items():
        begin = content.index(f'"{name}":['.encode(), end) + len(name) + 4
        others += content[end:begin]
        end = content.index(b"]", begin)
        if begin < end and not item.fullmatch(_item_at(content, begin)):
            raise ValueError
        lists.append(content[begin:end])
    facts = parse(others + content[end:])
    return Record({name: facts[name] for name in facts if name not in _LISTS}, *lists)


def parse(content: bytes) -> Facts:
    """Parse a JSON object, or raise ``Unreadable``.

    Duplicate keys are rejected, because JSON parsers treat them differently.
    """
    try:
        parsed = json.loads(content, object_pairs_hook=_unique_names)
    except (ValueError, RecursionError) as error:
        raise Unreadable(f"not JSON: {error}") from None
    if type(parsed) is not dict:
        raise Unreadable("not a JSON object")
    return parsed


def verify(
    record: Record,
    *,
    receipts: Iterable[Facts] = (),
    seal: str | None = None,
    closes_at: datetime | None = None,
) -> Verdict:
    """Verify a ballot record and recount its votes.

    ``seal`` is the record's hash as published in the notice of the result. Without a seal or a receipt, a completely
    forged record cannot be detected. ``closes_at`` is the closing time in the notice that opened the ballot. Without it
    or a receipt, a ballot that closed early or late cannot be detected.
    """
    verdict = Verdict(sealed=seal is not None)
    try:
        _verify(record, receipts, seal, verdict)
        if closes_at is not None and verdict.proposal:
            closing = record.facts["closing"]
            _check_close(closes_at, closing["extensions"], closing, "the opening notice", verdict)
    except (ArithmeticError, AttributeError, LookupError, TypeError, ValueError) as error:
        verdict.add_error(f"malformed: {type(error).__name__} {error}")
    return verdict


def _verify(record: Record, receipts: Iterable[Facts], seal: str | None, verdict: Verdict) -> None:
    facts = record.facts
    if facts["format"] != FORMAT:
        verdict.add_error("unknown record format")
        return
    for error in _shape_errors(facts, _RECORD):
        verdict.add_error(error)
    if not verdict.is_valid:
        return
    opening = facts["opening"]
    closing = facts["closing"]
    verdict.proposal = opening["proposal"]
    verdict.outcome = closing["outcome"]
    begin = hashlib.sha256(_encode_sorted(opening).encode()).digest()
    head, last = _check_votes(record, begin, verdict)
    sealed = hashlib.sha256(head + _encode_sorted(closing).encode()).hexdigest()
    verdict.check(sealed == facts["seal"], "the seal does not match the votes and the result")
    verdict.check(seal in (None, facts["seal"]), "the seal differs from the notice of the result")
    _check_extensions(opening, closing, verdict)
    _check_roll(record, last, verdict)
    _check_tally(facts, Counter(last.values()), verdict)
    _check_receipts(receipts, record, begin.hex(), verdict)


def _shape_errors(value: Any, shape: Any, at: str = "record") -> Iterator[str]:
    """Yield an error for each location where ``value`` does not have exactly the fields and types of ``shape``."""
    if isinstance(shape, dict):
        if type(value) is not dict or value.keys() != shape.keys():
            yield f"{at}: must have exactly the fields {', '.join(shape)}"
        else:
            for key, part in shape.items():
                yield from _shape_errors(value[key], part, f"{at}.{key}")
    elif isinstance(shape, list) and type(value) is list:
        for place, item in enumerate(value, 1):
            yield from _shape_errors(item, shape[0], f"{at} {place}")
    elif type(value) not in (shape if isinstance(shape, tuple) else (shape,)):
        yield f"{at}: wrong type"


def _item_at(items: bytes, begin: int) -> str:
    """Return the text of the JSON list item that starts at the offset ``begin``."""
    return items[begin : items.find(b"}", begin) + 1].decode()


def _columns(item: re.Pattern[str], items: bytes) -> list[list[Any]]:
    """Split raw JSON list items into one list of values per field.

    Raise ``ValueError`` if an item does not match the pattern ``item``.
    """
    parts = item.split(items.decode())
    between = parts[:: item.groups + 1]
    if between[0] or between[-1] or set(between[1:-1]) - {","}:
        raise ValueError(f"an item in {items[:60]!r} has another form")
    return [parts[field :: item.groups + 1] for field in range(1, item.groups + 1)]


class VoteChunk(NamedTuple):
    """A chunk of consecutive votes.

    ``place`` is the sequence number of the first vote. ``head`` and ``at`` are the chain hash and the timestamp of the
    preceding vote.
    """

    votes: bytes
    place: int
    head: str
    at: str


def _check_votes(record: Record, begin: bytes, verdict: Verdict) -> tuple[bytes, dict[str, str]]:
    """Verify the votes and their hash chain. Return the final hash of the chain and each member's last choice."""
    before = VoteChunk(b"", 1, begin.hex(), record.facts["opening"]["opened_at"])
    *chunks, end = _split_votes(record.votes, before)
    check = partial(_check_chunk, begin.hex(), record.facts["closing"]["closed_at"])
    last: dict[str, str] = {}
    with ProcessPoolExecutor() if len(chunks) > 1 else nullcontext() as pool:
        for errors, units, choices in (pool.map if pool else map)(check, chunks):
            for error in errors:
                verdict.add_error(error)
            last.update(zip(units.split(), choices.split(), strict=True))
    verdict.votes = end.place - 1
    return bytes.fromhex(end.head), last


def _split_votes(votes: bytes, before: VoteChunk) -> Iterator[VoteChunk]:
    """Split the votes into chunks that can be verified independently. The last chunk is empty."""
    begin = 0
    while begin < len(votes):
        end = votes.find(b"},{", begin + CHUNK_BYTES) + 1 or len(votes)
        yield before._replace(votes=votes[begin:end])
        final = _VOTE.fullmatch(_item_at(votes, votes.rindex(b"{", begin, end)))
        if final is None:
            raise ValueError(f"the vote before character {end} has another form")
        at, _, head, *_, sequence, _ = final.groups()
        before = VoteChunk(b"", int(sequence) + 1, head, at)
        begin = end + 1
    yield before


def _check_chunk(opening: str, closed_at: str, chunk: VoteChunk) -> tuple[Sequence[str], str, str]:
    """Verify a chunk of votes and its hash chain.

    Return the first error of each kind, the member ids and their choices. The ids and choices are space-separated
    strings, which pass between processes much faster than lists.
    """
    columns = _columns(_VOTE, chunk.votes)
    ats, choices, heads, leaves, mandates, salts, sequences, units = columns
    sha256 = hashlib.sha256
    head = bytes.fromhex(chunk.head)
    true_leaves = []
    true_heads = []
    for at, choice, mandate, salt, unit in zip(ats, choices, mandates, salts, units, strict=True):
        content = (
            f'{{"acted_at":"{at}","choice":"{choice}","mandate":"{mandate}",'
            f'"opening":"{opening}","salt":"{salt}","unit":"{unit}"}}'
        )
        leaf = sha256(content.encode()).digest()
        head = sha256(head + leaf).digest()
        true_leaves.append(leaf.hex())
        true_heads.append(head.hex())
    places = range(chunk.place, chunk.place + len(units))
    compared = {
        "wrong sequence number": (sequences, list(map(str, places))),
        "the hash does not match the content": (leaves, true_leaves),
        "the hash chain is broken": (heads, true_heads),
        "earlier than the vote before": (ats, sorted([chunk.at, *ats])[1:]),
        "after the close": (ats, [at if at < closed_at else "" for at in ats]),
    }
    errors = [
        f"vote {next(p for p, a, b in zip(places, found, true, strict=True) if a != b)}: {error}"
        for error, (found, true) in compared.items()
        if found != true
    ]
    return errors, " ".join(units), " ".join(choices)


def _check_roll(record: Record, last: dict[str, str], verdict: Verdict) -> None:
    """Verify the voter roll, and that each member's choice in the roll call matches its last vote.

    ``last`` maps each member id to the choice of its last vote.
    """
    choices, units = _columns(_ROLL_CALL_ITEM, record.roll_call)
    certified = record.facts["opening"]["roll"]
    verdict.check(len(set(units)) == len(units), "a unit is on the roll twice")
    verdict.check(len(units) == certified["count"], f"the roll has {len(units)} units")
    digest = hashlib.sha256("".join(f"{unit}\n" for unit in sorted(units)).encode()).hexdigest()
    verdict.check(digest == certified["digest"], "the roll is not the one certified at the opening")
    are_others = len(last) > len(units) - choices.count(None)
    if are_others or choices != list(map(last.get, units)):
        for unit in last.keys() - set(units):
            verdict.add_error(f"{unit}: voted, but is not on the roll")
        for unit, choice in zip(units, choices, strict=True):
            if choice != last.get(unit):
                verdict.add_error(f"{unit}: the roll call says {choice!r}")
    verdict.units = len(units)


def _check_extensions(opening: Facts, closing: Facts, verdict: Verdict) -> None:
    closed_at = _instant(closing["closed_at"])
    extensions = closing["extensions"]
    closes = [_instant(e["closes_at"]) for e in extensions]
    verdict.check(all(a < b for a, b in pairwise(closes)), "an extension shortened the ballot")
    verdict.check(
        not closes or closes[-1] == closed_at, "the close is not at the end of the last extension"
    )
    deadlines = [
        *closes[:1],
        *closes,
    ]  # the record does not have the deadline that the first one moved
    late = [e for e, end in zip(extensions, deadlines, strict=False) if _instant(e["at"]) >= end]
    verdict.check(not late, "the ballot was extended after its close")
    verdict.check(_instant(opening["opened_at"]) < closed_at, "the ballot closed before it opened")
    verdict.period = [
        f"Voting ran from {_shown(opening['opened_at'])} to {_shown(closing['closed_at'])}.",
        *(
            f"Extended on {_shown(e['at'])} until {_shown(e['closes_at'])}: {e['reason']!r}"
            for e in extensions
        ),
    ]


def _check_close(
    deadline: datetime, extensions: Sequence[Facts], closing: Facts, source: str, verdict: Verdict
) -> None:
    """Verify that the ballot closed at ``deadline``, or that ``extensions`` moved it, each before it had passed."""
    verdict.is_close_checked = True
    for extension in extensions:
        verdict.check(
            _instant(extension["at"]) < deadline < _instant(extension["closes_at"]),
            f"the extension of {_shown(extension['at'])} does not follow from the closing time in {source}",
        )
        deadline = _instant(extension["closes_at"])
    verdict.check(
        deadline == _instant(closing["closed_at"]),
        f"the ballot closed on {_shown(closing['closed_at'])}, which does not follow from {source}",
    )


def _check_tally(facts: Facts, count: Counter[str], verdict: Verdict) -> None:
    """Verify the recorded tally and outcome against ``count``, the number of members for each choice.

    The required majority is a share of all members on the voter roll.
    """
    rule = facts["opening"]["rule"]
    units = verdict.units
    consenting = count["for"]
    product = units * rule["numerator"]
    denominator = rule["denominator"]
    needed = -(-product // denominator) if rule["inclusive"] else product // denominator + 1
    tally = {
        "units": units,
        "for": consenting,
        "against": count["against"],
        "abstain": count["abstain"],
        "needed": needed,
        "reached": units > 0 and consenting >= needed,
    }
    recorded = facts["closing"]["tally"]
    verdict.check(tally == recorded, f"counted {tally}, but the record says {recorded}")
    outcome = "adopted" if tally["reached"] else "rejected"
    verdict.check(verdict.outcome == outcome, f"the outcome must be {outcome}")
    verdict.consenting = consenting
    verdict.needed = needed


def _check_receipts(
    receipts: Iterable[Facts], record: Record, opening: str, verdict: Verdict
) -> None:
    for number, receipt in enumerate(receipts, 1):
        verdict.receipts += 1
        if any(type(receipt.get(name)) is not str for name in _RECEIPT):
            verdict.add_error(f"receipt {number} is malformed")
            continue
        place = record.votes.find(f'"leaf":"{receipt["leaf"]}"'.encode(errors="replace"))
        begin = record.votes.rfind(b"{", 0, place)
        vote = _VOTE.fullmatch(_item_at(record.votes, begin)) if place > 0 else None
        at, choice, _, leaf, mandate, salt, _, unit = vote.groups() if vote else [""] * 8
        found = (
            receipt["proposal_id"] == verdict.proposal
            and receipt["opening"] == opening
            and (unit, choice, salt, mandate, leaf)
            == tuple(receipt[name] for name in ("unit", "choice", "salt", "mandate", "leaf"))
            and _instant(at) == datetime.fromisoformat(receipt["acted_at"])
        )
        verdict.check(found, f"the vote of receipt {number} is not in the record")
        if receipt.get("closes_at") is not None:  # receipts up to 0.3.0 do not have it
            deadline = parse_time(receipt["closes_at"])
            closing = record.facts["closing"]
            later = [e for e in closing["extensions"] if _instant(e["closes_at"]) > deadline]
            _check_close(deadline, later, closing, f"receipt {number}", verdict)


def _unique_names(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    if len(values := dict(pairs)) != len(pairs):
        raise ValueError("duplicate name in an object")
    return values


def _instant(text: str) -> datetime:
    return datetime.strptime(text, "%Y-%m-%dT%H:%M:%S.%f%z")


def _shown(instant: str) -> str:
    return f"{_instant(instant).astimezone(UTC):%Y-%m-%d %H:%M} UTC"


def parse_time(text: str) -> datetime:
    """Parse an ISO 8601 time with a UTC offset, in which 24:00 is the end of the day. Raise ``ValueError``."""
    readable, is_end_of_day = re.subn(r"(?<=[T ])24:00", "00:00", text)
    instant = datetime.fromisoformat(readable) + timedelta(days=is_end_of_day)
    if instant.tzinfo is None:
        raise ValueError("the time needs a UTC offset, as in 2026-04-25T00:00+08:00")
    return instant


def report(verdict: Verdict) -> Iterator[str]:
    """Yield the lines of a human-readable report of the verdict."""
    if not verdict.is_valid:
        yield f"The record of {verdict.proposal} is NOT VALID:"
        yield from (f"  - {error}" for error in verdict.errors)
        return
    yield f"The record of {verdict.proposal} is valid."
    if not verdict.sealed:
        yield "The seal was not checked. Copy it from the notice of the result and pass it with --seal."
    yield from verdict.period
    if not verdict.is_close_checked:
        yield "The closing time was not checked. Pass a receipt, or the time in the opening notice with --closes-at."
    yield (
        f"{verdict.consenting} of {verdict.units} units voted in favour, {verdict.needed} were needed: "
        f"{verdict.outcome}. {verdict.votes} votes counted, {verdict.receipts} receipts found."
    )


def run(
    record: bytes,
    receipts: Iterable[bytes] = (),
    seal: str | None = None,
    closes_at: datetime | None = None,
) -> tuple[bool, list[str]]:
    """Verify a ballot record and receipts, given as file contents.

    Return whether they are valid, and the lines of the report.
    """
    try:
        parsed = [parse(receipt) for receipt in receipts]
        verdict = verify(read(record), receipts=parsed, seal=seal, closes_at=closes_at)
    except Unreadable as error:
        return False, [str(error)]
    return verdict.is_valid, list(report(verdict))


def main(arguments: Sequence[str]) -> int:
    """Run ``verify.py RECORD [RECEIPT …] [--seal SEAL] [--closes-at TIME]`` and return the exit status."""
    parser = ArgumentParser(description="Recount a ballot from its public record.")
    parser.add_argument("record", type=Path)
    parser.add_argument("receipt", type=Path, nargs="*")
    parser.add_argument("--seal", help="expected seal (hash), from the notice of the result")
    help = "closing time from the notice that opened the ballot, as in 2026-04-25T00:00+08:00"
    parser.add_argument("--closes-at", type=parse_time, help=help)
    args = parser.parse_args(arguments)
    receipts = [path.read_bytes() for path in args.receipt]
    is_valid, lines = run(args.record.read_bytes(), receipts, args.seal, args.closes_at)
    sys.stdout.write("\n".join(lines) + "\n")
    return 0 if is_valid else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
