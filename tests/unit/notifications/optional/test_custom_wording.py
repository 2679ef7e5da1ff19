"""Custom notice templates must not contain braces outside placeholders."""

import json
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

from services.notifications.notices.errors import WordingRefused
from services.notifications.optional.own_words.api.schemas import SaveWords
from services.notifications.optional.own_words.checking import validate_and_render
from shared.contracts.amendments import ProposalExtended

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
