"""The form that drafts an annex for one sector."""

import re
from collections.abc import Mapping
from itertools import zip_longest

from services.portal.client.amendments.proposal_drafts import ChangeInput, DraftInput
from services.portal.client.models import Text
from services.portal.views.proposals.amendment import ANNEXES, Amendment
from services.portal.views.proposals.editor_form import name_binding_language, text_input
from services.portal.web.fields import RadioField, TextAreaField, TextField
from services.portal.web.forms import Form
from services.portal.web.i18n import _, _l, localized, using_language
from shared.kernel.text import shortened

OTHER_SECTOR = "*"

_NUMERAL = r"(?:\d{1,3}|[一二三四五六七八九十百零〇]{1,5})"
_NUMBERED = re.compile(
    rf"第\s*{_NUMERAL}\s*[条章节款项](?!规定|所|的|第)"  # 第一条, unless it is a citation
    rf"|[(（\[【]?(?:{_NUMERAL}|[A-Za-z]|[ivx]{{1,4}})[)）\]】、]"  # （一）, (a), 一、
    rf"|{_NUMERAL}[.．](?!\d)|(?:[A-Za-z]|[IVXivx]{{1,4}})\.\s"  # 1. and a., but not 1.5倍
    r"|\d{1,3}(?:\.\d{1,3})*\.?\s+[^a-z]|[①-⒛㈠-㈩]"  # 2.1 Scope, ①
    r"|(?:Article|Section|Clause|Rule)\s+\d+\b(?!\s+[a-z])"
)


class AnnexForm(Form):
    pointers = {"changes/0": "title", "changes/1": "sector", "changes": "clauses"}

    sector = RadioField(
        _l("Which sector does it apply to?"), _l("The first clause of the annex will say so.")
    )
    other_sector = TextField(_l("Name of the sector"), when=("sector", OTHER_SECTOR))
    other_sector_en = TextField(
        _l("Name of the sector in English"), required=False, when=("sector", OTHER_SECTOR)
    )
    title = TextField(_l("Name of the annex"), _l("For example: Code of conduct for online games."))
    clauses = TextAreaField(
        _l("Clauses"),
        _l("One clause on each line, without numbers. They are numbered for you."),
        rows=10,
    )
    reasons = TextAreaField(_l("Reasons for the proposal"), _l("Why should members vote for it?"))
    title_en = TextField(_l("Name of the annex in English"), required=False)
    clauses_en = TextAreaField(
        _l("Clauses in English"),
        _l("One line for each clause above, in the same order."),
        required=False,
    )
    reasons_en = TextAreaField(_l("Reasons in English"), required=False, rows=4)

    def set_up(self, sectors: Mapping[str, Text], binding: str) -> None:
        choices = {key: localized(name) for key, name in sectors.items()}
        self.sector.choices = {**choices, OTHER_SECTOR: _("Another sector")}
        if not sectors:
            # With no sectors to choose from, always show the free-text fields.
            self.omit(self.sector)
            for field in (self.other_sector, self.other_sector_en):
                field.when = None
                field.controller = None
            self.other_sector.label.text = _("Which sector does it apply to?")

        if binding == "en":
            self.omit(self.other_sector_en, self.title_en, self.clauses_en, self.reasons_en)
        name_binding_language(binding, self.other_sector, self.title, self.clauses, self.reasons)

    async def is_valid(self) -> bool:
        if not await super().is_valid():
            return False

        for field in (self.clauses, self.clauses_en):
            if numbered := next(filter(_NUMBERED.match, field.lines), None):
                field.add_error(
                    _(
                        "Remove the number at the start of each line, as in “%(line)s”. Write a clause and its "
                        "sub-items on one line.",
                        line=shortened(numbered, 20),
                    )
                )
        if self.clauses_en.lines and len(self.clauses_en.lines) != len(self.clauses.lines):
            self.clauses_en.add_error(
                _(
                    "Enter one line for each clause: %(count)s in all.",
                    count=len(self.clauses.lines),
                )
            )
        return not (self.clauses.errors or self.clauses_en.errors)

    def to_input(self, amendment: Amendment, sectors: Mapping[str, Text]) -> DraftInput:
        """Build a draft that inserts the annex: its name, a first clause that names the sector, and the clauses."""
        binding = amendment.binding
        entered_sector = Text(zh=self.other_sector.value, en=self.other_sector_en.value or None)
        sector = sectors.get(self.sector.value, entered_sector)
        name_en = self.title_en.value

        with using_language(binding):
            title, scope = _title_and_scope(self.title.value, sector)
        with using_language("en"):
            title_en, scope_en = _title_and_scope(name_en, sector)

        clauses = [scope, *self.clauses.lines]
        translations = [scope_en, *self.clauses_en.lines] if self.clauses_en.lines else []
        annex_id = amendment.next_id(ANNEXES)
        texts = {annex_id: text_input(binding, self.title.value, name_en)}
        for number, (clause, translation) in enumerate(zip_longest(clauses, translations), 1):
            texts[f"{annex_id}_{number}"] = text_input(binding, clause, translation)

        return DraftInput(
            base_version=amendment.version,
            title=text_input(binding, title, title_en if name_en else None),
            reasons=text_input(binding, self.reasons.value, self.reasons_en.value),
            changes=[ChangeInput(kind="insert", id=id, texts=text) for id, text in texts.items()],
        )


def _title_and_scope(name: str, sector: Text) -> tuple[str, str]:
    """Return the proposal's title and the annex's first clause in the current language."""
    return (
        _("Add the annex “%(name)s”", name=name),
        _("This annex applies to members in the sector “%(name)s”.", name=localized(sector)),
    )
