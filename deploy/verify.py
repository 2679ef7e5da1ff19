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


_TITLE = {"zh": str, "en": (str, type(None))}
_RULE = {
    "key": str,
    "article": str,
    "rulebook_version": int,
    "numerator": int,
    "denominator": int,
    "inclusive": bool,
}
_OPENING = {
    "proposal": str,
    "draft_digest": str,
    "opened_at": str,
    "title": _TITLE,
    "base_version": int,
    "rule": _RULE,
    "roll": {"register_version": int, "count": int, "digest": str},
}
_CLOSING = {
    "closed_at": str,
    "outcome": str,
    "extensions": [{"closes_at": str, "reason": str, "at": str}],
    "tally": {
        "units": int,
        "for": int,
        "against": int,
        "abstain": int,
        "needed": int,
        "reached": bool,
    },
}
_RECORD = {"format": str, "seal": str, "opening": _OPENING, "closing": _CLOSING}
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


class RawBallotRecord(NamedTuple):
    """A partly parsed ballot record.

    ``roll_call`` and ``votes`` hold the raw JSON of those lists' items, as the service serializes them. ``facts`` holds
    all other fields.
    """

    facts: Facts
    roll_call: bytes
    votes: bytes


class RecordedVote(NamedTuple):
    """A vote in the record, with its fields in the order of ``_VOTE``."""

    acted_at: str
    choice: str
    head: str
    leaf: str
    mandate: str
    salt: str
    sequence: str
    unit: str

    def __str__(self) -> str:
        return f"{self.choice}, cast on {_format_time(self.acted_at)}"


class FoundReceipt(NamedTuple):
    """The vote of a receipt, and the last vote of the same member, which is the one that was counted."""

    vote: RecordedVote
    counted: RecordedVote


@dataclass(slots=True)
class Verdict:
    """The result of verifying a ballot record.

    ``errors`` lists the first inconsistencies found, and is empty if the record is valid. ``votes`` is the number of
    all votes, and ``counted`` the number of those that no later vote replaced.
    """

    errors: list[str] = field(default_factory=list)
    proposal: str = ""
    outcome: str = ""
    units: int = 0
    votes: int = 0
    counted: int = 0
    consenting: int = 0
    needed: int = 0
    receipts: list[FoundReceipt] = field(default_factory=list)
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


def read(content: bytes) -> RawBallotRecord:
    """Parse a ballot record.

    Raise ``Unreadable`` if the content is not a JSON object, or records a change made without a ballot.
    """
    try:
        return _parse_fast(content)
    except (ValueError, Unreadable):  # another program may have reformatted the JSON
        facts = dict(parse(content))
    if facts.get("format") == "gongyue-entry-record/1":
        raise Unreadable("No ballot, so no votes to recount. Check this file with: gongyue verify")

    roll_call = _as_raw_items(facts.pop("roll_call", None))
    votes = _as_raw_items(facts.pop("votes", None))
    return RawBallotRecord(facts, roll_call, votes)


def _as_raw_items(items: Any) -> bytes:
    """Serialize a list's items as the service does. Any other value becomes a text that fails verification."""
    text = ",".join(map(_encode_sorted, items)) if type(items) is list else "?"
    return text.encode(errors="replace")


def _parse_fast(content: bytes) -> RawBallotRecord:
    """Parse a ballot record but leave its two long lists as raw bytes, because parsing them as JSON is slow.

    Raise ``ValueError`` if the lists are not formatted as the service writes them.
    """
    raw_lists = []
    without_lists = b""
    end = 0
    for name, item_pattern in _LISTS.items():
        list_start = f'"{name}":['.encode()
        begin = content.index(list_start, end) + len(list_start)
        without_lists += content[end:begin]
        end = content.index(b"]", begin)
        if begin < end and not item_pattern.fullmatch(_item_at(content, begin)):
            raise ValueError
        raw_lists.append(content[begin:end])

    facts = parse(without_lists + content[end:])
    return RawBallotRecord({name: facts[name] for name in facts if name not in _LISTS}, *raw_lists)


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
    record: RawBallotRecord,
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


def _verify(
    record: RawBallotRecord, receipts: Iterable[Facts], seal: str | None, verdict: Verdict
) -> None:
    """Check the record's form, hashes, extensions, roll and tally, and the receipts. Add the results to ``verdict``."""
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

    opening_hash = hashlib.sha256(_encode_sorted(opening).encode()).digest()
    final_vote_hash, last_choices = _check_votes(record, opening_hash, verdict)
    computed_seal = hashlib.sha256(final_vote_hash + _encode_sorted(closing).encode()).hexdigest()
    verdict.check(
        computed_seal == facts["seal"], "the seal does not match the votes and the result"
    )
    verdict.check(seal in (None, facts["seal"]), "the seal differs from the notice of the result")

    _check_extensions(opening, closing, verdict)
    _check_roll(record, last_choices, verdict)
    _check_tally(facts, Counter(last_choices.values()), verdict)
    _check_receipts(receipts, record, opening_hash.hex(), verdict)


