"""Sample texts for the result of a case, and readers of the published result."""

from typing import Any

from tests.support.cases.office import CaseOffice

HARSH_RESULT = {"text": {"zh": "情节特别严重。"}}
MILD_RESULT = {"text": {"zh": "已整改。", "en": "Mended."}}


async def result_of(office: CaseOffice) -> Any:
    (result,) = await office.officer(6).list_all("/v1/case-results")
    return result


async def published_text_and_edition(office: CaseOffice) -> tuple[str, int]:
    result = await result_of(office)
    return result["text_zh"], result["edition"]
