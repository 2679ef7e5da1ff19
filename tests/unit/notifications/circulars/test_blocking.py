"""Blocking a circular's text or attachment that was sent by mistake."""

from datetime import UTC, datetime

import pytest

from services.notifications.circulars.domain.blocking import (
    Block,
    check_not_blocked,
    instead_of_text,
)
from services.notifications.circulars.errors import ContentBlocked

NOW = datetime(2026, 3, 10, tzinfo=UTC)
TEXT = Block(sha256="a" * 64, reasons="A draft.", blocked_at=NOW)
FILE = Block(sha256="b" * 64, reasons="Salaries.", blocked_at=NOW, document_id="doc_1")


@pytest.mark.parametrize("block", [TEXT, FILE], ids=["text", "file"])
def test_what_is_blocked_is_refused_with_its_own_hash(block: Block) -> None:
    with pytest.raises(ContentBlocked) as refusal:
        check_not_blocked([TEXT, FILE], block.document_id)
    assert refusal.value.facts == {"sha256": block.sha256}


def test_a_block_leaves_the_rest_of_the_circular_readable() -> None:
    check_not_blocked([FILE])
    check_not_blocked([FILE], "doc_2")
    check_not_blocked([TEXT], "doc_1")


def test_the_reason_stands_in_the_place_of_a_text_in_both_languages() -> None:
    text = instead_of_text("A draft.")
    assert text.zh.endswith("理由：A draft.")
    assert (text.en or "").endswith("Reason: A draft.")