def _shape_errors(value: Any, shape: Any, path: str = "record") -> Iterator[str]:
    """Yield an error for each location where ``value`` does not have exactly the fields and types of ``shape``."""
    if isinstance(shape, dict):
        if type(value) is not dict or value.keys() != shape.keys():
            yield f"{path}: must have exactly the fields {', '.join(shape)}"
        else:
            for key, field_shape in shape.items():
                yield from _shape_errors(value[key], field_shape, f"{path}.{key}")
    elif isinstance(shape, list) and type(value) is list:
        for position, element in enumerate(value, 1):
            yield from _shape_errors(element, shape[0], f"{path} {position}")
    elif type(value) not in (shape if isinstance(shape, tuple) else (shape,)):
        yield f"{path}: wrong type"


def _item_at(items: bytes, begin: int) -> str:
    """Return the text of the JSON list item that starts at the offset ``begin``."""
    return items[begin : items.find(b"}", begin) + 1].decode()


def _columns(item_pattern: re.Pattern[str], items: bytes) -> list[list[Any]]:
    """Split raw JSON list items into one list of values per field.

    Raise ``ValueError`` if an item does not match the pattern ``item_pattern``.
    """
    parts = item_pattern.split(items.decode())
    separators = parts[:: item_pattern.groups + 1]
    if separators[0] or separators[-1] or set(separators[1:-1]) - {","}:
        raise ValueError(f"an item in {items[:60]!r} has another form")
    return [parts[field :: item_pattern.groups + 1] for field in range(1, item_pattern.groups + 1)]


class VoteChunk(NamedTuple):
    """A chunk of consecutive votes.

    ``place`` is the sequence number of the first vote. ``head`` and ``at`` are the chain hash and the timestamp of the
    preceding vote.
    """

    votes: bytes
    place: int
    head: str
    at: str


def _check_votes(
    record: RawBallotRecord, opening_hash: bytes, verdict: Verdict
) -> tuple[bytes, dict[str, str]]:
    """Verify the votes and their hash chain. Return the final hash of the chain and each member's last choice."""
    start = VoteChunk(
        votes=b"", place=1, head=opening_hash.hex(), at=record.facts["opening"]["opened_at"]
    )
    *chunks, end = _split_votes(record.votes, start)
    check = partial(_check_chunk, opening_hash.hex(), record.facts["closing"]["closed_at"])

    last_choices: dict[str, str] = {}
    with ProcessPoolExecutor() if len(chunks) > 1 else nullcontext() as pool:
        results = pool.map(check, chunks) if pool else map(check, chunks)
        for errors, units, choices in results:
            for error in errors:
                verdict.add_error(error)
            last_choices.update(zip(units.split(), choices.split(), strict=True))

    verdict.votes = end.place - 1
    verdict.counted = len(last_choices)
    return bytes.fromhex(end.head), last_choices


def _split_votes(votes: bytes, start: VoteChunk) -> Iterator[VoteChunk]:
    """Split the votes into chunks that can be verified independently. The last chunk is empty."""
    begin = 0
    while begin < len(votes):
        boundary = votes.find(b"},{", begin + CHUNK_BYTES)
        end = len(votes) if boundary == -1 else boundary + 1
        yield start._replace(votes=votes[begin:end])

        last_vote = _VOTE.fullmatch(_item_at(votes, votes.rindex(b"{", begin, end)))
        if last_vote is None:
            raise ValueError(f"the vote before character {end} has another form")
        acted_at, _, head, *_, sequence, _ = last_vote.groups()
        start = VoteChunk(votes=b"", place=int(sequence) + 1, head=head, at=acted_at)
        begin = end + 1
    yield start


