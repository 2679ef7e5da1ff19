"""Verifies the record of a change to the convention that was made without a ballot, and so has no votes to recount.

Like ``verify.py``, this module shares no code with the service that wrote the record.
"""

import hashlib
import json
from collections.abc import Iterator

from deploy.verify import Facts, Unreadable, parse

FORMAT = "gongyue-entry-record/1"


def is_entry(content: bytes) -> bool:
    """Check whether a file claims to be the record of a change made without a ballot.

    The format name is searched for first, because a ballot record can be too large to parse just for this check.
    """
    try:
        return FORMAT.encode()[:-2] in content and parse(content).get("format") == FORMAT
    except Unreadable:
        return False


def run(content: bytes, seal: str | None = None) -> tuple[bool, list[str]]:
    """Verify the record of a change made without a ballot. Return whether it is intact, and the lines of the report.

    ``seal`` is the record's hash as published in the notice to the members.
    """
    record = parse(content)
    try:
        errors = list(_errors(record, seal))
        report_lines = list(_report(record["entry"], is_sealed=seal is not None))
    except (ArithmeticError, LookupError, TypeError, ValueError) as error:
        errors = [f"malformed: {type(error).__name__} {error}"]

    if errors:
        return False, ["The record is NOT VALID:", *(f"  - {error}" for error in errors)]
    return True, report_lines


def _errors(record: Facts, seal: str | None) -> Iterator[str]:
    """Yield an error for a wrong seal, too many objections, or a meeting's count that does not carry the change."""
    entry = record["entry"]
    text = json.dumps(entry, ensure_ascii=False, separators=(",", ":"), sort_keys=True)
    if hashlib.sha256(text.encode()).hexdigest() != record["seal"]:
        yield "the seal does not match the entry"
    if seal not in (None, record["seal"]):
        yield "the seal differs from the notice of the result"

    if len(entry["objections"]) >= entry["objections_needed"]:
        yield "enough members objected, so a ballot had to decide"

    if entry["meeting"] is not None:
        tally = entry["tally"]
        rule = entry["rule"]
        scaled_votes = tally["for"] * rule["denominator"]
        scaled_threshold = tally["units"] * rule["numerator"]
        if scaled_votes < scaled_threshold or (
            scaled_votes == scaled_threshold and not rule["inclusive"]
        ):
            yield "the count of the meeting does not reach the majority"
        if tally["for"] + tally["against"] + tally["abstain"] > tally["units"]:
            yield "the meeting has more votes than there were members"


def _report(entry: Facts, *, is_sealed: bool) -> Iterator[str]:
    officers = "two officers" if entry["officers"] > 1 else "one officer"
    yield f"The record of {entry['proposal']} is intact. There was no ballot, and there are no votes to recount."
    if not is_sealed:
        yield "The seal was not checked. Copy it from the notice of the result and pass it with --seal."

    if entry["meeting"] is None:
        yield f"It was entered as the correction of a misprint by {officers}."
    else:
        tally = entry["tally"]
        yield (
            f"It was entered from the minutes of a meeting on {entry['meeting']['held_on']} by {officers}. They say that "
            f"{tally['for']} of {tally['units']} units voted in favour, which is enough. Only the minutes can show that this is true."
        )

    yield f"Objections: {len(entry['objections'])}. A ballot needed {entry['objections_needed']}."
