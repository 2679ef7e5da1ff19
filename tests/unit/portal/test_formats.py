"""How pages show a text that has two languages."""

from zoneinfo import ZoneInfo

import pytest

from services.portal.client.models import Text
from services.portal.web.formats import Formats

FORMATS = Formats("en", ZoneInfo("Asia/Shanghai"))


@pytest.mark.parametrize("text", ["<b>", Text(en="<b>"), Text(zh="<b>")])
def test_a_text_is_escaped_in_either_language(text):
    html = FORMATS.localized(text)

    assert "&lt;b&gt;" in html
    assert "<b>" not in html
