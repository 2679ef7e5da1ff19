"""Blocking a circular's text or attachment that was sent by mistake."""

from datetime import UTC, datetime

import pytest

from services.notifications.circulars.domain.blocking import (
    BlockingRecord,
    blocked_text_placeholder,
    check_not_blocked,
)
from services.notifications.circulars.errors import ContentBlocked

NOW = datetime(2026, 3, 10, tzinfo=UTC)
TEXT = BlockingRecord(sha256="a" * 64, reasons="A draft.", blocked_at=NOW)
FILE = BlockingRecord(sha256="b" * 64, reasons="Salaries.", blocked_at=NOW, document_id="doc_1")


@pytest.mark.parametrize("block", [TEXT, FILE], ids=["text", "file"])
def test_reading_blocked_content_raises_an_error_with_its_hash(block: BlockingRecord) -> None:
    with pytest.raises(ContentBlocked) as refusal:
        check_not_blocked([TEXT, FILE], block.document_id)
    assert refusal.value.facts == {"sha256": block.sha256}


def test_a_block_leaves_the_rest_of_the_circular_readable() -> None:
    check_not_blocked([FILE])
    check_not_blocked([FILE], "doc_2")
    check_not_blocked([TEXT], "doc_1")


def test_blocked_text_is_replaced_by_the_reason_in_both_languages() -> None:
    text = blocked_text_placeholder("A draft.")
    assert text.zh.endswith("理由：A draft.")
    assert (text.en or "").endswith("Reason: A draft.")