def _check_chunk(
    opening_hash: str, closed_at: str, chunk: VoteChunk
) -> tuple[Sequence[str], str, str]:
    """Verify a chunk of votes and its hash chain.

    Return the first error of each kind, the member ids and their choices. The ids and choices are space-separated
    strings, which pass between processes much faster than lists.
    """
    columns = _columns(_VOTE, chunk.votes)
    times, choices, heads, leaves, mandates, salts, sequences, units = columns

    sha256 = hashlib.sha256
    head = bytes.fromhex(chunk.head)
    computed_leaves = []
    computed_heads = []
    for acted_at, choice, mandate, salt, unit in zip(
        times, choices, mandates, salts, units, strict=True
    ):
        content = (
            f'{{"acted_at":"{acted_at}","choice":"{choice}","mandate":"{mandate}",'
            f'"opening":"{opening_hash}","salt":"{salt}","unit":"{unit}"}}'
        )
        leaf = sha256(content.encode()).digest()
        head = sha256(head + leaf).digest()
        computed_leaves.append(leaf.hex())
        computed_heads.append(head.hex())

    places = range(chunk.place, chunk.place + len(units))
    compared = {
        "wrong sequence number": (sequences, list(map(str, places))),
        "the hash does not match the content": (leaves, computed_leaves),
        "the hash chain is broken": (heads, computed_heads),
        "earlier than the vote before": (times, sorted([chunk.at, *times])[1:]),
        "after the close": (
            times,
            [acted_at if acted_at < closed_at else "" for acted_at in times],
        ),
    }
    errors = [
        f"vote {_first_difference(places, recorded, expected)}: {error}"
        for error, (recorded, expected) in compared.items()
        if recorded != expected
    ]
    return errors, " ".join(units), " ".join(choices)


def _first_difference(places: range, recorded: Sequence[str], expected: Sequence[str]) -> int:
    rows = zip(places, recorded, expected, strict=True)
    return next(place for place, value, expected_value in rows if value != expected_value)


def _check_roll(record: RawBallotRecord, last_choices: dict[str, str], verdict: Verdict) -> None:
    """Verify the voter roll, and that each member's choice in the roll call matches its last vote.

    ``last_choices`` maps each member id to the choice of its last vote.
    """
    choices, units = _columns(_ROLL_CALL_ITEM, record.roll_call)
    certified = record.facts["opening"]["roll"]
    verdict.check(len(set(units)) == len(units), "a unit is on the roll twice")
    verdict.check(len(units) == certified["count"], f"the roll has {len(units)} units")
    digest = hashlib.sha256("".join(f"{unit}\n" for unit in sorted(units)).encode()).hexdigest()
    verdict.check(digest == certified["digest"], "the roll is not the one certified at the opening")

    has_extra_voters = len(last_choices) > len(units) - choices.count(None)
    if has_extra_voters or choices != list(map(last_choices.get, units)):
        for unit in last_choices.keys() - set(units):
            verdict.add_error(f"{unit}: voted, but is not on the roll")
        for unit, choice in zip(units, choices, strict=True):
            if choice != last_choices.get(unit):
                verdict.add_error(f"{unit}: the roll call says {choice!r}")

    verdict.units = len(units)


def _check_extensions(opening: Facts, closing: Facts, verdict: Verdict) -> None:
    """Verify that each extension was made in time and prolonged the ballot. Describe the voting period in ``verdict``."""
    closed_at = _instant(closing["closed_at"])
    extensions = closing["extensions"]
    closing_times = [_instant(extension["closes_at"]) for extension in extensions]
    verdict.check(
        all(earlier < later for earlier, later in pairwise(closing_times)),
        "an extension shortened the ballot",
    )
    verdict.check(
        not closing_times or closing_times[-1] == closed_at,
        "the close is not at the end of the last extension",
    )

    # The record does not have the deadline that the first extension moved.
    deadlines = [*closing_times[:1], *closing_times]
    late = [
        extension
        for extension, end in zip(extensions, deadlines, strict=False)
        if _instant(extension["at"]) >= end
    ]
    verdict.check(not late, "the ballot was extended after its close")
    verdict.check(_instant(opening["opened_at"]) < closed_at, "the ballot closed before it opened")

    verdict.period = [
        f"Voting ran from {_format_time(opening['opened_at'])} to {_format_time(closing['closed_at'])}.",
        *(
            f"Extended on {_format_time(extension['at'])} until {_format_time(extension['closes_at'])}: {extension['reason']!r}"
            for extension in extensions
        ),
    ]


