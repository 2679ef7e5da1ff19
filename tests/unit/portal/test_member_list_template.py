"""The empty member list that the pages offer."""

from io import BytesIO
from zoneinfo import ZoneInfo

import pytest
from openpyxl import load_workbook

from services.membership.imports.domain.columns import REPRESENTATIVE_EMAIL, find_table
from services.membership.imports.domain.extras import with_extras
from services.portal.lists import COLUMNS, empty_list
from services.portal.words import Words


@pytest.mark.parametrize("language", ["zh", "en"])
def test_an_import_knows_every_column_and_can_let_people_sign_in(language: str) -> None:
    content = empty_list(Words(language, ZoneInfo("Asia/Shanghai")), with_addresses=True)
    (names,) = load_workbook(BytesIO(content)).active.values
    table = with_extras(find_table([(1, names)]))
    assert tuple(table.meanings) == (*COLUMNS, REPRESENTATIVE_EMAIL)
