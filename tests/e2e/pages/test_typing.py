"""What a person types into each kind of field, key by key in a Chinese browser, is either saved or refused."""

from collections.abc import Callable
from dataclasses import dataclass

import pytest
import pytest_asyncio
from fastapi import FastAPI
from fastapi.responses import HTMLResponse
from markupsafe import escape
from playwright.async_api import expect
from starlette.applications import Starlette
from starlette.routing import Mount
from starlette.staticfiles import StaticFiles

from services.portal.app import InLanguage
from services.portal.client.lookups import Upload
from services.portal.web import fields, file_fields
from services.portal.web.forms import FORM, ActionTexts, FieldGroup, Form
from services.portal.web.member_field import MemberField
from services.portal.web.page import Back, PublicPage, attach_site
from services.portal.web.site import Site
from services.portal.web.templating import PORTAL
from tests.support.pages.browser import chromium
from tests.support.postgres import ZONE
from tests.support.sockets import listening

pytestmark = pytest.mark.asyncio(loop_scope="module")

CHOICES = {"a": "甲", "b": "乙"}
BAD_DATE = "完整、有效的日期"
BAD_TIME = "完整的日期和时间"
BAD_NUMBER = "整数"


def text_field(input_type):
    return lambda: fields.TextField("答案", input_type=input_type, required=False)


FIELDS: dict[str, Callable] = {
    **{type_: text_field(type_) for type_ in ("text", "email", "tel", "url")},
    "textarea": lambda: fields.TextAreaField("答案", required=False),
    "number": lambda: fields.IntegerField("答案", required=False),
    "date": lambda: fields.DateField("答案", required=False),
    "time": lambda: fields.DateTimeField("答案", required=False),
    "checkbox": lambda: fields.CheckboxField("答案"),
    "checkboxes": lambda: fields.CheckboxesField("答案", choices=CHOICES, required=False),
    "radios": lambda: fields.RadioField("答案", choices=CHOICES, required=False),
    "select": lambda: fields.SelectField("答案", choices=CHOICES, required=False),
    "member": lambda: MemberField("答案", required=False),
    "file": lambda: file_fields.FileField("答案", multiple=True, required=False),
    "uploads": lambda: file_fields.UploadsField("答案"),
}
"""An optional field of each kind. Lost input does most harm there, because the form is accepted without it."""


@dataclass(frozen=True)
class Row:
    """What is done in a field, and what is ``saved`` or which ``error`` is shown.

    A step is typed, unless it is a ``<Key>``, a turn of the ``<Wheel>``, ``<IME text>`` from an input method, or
    ``<Choose name>`` or ``<Remove name>`` for a file.
    """

    field: str
    steps: tuple[str, ...]
    saved: str | None = None
    error: str | None = None


ROWS = [
    Row("text", ("云川 3-4", "<Wheel>"), saved="云川 3-4"),
    Row("email", ("li@unit.example", "<Wheel>"), saved="li@unit.example"),
    Row("tel", ("010-1234 转5", "<Wheel>"), saved="010-1234 转5"),
    Row("url", ("https://unit.example/甲", "<Wheel>"), saved="https://unit.example/甲"),
    Row("textarea", ("第一行", "<Enter>", "第二行", "<Wheel>"), saved="第一行\n第二行"),
    Row("number", ("35", "<Wheel>", "<ArrowDown>"), saved="35"),
    Row("number", ("３５",), saved="35"),
    *(Row("number", (typed,), error=BAD_NUMBER) for typed in ("3-4", "3万", "356。8", "1+1")),
    Row("date", ("2027/07/01", "<Wheel>"), saved="2027-07-01"),
    Row("date", ("2015-01-01",), saved="2015-01-01"),
    Row("date", ("20271231",), saved="2027-12-31"),
    Row("date", ("2027/7/1",), saved="2027-07-01"),
    Row("date", ("2027/1/12",), error=BAD_DATE),
    Row("date", ("2027/1/12", "<ArrowLeft>", "01", "12"), saved="2027-01-12"),
    Row("date", ("2027年1月12日",), error=BAD_DATE),
    Row("date", ("2027", "<IME 年>", "1", "<IME 月>", "12"), error=BAD_DATE),
    Row("date", ("2027年7月1日",), saved="2027-07-01"),
    Row("date", ("2027年11月2日",), saved="2027-11-02"),
    Row("date", (), saved="None"),
    Row("date", ("2027/06/31",), error=BAD_DATE),
    Row("date", ("2027/06",), error=BAD_DATE),
    Row("date", ("27", "<Tab>", "0701"), error=BAD_DATE),
    Row("time", ("2027/07/01 09:30", "<Wheel>"), saved="2027-07-01 09:30:00"),
    Row("time", ("2027/7/1 09:30",), error=BAD_TIME),
    Row("time", ("2027/07/01",), error=BAD_TIME),
    Row("checkbox", ("<Space>", "<Wheel>"), saved="True"),
    Row("checkboxes", ("<Space>", "<Tab>", "<Space>", "<Wheel>"), saved="['a', 'b']"),
    Row("radios", ("<ArrowDown>", "<Wheel>"), saved="b"),
    Row("select", ("<ArrowDown>", "<Wheel>"), saved="a"),
    Row("member", ("没有这家单位", "<Wheel>"), error="没有这家单位"),
    Row("file", ("<Choose 甲>", "<Choose 乙>", "<Choose 甲>"), saved="['甲', '乙']"),
    Row("file", ("<Choose 甲>", "<Choose 乙>", "<Remove 甲>"), saved="['乙']"),
    Row("uploads", ("<Choose 甲>", "<Choose 乙>"), saved="['甲', '乙']"),
]


