"""Matters in which a document can be used (Art. 21)."""

import pytest

from services.cases.docket.domain.document import UsableDocument, check_filing, media_type_of
from services.cases.docket.errors import DocumentNotYours, DocumentOfDispute

NEW, IN_DISPUTE, IN_CASE = (
    UsableDocument("n", None),
    UsableDocument("d", True),
    UsableDocument("c", False),
)
FOUND = {"new": NEW, "dispute": IN_DISPUTE, "case": IN_CASE}


def test_document_cannot_be_used_both_in_disputes_and_in_other_matters() -> None:
    assert check_filing(["new", "case"], FOUND, in_dispute=False) == ["n", "c"]
    assert check_filing(["new", "dispute"], FOUND, in_dispute=True) == ["n", "d"]
    for wanted, in_dispute in ((["dispute"], False), (["case"], True)):
        with pytest.raises(DocumentOfDispute):
            check_filing(wanted, FOUND, in_dispute=in_dispute)


def test_copy_of_a_document_from_a_dispute_is_refused_in_a_report() -> None:
    with pytest.raises(DocumentOfDispute):
        check_filing(["new"], FOUND, in_dispute=False, from_disputes={"n"})
    assert check_filing(["new"], FOUND, in_dispute=True, from_disputes={"n"}) == ["n"]


def test_error_points_to_the_documents_that_cannot_be_filed() -> None:
    with pytest.raises(DocumentNotYours) as refused:
        check_filing(["new", "other"], FOUND, in_dispute=False)
    assert [error["pointer"] for error in refused.value.errors] == ["/documents/1"]


@pytest.mark.parametrize(
    ("start", "media_type"),
    [
        (b"%PDF-1.7", "application/pdf"),
        (b"PK\x03\x04....", "application/zip"),
        (b"<html>", "application/octet-stream"),
    ],
)
def test_media_type_is_detected_from_the_first_bytes(start: bytes, media_type: str) -> None:
    assert media_type_of(start) == media_type
