"""What a form will do, for the confirmation of an act that cannot be taken back.

The view passes an ``EffectPreview`` to ``form.html`` as ``effect``. Before the form is sent, the browser gets the
sentences from the form's address with ``/effect`` added. So they use that day's date, however long the form was open.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from typing import Annotated, cast

from fastapi import Depends
from fastapi.responses import JSONResponse, Response

from services.portal.client.lookups import Rulebook, RulebookRule, Term
from services.portal.web.formats import Formats
from services.portal.web.i18n import _
from services.portal.web.page import Page, page_of
from shared.kernel import time_limits

EffectPage = Annotated[Page, Depends(page_of)]
"""A request for an effect. It is not redirected to renew the token, because a script cannot follow to the provider."""


@dataclass(frozen=True)
class EffectPreview:
    """What a form's confirmation needs.

    ``fields`` names the choices and dates on which the effect depends. They are sent in a URL, so never name a text.
    ``fallback`` is shown if the effect cannot be read, and must be true for any input.
    """

    fallback: str
    fields: Sequence[str] = ()


def effect_response(sentences: Sequence[str]) -> Response:
    return JSONResponse({"sentences": sentences})


async def read_today(page: Page) -> date:
    return (await page.api.lookups.register()).as_of


def rule_in(rulebook: Rulebook, key: str) -> RulebookRule:
    return next(rule for rule in rulebook.entries if rule.key == key)


def last_day_of(rule: RulebookRule, start: date) -> date:
    """Return the last day of a time limit that runs from ``start``, before any holiday moves it."""
    value = cast("Term", rule.value)
    term = time_limits.Term(days=value.days, months=value.months)
    return max(term.last_day(start), start + timedelta(days=rule.shortest_days or 0))


def past_date_warning(day: date, formats: Formats) -> str:
    return _("%(date)s is in the past. Go back and change the date.", date=formats.day(day))
