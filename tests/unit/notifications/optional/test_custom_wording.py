"""Custom notice templates must not contain braces outside placeholders, or name a sanctioned company."""

import json
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

from services.notifications.notices.errors import WordingRefused
from services.notifications.optional.own_words.api.schemas import SaveWords
from services.notifications.optional.own_words.checking import validate_and_render
from shared.contracts.amendments import ProposalExtended
from shared.contracts.cases import ResultPublished

SENT = json.loads((Path(__file__).parents[3] / "data/ordinary/full-width-braces.json").read_bytes())


def title_of(zh: str) -> str:
    words = SaveWords.model_validate({**SENT, "title": {**SENT["title"], "zh": zh}}).words()
    return validate_and_render(ProposalExtended.type, words, ZoneInfo("Asia/Shanghai")).title.zh


@pytest.mark.parametrize(
    "zh",
    [
        SENT["title"]["zh"],
        *("{title_zh}", "{ { title_zh } }", "｛{ title_zh }}", "{{ title_zh }}}", "title_zh }}"),
        *(
            "﹛﹛title_zh﹜﹜",
            "❴title_zh❵",
            "｛% if reason %｝",
            "{% if not reason %}｝{% endif %}。",
        ),
    ],
)
def test_brace_outside_a_placeholder_is_rejected(zh: str) -> None:
    with pytest.raises(WordingRefused) as refused:
        title_of(zh)
    assert refused.value.errors == [{"pointer": "/title/zh", "code": "brace"}]


def test_other_brackets_are_rendered_as_plain_text() -> None:
    assert title_of("【延期】〔1〕（{{ title_zh }}）").startswith("【延期】〔1〕（")


@pytest.mark.parametrize("zh", ["{{ member_id }}", "{{ provisions | count }}"])
def test_notice_of_a_result_cannot_use_the_company_or_its_breach(zh: str) -> None:
    texts = {"title": {"zh": "通报", "en": "Notice"}, "body": {"zh": zh, "en": "Sign in."}}
    words = SaveWords.model_validate(texts).words()
    with pytest.raises(WordingRefused) as refused:
        validate_and_render(ResultPublished.type, words, ZoneInfo("Asia/Shanghai"))
    assert refused.value.errors == [{"pointer": "/body/zh", "code": "field"}]
