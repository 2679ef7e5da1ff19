"""The empty member list that the import page offers."""

from io import BytesIO

import pytest
from openpyxl import load_workbook

from services.membership.imports.domain.columns import REPRESENTATIVE_EMAIL
from services.membership.imports.domain.extras import with_extras
from services.portal.views.joining.files import MEMBER_LIST_COLUMNS, empty_member_list
from services.portal.web.i18n import using_language
from shared.lists.table import find_table


@pytest.mark.parametrize("language", ["zh", "en"])
def test_an_import_knows_every_column_and_can_let_people_sign_in(language: str) -> None:
    with using_language(language):
        content = empty_member_list(with_sign_in_addresses=True)
    (names,) = load_workbook(BytesIO(content)).active.values
    table = with_extras(find_table([(1, names)]))
    assert tuple(table.meanings) == (*MEMBER_LIST_COLUMNS, REPRESENTATIVE_EMAIL)
