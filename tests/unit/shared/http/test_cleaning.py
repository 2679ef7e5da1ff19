"""Invisible characters are removed from free-text input, and from previously stored text on export."""

import io
import zipfile
from collections.abc import Iterator
from dataclasses import replace
from datetime import UTC, datetime
from decimal import Decimal
from typing import Annotated, Any, Literal, get_args, get_origin
from xml.etree import ElementTree

import openpyxl
import pytest
from fastapi.dependencies.utils import get_flat_params
from pydantic import BaseModel, TypeAdapter, ValidationError

from deploy.service_definitions import services
from services.amendments.convention.domain.version import Version
from services.amendments.optional.formats.akoma_ntoso import as_akoma_ntoso
from services.notifications.circulars.domain.reply import build_reply
from services.notifications.notices.domain.reply_slip import parse_questions
from shared.http.responses.spreadsheet import MAX_CELL_LENGTH, SHORTENED, as_csv, as_xlsx
from shared.kernel.text import IGNORABLE, clean_text
from shared.lists.cells import unescape_cell
from tests.support.amendments.convention import example_convention_text

COPIED = "\u202aa\uffffb\ufffe\u200b\u202c"
NOT_CLEANED = {
    "?cursor": "made by the service",
    "RegisterEndpoint.target_url": "a URL, which the domain checks",
    "ChangeEndpoint.target_url": "a URL, which the domain checks",
    "RefuseApplication.ground": "a key, which the domain checks",
    "SendTestEvent.type": "a key, which the domain checks",
    "FileOversightReport.text": "sealed content",
}


def text_fields(kind: Any, name: str, metadata: tuple[Any, ...] = ()) -> Iterator[tuple[str, Any]]:
    """Yield the field name and type of every string nested in ``kind``."""
    origin, parts = get_origin(kind), get_args(kind)
    if kind is str:
        yield name, Annotated[str, *metadata] if metadata else str
    elif origin is Annotated:
        yield from text_fields(parts[0], name, (*parts[1:], *metadata))
    elif isinstance(kind, type) and issubclass(kind, BaseModel):
        for inner, field in kind.model_fields.items():
            yield from text_fields(field.annotation, f"{kind.__name__}.{inner}", (*field.metadata,))
    elif origin in (list, dict):
        yield from text_fields(parts[-1], name)
    elif origin is not Literal:
        for part in parts:
            yield from text_fields(part, name, metadata)


def inputs() -> Iterator[tuple[str, Any]]:
    for route in (r for one in services() for router in one.api().routers for r in router.routes):
        yield from text_fields(route.body_type, route.name)
        for field in get_flat_params(route.dependant):
            if field.field_info.in_.value == "query":
                info = field.field_info
                yield from text_fields(info.annotation, f"?{field.alias}", (*info.metadata,))


def read_as(kind: Any, text: str) -> str | None:
    try:
        return TypeAdapter(kind).validate_python(text)
    except ValidationError:
        return None


@pytest.mark.slow
def test_every_field_that_accepts_free_text_cleans_it() -> None:
    free = {name: kind for name, kind in inputs() if read_as(kind, "ab") == "ab"}
    found = {name: read_as(kind, COPIED) for name, kind in free.items()}
    assert len(found) > 100
    assert {name for name, text in found.items() if text not in ("ab", None)} == NOT_CLEANED.keys()
    # Only account names, which must match exactly, reject such text instead of cleaning it.
    assert [name for name, text in found.items() if not text and read_as(free[name], "你好")] == [
        name for name in found if name.endswith((".sub", "account"))
    ]


def test_cleaning_removes_only_invisible_characters() -> None:
    assert clean_text(f"网{IGNORABLE}络\xa0❤\ufe0f\u3000\n\u202e") == "网络 ❤\u3000\n\u202e"
    assert clean_text("1\xa0000\uffff", keep_spaces=True) == "1\xa0000"
    assert unescape_cell(COPIED) == "ab"


@pytest.mark.parametrize(("slip", "key"), [("\uffff", "\uffff"), ("\uffff", ""), ("", "\uffff")])
def test_reply_slip_stored_with_invisible_characters_can_be_answered(slip: str, key: str) -> None:
    questions = parse_questions(f"是否{slip}参加：参{slip}加/不参加") or ()
    given = [{f"是否{key}参加": "参加"}]
    reply = build_reply(questions, given, [], datetime(2026, 3, 9, tzinfo=UTC), by_office=False)
    assert reply.answers == [{questions[0].text: questions[0].options[0]}]


def cells_of(*values: object) -> list[Any]:
    file = as_xlsx(["a"], [values], wide=len(values))
    with zipfile.ZipFile(io.BytesIO(file)) as parts:
        for name in parts.namelist():
            ElementTree.fromstring(parts.read(name))
    return list(openpyxl.load_workbook(io.BytesIO(file)).active[2])


def test_exports_leave_out_stored_invisible_characters() -> None:
    assert [cell.value for cell in cells_of(COPIED, "a\x1bb")] == ["ab", "a_x001B_b"]
    assert as_csv(["\u200b=a"], [["\uffff=1", COPIED]]) == "'=a\r\n'=1,ab\r\n"
    text = replace(example_convention_text(), titles={"zh": f"公{COPIED}约", "en": None})
    version = Version(
        number=1, text=text, rulebook_version=1, valid_on=None, in_force_on=None, changed=()
    )
    document = ElementTree.fromstring(as_akoma_ntoso(version, "zh", country="cn", earlier=[]))
    assert "公ab约" in "".join(document.itertext())


def test_text_never_becomes_a_formula_a_link_or_a_number() -> None:
    texts = ("=1+1", "{=A1}", "https://a.example", "mailto:a@b.cn", "007", "1e5", "#N/A", "_x0041_")
    texts += ("<r><t>a</t></r>",)
    cells = cells_of(*texts, 5, Decimal("2.5"))
    assert [cell.value for cell in cells] == [*texts, 5, 2.5]
    assert [(c.data_type, c.number_format, c.hyperlink) for c in cells] == [
        *[("s", "@", None)] * len(texts),
        *[("n", "General", None)] * 2,
    ]


def test_cell_is_truncated_by_its_utf16_length() -> None:
    (cell,) = cells_of("𠮷" * 20_000)
    assert cell.value.endswith(SHORTENED)
    assert len(cell.value.encode("utf-16-le")) <= 2 * MAX_CELL_LENGTH