def _check_close(
    deadline: datetime,
    extensions: Sequence[Facts],
    closing: Facts,
    deadline_source: str,
    verdict: Verdict,
) -> None:
    """Verify that the ballot closed at ``deadline``, or that ``extensions`` moved it, each before it had passed."""
    verdict.is_close_checked = True
    for extension in extensions:
        verdict.check(
            _instant(extension["at"]) < deadline < _instant(extension["closes_at"]),
            f"the extension of {_format_time(extension['at'])} does not follow from the closing time in {deadline_source}",
        )
        deadline = _instant(extension["closes_at"])

    verdict.check(
        deadline == _instant(closing["closed_at"]),
        f"the ballot closed on {_format_time(closing['closed_at'])}, which does not follow from {deadline_source}",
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
    rounded_up = -(-product // denominator)
    needed = rounded_up if rule["inclusive"] else product // denominator + 1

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
    receipts: Iterable[Facts], record: RawBallotRecord, opening_hash: str, verdict: Verdict
) -> None:
    """Verify that each receipt's vote is in the record, and that the ballot closed when the receipt said it would."""
    for number, receipt in enumerate(receipts, 1):
        if any(type(receipt.get(name)) is not str for name in _RECEIPT):
            verdict.add_error(f"receipt {number} is malformed")
            continue

        vote = _last_vote_with(record, "leaf", receipt["leaf"])
        if vote and _agrees(receipt, vote, verdict.proposal, opening_hash):
            counted = _last_vote_with(record, "unit", vote.unit) or vote
            verdict.receipts.append(FoundReceipt(vote, counted))
        else:
            verdict.add_error(f"the vote of receipt {number} is not in the record")

        if _states_closing_time(receipt):
            deadline = parse_time(receipt["closes_at"])
            closing = record.facts["closing"]
            later_extensions = [
                extension
                for extension in closing["extensions"]
                if _instant(extension["closes_at"]) > deadline
            ]
            _check_close(deadline, later_extensions, closing, f"receipt {number}", verdict)


def _last_vote_with(record: RawBallotRecord, name: str, value: str) -> RecordedVote | None:
    """Return the last vote whose field ``name`` has this value, or None."""
    offset = record.votes.rfind(f'"{name}":"{value}"'.encode(errors="replace"))
    if offset < 0:
        return None
    vote = _VOTE.fullmatch(_item_at(record.votes, record.votes.rfind(b"{", 0, offset)))
    return RecordedVote(*vote.groups()) if vote else None


def _agrees(receipt: Facts, vote: RecordedVote, proposal: str, opening_hash: str) -> bool:
    """Check that a receipt agrees with a vote and with this ballot."""
    return bool(
        receipt["proposal_id"] == proposal
        and receipt["opening"] == opening_hash
        and receipt["unit"] == vote.unit
        and receipt["choice"] == vote.choice
        and receipt["salt"] == vote.salt
        and receipt["mandate"] == vote.mandate
        and receipt["leaf"] == vote.leaf
        and _instant(vote.acted_at) == datetime.fromisoformat(receipt["acted_at"])
    )


def _states_closing_time(receipt: Facts) -> bool:
    """Check whether a receipt has the ballot's closing time. Receipts issued up to 0.3.0 do not."""
    return receipt.get("closes_at") is not None


def _unique_names(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    if len(values := dict(pairs)) != len(pairs):
        raise ValueError("duplicate name in an object")
    return values


def _instant(text: str) -> datetime:
    return datetime.strptime(text, "%Y-%m-%dT%H:%M:%S.%f%z")


def _format_time(instant: str) -> str:
    return f"{_instant(instant).astimezone(UTC):%Y-%m-%d %H:%M} UTC"


def parse_time(text: str) -> datetime:
    """Parse an ISO 8601 time with a UTC offset, in which 24:00 is the end of the day. Raise ``ValueError``."""
    readable, extra_days = re.subn(r"(?<=[T ])24:00", "00:00", text)
    instant = datetime.fromisoformat(readable) + timedelta(days=extra_days)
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
        f"{verdict.outcome}. {verdict.counted} votes counted, "
        f"{verdict.votes - verdict.counted} replaced by a later vote."
    )
    for number, (vote, counted) in enumerate(verdict.receipts, 1):
        if vote == counted:
            yield f"Receipt {number} was counted: {vote}."
        else:
            yield f"Receipt {number} was REPLACED and not counted: {vote}."
            yield f"  The member's last vote was counted instead: {counted}."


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
    """Run ``verify.py RECORD [--receipt FILE …] [--seal SEAL] [--closes-at TIME]`` and return the exit status."""
    parser = ArgumentParser(description="Recount a ballot from its public record.")
    parser.add_argument("record", type=Path)
    parser.add_argument(
        "--receipt",
        type=Path,
        action="append",
        default=[],
        help="receipt of a vote; can be repeated",
    )
    parser.add_argument("--seal", help="expected seal (hash), from the notice of the result")
    parser.add_argument(
        "--closes-at",
        type=parse_time,
        help="closing time from the notice that opened the ballot, as in 2026-04-25T00:00+08:00",
    )
    args = parser.parse_args(arguments)

    receipts = [path.read_bytes() for path in args.receipt]
    is_valid, lines = run(args.record.read_bytes(), receipts, args.seal, args.closes_at)
    sys.stdout.write("\n".join(lines) + "\n")
    return 0 if is_valid else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
