"""Use cases for oversight reports: complaints about the association that only its supervising authority can read
(Art. 24).
"""

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from services.cases.encryption import SealedReport, Sealer, is_padded, new_code, thread_of
from services.cases.oversight import store
from services.cases.oversight.errors import AnswerForAnotherReport, NotPadded
from shared.db.transaction import Transaction
from shared.kernel.errors import NotFound


async def file_oversight_report(
    tx: Transaction,
    sealer: Sealer,
    report: SealedReport | Mapping[str, Any],
    known_code: str,
    fresh_code: str = "",
) -> tuple[str | None, dict[str, str], bool]:
    """Store an oversight report, first encrypting it unless its author already has.

    Return the code for reading the answers (None if the author already has one), the receipt, and whether a message had
    already been filed with ``fresh_code``. ``known_code`` is the code of an earlier report that this one follows up on,
    or empty. Raises ``NotFound`` if no report has that code, and ``NotPadded`` if the author did not pad the text.
    """
    if isinstance(report, SealedReport):
        hour = await _store_padded(tx, report, sealer.authority_key)
        return None, sealer.receipt(report.sealed, hour), False

    if known_code and not await store.messages_of(tx, thread_of(known_code)):
        raise NotFound

    # The client may choose the new report's code. It also serves as the idempotency key, even for a follow-up.
    fresh_code = fresh_code or new_code()
    encrypted = sealer.seal(report, known_code or fresh_code)
    stored = await store.add_once(tx, thread_of(fresh_code), encrypted, sealer.authority_key)

    receipt = sealer.receipt(stored.sealed, stored.hour)
    issued_code = None if known_code else fresh_code
    is_repeated = stored.sealed != encrypted.sealed
    return issued_code, receipt, is_repeated


async def answer_oversight_report(
    tx: Transaction, report_id: str, sealed: bytes, written_for: str | None
) -> None:
    """Store the supervising authority's encrypted answer to an oversight report.

    ``written_for`` is the report id that came with the ciphertext, if any. Raises ``NotFound``, ``NotPadded`` or
    ``AnswerForAnotherReport``.
    """
    report = await store.find_report(tx, report_id)
    if report is None:
        raise NotFound
    if written_for not in (None, report_id):
        raise AnswerForAnotherReport(pointers=["/report_id"])

    answer = SealedReport(sealed, report.thread, report.reply_key)
    await _store_padded(tx, answer, authority_key=None, answers=report_id)
    # A ciphertext is stored only once, so nothing was added if another report has it.
    if not await store.is_stored_as_answer(tx, answer, report_id):
        raise AnswerForAnotherReport(pointers=["/sealed"])


async def read_answers(
    tx: Transaction, sealer: Sealer, code: str
) -> list[tuple[datetime, str | None]]:
    """Return the hour and the decrypted text of each answer to the oversight report with this code.

    The text is None if the answer cannot be decrypted. Raises ``NotFound`` if there is no such report.
    """
    messages = await store.messages_of(tx, thread_of(code))
    if not messages:
        raise NotFound

    authority_keys = {message.authority_key for message in messages if message.authority_key}
    return [
        (message.hour, sealer.open_answer(message.sealed, code, authority_keys))
        for message in messages
        if message.from_authority
    ]


async def _store_padded(
    tx: Transaction,
    message: SealedReport,
    authority_key: bytes | None,
    *,
    answers: str | None = None,
) -> datetime:
    """Store a message that its author encrypted, and return its hour of arrival. Raises ``NotPadded``."""
    if not is_padded(message.sealed):
        raise NotPadded
    return await store.add_message(tx, message, authority_key, answers=answers)