async def keep_in_memory(_api, file):
    return Upload(id=file.content.hex())


async def form_with_one_field(page: PublicPage, name: str):
    """Show a form as every view does, and answer with the value that the view would save."""
    form = await page.form(type("OneField", (Form,), {"answer": FIELDS[name]()}))
    form.answer.upload = keep_in_memory

    if await form.is_valid():
        is_file = isinstance(form.answer, file_fields.FileField)
        value = [file.name for file in form.answer.files] if is_file else form.answer.data
        return HTMLResponse(f"<meta charset=utf-8><pre id=saved>{escape(value)}</pre>")
    return await page.render_form(form, ActionTexts("发送", "", ""), Back("", "首页"))


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def address(suite):
    pages = FastAPI()
    pages.add_api_route("/{name}", form_with_one_field, methods=FORM)
    static = Mount("/pages", StaticFiles(directory=PORTAL / "static"))

    async with listening(
        Starlette(routes=[static, Mount("/zh", InLanguage(pages, "zh"))])
    ) as server:
        url = f"http://127.0.0.1:{server.port}"
        attach_site(pages, Site(suite.http, url, ZONE, None))
        yield f"{url}/zh"


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def tab(address):
    """A window so low that the wheel can scroll. It fails unless the browser's date fields begin with the year."""
    async with chromium(in_chinese=True) as browser:
        tab = await browser.new_page(viewport={"width": 1280, "height": 300})
        tab.on("dialog", lambda dialog: dialog.accept())

        await tab.goto(f"{address}/date")
        await tab.locator("[name=answer]").press_sequentially("20271112")
        assert await tab.input_value("[name=answer]") == "2027-11-12", "install chromium-l10n"
        yield tab


async def take_step(tab, step, folder):
    field = tab.locator("[name=answer]").first
    key, _, name = step.strip("<>").partition(" ")

    if not step.startswith("<"):
        await tab.keyboard.type(step)
    elif key == "Wheel":
        await turn_wheel(tab, field)
    elif key == "IME":
        await field.dispatch_event("keydown", {"key": "Process"})
        await tab.keyboard.insert_text(name)
    elif key == "Choose":
        if not (folder / name).exists():
            (folder / name).write_text(name)
        await field.set_input_files(folder / name)
    elif key == "Remove":
        await tab.get_by_role("button", name=name).click()
    else:
        await tab.keyboard.press(key)


async def turn_wheel(tab, field):
    """Turn the wheel with the pointer on the field. The page must scroll."""
    await field.hover(position={"x": 8, "y": 8})
    before = await tab.evaluate("scrollY")

    await tab.mouse.wheel(0, -100 if before else 100)

    await tab.wait_for_function("before => scrollY !== before", arg=before, timeout=10_000)


@pytest.mark.parametrize("row", ROWS, ids=lambda row: f"{row.field} {' '.join(row.steps)}")
async def test_what_was_typed_is_saved_or_refused(tab, address, row, tmp_path):
    await tab.goto(f"{address}/{row.field}")
    await tab.locator("[name=answer]").first.focus()
    for step in row.steps:
        await take_step(tab, step, tmp_path)

    await tab.locator("main button.primary").click()

    if row.error:
        await expect(tab.locator(".field.invalid strong")).to_contain_text(row.error)
    else:
        assert await tab.inner_text("#saved") == row.saved


async def test_a_date_is_sent_once_it_has_been_completed(tab, address):
    await tab.goto(f"{address}/date")
    await tab.locator("[name=answer]").press_sequentially("2027/06")
    await tab.keyboard.press("Enter")
    await expect(tab.locator(".field.invalid")).to_be_visible()

    await tab.keyboard.type("30")

    await expect(tab.locator(".field.invalid")).to_be_hidden()
    await tab.keyboard.press("Enter")
    assert await tab.inner_text("#saved") == "2027-06-30"


def descendants(base):
    return [found for child in base.__subclasses__() for found in (child, *descendants(child))]


def kind_of(field):
    """What decides how a browser treats a field."""
    return field.kind, getattr(field, "input_type", None), tuple(field.type_attributes)


async def test_each_kind_of_field_has_a_row():
    portal_classes = [
        class_
        for class_ in (*descendants(fields.Field), *descendants(FieldGroup))
        if class_.__module__.startswith("services.portal")
    ]
    declared = [
        value
        for class_ in portal_classes
        for value in vars(class_).values()
        if issubclass(getattr(value, "field_class", object), fields.Field)
    ]
    tried = [FIELDS[row.field]().bind(FieldGroup(), "answer") for row in ROWS]

    kinds = {kind_of(field.bind(FieldGroup(), "answer")) for field in declared}
    base_kinds = {getattr(class_, "kind", "hidden") for class_ in descendants(fields.Field)}

    assert {kind for kind in kinds if kind[0] != "hidden"} <= set(map(kind_of, tried))
    assert base_kinds - {"hidden"} <= {field.kind for field in tried}
