"""Complaints about the association's organ. Only the supervising authority can read them (Art. 24)."""

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from services.cases.oversight import store
from services.cases.oversight.errors import NotPadded
from services.cases.sealing import SealedReport, Sealer, is_padded, new_code, thread_of
from shared.db.transaction import Transaction
from shared.kernel.errors import NotFound


async def file_oversight_report(
    tx: Transaction, sealer: Sealer, report: SealedReport | Mapping[str, Any], known_code: str
) -> tuple[str | None, dict[str, str]]:
    """Store a report, and encrypt it first unless its author has done so. Raises NotPadded.

    ``known_code``: of the author's earlier report, to which this one belongs, or empty. Raises NotFound if there is none.
    Returns the code for reading the answers (None if the author has it) and the receipt.
    """
    if isinstance(report, SealedReport):
        return None, sealer.receipt(report.sealed, await _store(tx, report, sealer.authority_key))
    if known_code and not await store.messages_of(tx, thread_of(known_code)):
        raise NotFound
    code = known_code or new_code()
    sealed = sealer.seal(report, code)
    receipt = sealer.receipt(sealed.sealed, await _store(tx, sealed, sealer.authority_key))
    return None if known_code else code, receipt


async def answer_oversight_report(tx: Transaction, report_id: str, sealed: bytes) -> None:
    """Store a sealed answer of the authority. Raises NotFound and NotPadded."""
    report = await store.find_report(tx, report_id)
    if report is None:
        raise NotFound
    answer = SealedReport(sealed, report.thread, report.reply_key)
    await _store(tx, answer, None, answers=report_id)


async def read_answers(
    tx: Transaction, sealer: Sealer, code: str
) -> list[tuple[datetime, str | None]]:
    """The hour and text of each answer to the report with this code. Raises NotFound if there is no such report."""
    messages = await store.messages_of(tx, thread_of(code))
    if not messages:
        raise NotFound
    keys = {m.authority_key for m in messages if m.authority_key}
    return [
        (m.hour, sealer.open_answer(m.sealed, code, keys)) for m in messages if m.from_authority
    ]


async def _store(
    tx: Transaction,
    message: SealedReport,
    authority_key: bytes | None,
    *,
    answers: str | None = None,
) -> datetime:
    if not is_padded(message.sealed):
        raise NotPadded
    return await store.add_message(tx, message, authority_key, answers=answers)
