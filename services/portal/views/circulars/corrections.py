"""A correction's date for replies, and the form that says which reworded questions keep their answers."""

import asyncio
from collections import Counter
from collections.abc import Sequence
from datetime import date
from difflib import SequenceMatcher
from heapq import nlargest

from services.portal.client.notifications.circulars import (
    AudienceInput,
    Circular,
    DraftInput,
    Rewording,
    SameMeaningInput,
    TextInput,
)
from services.portal.views.documents.circulars import read_reply_request
from services.portal.web.fields import RadioField
from services.portal.web.forms import Form
from services.portal.web.i18n import _
from services.portal.web.page import Page

ASK_AGAIN = "again"
MAX_CANDIDATES = 10
"""The most new texts that are offered for an old one. Otherwise 100 reworded options need 10,000 buttons."""


async def read_due_date(page: Page, circular: Circular) -> date | None:
    """Return the current date for replies, which may come from the default period or have moved for a holiday."""
    request = await read_reply_request(page, circular)
    return request.acknowledge_by.on if request and request.acknowledge_by else None


class RewordingsForm(Form):
    """The base of the form that has a field ``rn`` for the rewording ``n``. Its value is the position of a candidate."""

    merges = False
    rewordings: Sequence[Rewording]

    def same_meaning(self) -> SameMeaningInput:
        """Return the decisions. Those on options are left out if the decision on their question has changed."""
        decided = []
        for number, rewording in enumerate(self.rewordings):
            choice = self[f"r{number}"].data
            decided.append(
                (rewording, None if choice == ASK_AGAIN else rewording.candidates[int(choice)])
            )

        questions = {old.question: text for old, text in decided if old.option is None}
        changed = {
            old.question for old, text in decided if old.option is None and text != old.new_text
        }

        options: dict[str, dict[str, str | None]] = {}
        for old, text in decided:
            if old.option is not None and old.question not in changed:
                options.setdefault(old.question, {})[old.option] = text
        return SameMeaningInput(questions=questions, options=options)


async def rewordings_form(
    page: Page, draft: Circular, rewordings: Sequence[Rewording]
) -> RewordingsForm:
    """Create the form with the decisions so far. An open one has no default, because either choice can do harm."""
    fields = await asyncio.to_thread(_fields, rewordings)
    initial = {
        f"r{number}": str(old.candidates.index(old.new_text)) if old.new_text else ASK_AGAIN
        for number, old in enumerate(rewordings)
        if old.is_decided
    }
    form_class: type[RewordingsForm] = type(
        "Rewordings", (RewordingsForm,), {**fields, "rewordings": rewordings}
    )
    return await page.form(form_class, draft, "draft", **initial)


def _fields(rewordings: Sequence[Rewording]) -> dict[str, RadioField]:
    fields = {}
    seen = Counter[tuple[str, ...]]()
    for number, rewording in enumerate(rewordings):
        # Texts with the same candidates come from the same list.
        place = seen[tuple(rewording.candidates)]
        seen[tuple(rewording.candidates)] += 1
        fields[f"r{number}"] = _field(rewording, _shortlist(rewording, place))
    return fields


def _shortlist(rewording: Rewording, place: int) -> list[int]:
    """Return the positions of the candidates to offer: the chosen one, the one in the same place, and the most similar."""
    matcher = SequenceMatcher(b=rewording.option or rewording.question)

    def rank(position: int) -> tuple[bool, float]:
        text = rewording.candidates[position]
        matcher.set_seq1(text)
        return text == rewording.new_text or position == place, matcher.quick_ratio()

    return sorted(nlargest(MAX_CANDIDATES, range(len(rewording.candidates)), key=rank))


def _field(rewording: Rewording, positions: Sequence[int]) -> RadioField:
    label = _("The earlier question “%(question)s”", question=rewording.question)
    if rewording.option is not None:
        label = _(
            "The earlier option “%(option)s” of “%(question)s”",
            option=rewording.option,
            question=rewording.question,
        )

    choices = {
        str(position): _(
            "Same meaning as “%(text)s”: keep the answers", text=rewording.candidates[position]
        )
        for position in positions
    }
    return RadioField(
        label, choices={**choices, ASK_AGAIN: _("Different meaning, or removed: ask again")}
    )


def draft_with(draft: Circular, same_meaning: SameMeaningInput) -> DraftInput:
    """Return the request that saves a draft as it is, with these decisions."""
    return DraftInput(
        category=draft.category,
        subcategory=draft.subcategory,
        title=TextInput(zh=draft.title.zh or "", en=draft.title.en),
        body=TextInput(zh=draft.body.zh or "", en=draft.body.en),
        audience=AudienceInput(**draft.audience.model_dump(exclude_none=True)),
        acknowledgement_required=draft.acknowledgement_required,
        acknowledge_by=draft.acknowledge_by,
        reply_slip=draft.reply_slip,
        mistake=draft.mistake,
        same_meaning=same_meaning,
    )
