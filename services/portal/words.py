"""Dates, names and texts in the language of a page."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Set
from datetime import date, datetime, timedelta
from functools import cache, lru_cache
from hashlib import sha256
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo

from markupsafe import Markup, escape

from shared.kernel.rule_names import RULE_NAMES

LANGUAGES = {"zh": "zh-CN", "en": "en"}
MONTHS = "January February March April May June July August September October November December"


def table(name: str) -> Iterator[tuple[str, ...]]:
    """The rows of a text file, whose cells are separated by ``|``."""
    for line in Path(__file__).with_name(name).read_text(encoding="utf-8").splitlines():
        if line and not line.startswith("#"):
            yield tuple(cell.strip() for cell in line.split("|"))


@cache
def names() -> Mapping[str, tuple[str, str]]:
    """The words for the names in the API: fields, values and actions, in Chinese and English."""
    words = {key.replace("-", "_"): (zh, en) for key, zh, en in table("words.txt")}
    return {**RULE_NAMES, **words}


@cache
def private_names() -> Mapping[str, tuple[str, str]]:
    """The words and names of calls that differ for a private person, who complains where a member reports."""
    own = (key for key in names() if key.startswith("private."))
    return {key.removeprefix("private."): names()[key] for key in own}


@cache
def acts() -> Mapping[str, tuple[str, ...]]:
    """For each call that people make: its name and one sentence about it, each in Chinese and English."""
    return {call: tuple(words) for call, *words in table("acts.txt")}


_escaped = lru_cache(2_000)(escape)


@lru_cache(2_000)
def _shown_day(day: date, language: str) -> Markup:
    month = MONTHS.split()[day.month - 1]
    zh, en = f"{day.year}年{day.month}月{day.day}日", f"{day.day} {month} {day.year}"
    return Markup('<time datetime="{}">{}</time>').format(day, zh if language == "zh" else en)


class Words:
    """The texts of a page in ``language``. ``zone``: the time zone of the organ. ``own``: names from the association's data.

    ``is_private``: the reader has no role and acts for no unit. Such a person has the words that begin with ``private.``.
    ``officers``: their names, as ``KnownOfficers`` has them. ``people``: the names of those in a demonstration, by account.
    """

    def __init__(
        self,
        language: str,
        zone: ZoneInfo,
        own: Mapping[str, tuple[str, str]] | None = None,
        *,
        is_private: bool = False,
    ) -> None:
        self.private = private_names() if is_private else {}
        self.language = language
        self.officers: Mapping[str, str] = {}
        self.former_officers: Set[str] = frozenset()
        self.people: Mapping[str, str] = {}
        self._zone = zone
        self._own = {} if own is None else own  # a page adds its choices later

    def text(self, zh: str, en: str, *values: object) -> Markup:
        """The text in the language of the page. ``values`` replace its ``%s``."""
        text = _escaped(zh if self.language == "zh" else en)
        return text % values if values else text

    def name(self, key: object, field: str = "") -> Markup:
        """The word for a field, an action or a value of the API. ``field``: the field that has this value."""
        known = self.known(f"{field}.{key}") or self.known(key)
        return self.text(*known) if known else escape(str(key).replace("_", " ").replace("-", " "))

    def plain(self, key: str, field: str = "") -> str:
        """The same as plain text."""
        zh, en = self.known(f"{field}.{key}") or self.known(key) or (key, key)
        return en if self.language == "en" else zh

    def person(self, sub: str) -> str:
        """The name of the officer with this account. Others keep the account."""
        return self.officers.get(sha256(sub.encode()).hexdigest()) or self.people.get(sub, sub)

    def author(self, sub: str) -> str:
        """The same for an officer who entered something that a colleague confirms. It says if the officer has left."""
        if sha256(sub.encode()).hexdigest() not in self.former_officers:
            return self.person(sub)
        return self.person(sub) + (
            "（已离任）" if self.language == "zh" else " (no longer in office)"
        )

    def act(self, call: str) -> tuple[Markup, Markup]:
        """The name of a call such as ``POST claims``, and what it does."""
        zh, en, does_zh, does_en = acts()[call]
        return self.text(*self.private.get(call, (zh, en))), self.text(does_zh, does_en)

    def entry(self, kind: str, action: str) -> Markup:
        """The name of an entry in a docket: its own in this kind of matter, else that of the call that made it."""
        call = f"POST {kind}/{{id}}/{action}"
        is_of_call = call in acts() and not self.known(f"{kind}.{action}")
        return self.act(call)[0] if is_of_call else self.name(action, kind)

    def then(self, due: Mapping[str, Any]) -> Markup:
        """What happens at the end of a term of the agenda. An officer who is late can still act."""
        is_of_organ = not {"registrar", "secretary"}.isdisjoint(due["binds"])
        return self.name(f"then.{due['then'] or ('late' if is_of_organ else 'over')}")

    def place(self, path: str) -> Markup:
        """The name of the field at ``path``. A language says little without what it belongs to."""
        named = [name for name in path.split(".") if not name.isdecimal()] or [path]
        shown = named[-2:] if named[-1] in LANGUAGES else named[-1:]
        return Markup(" · ").join(self.name(name) for name in shown)

    def article(self, number: str | None) -> Markup:
        """The article on which a rule is based, as the text prints it. Empty if the text does not have it."""
        label = self.known(f"cited.art_{number}") if number else None
        if label is None:
            return Markup("")
        is_usual = label[0].endswith("条") or label[1] == f"Article {number}"
        return self.text("第%s条", "Art. %s", number) if is_usual else self.text(*label)

    def refusal(self, problem: Mapping[str, Any]) -> Markup:
        """Why the API has refused. Those of its texts that are written for programmers have others here."""
        known = self.known(f"refused.{problem.get('code')}")
        if known is None:
            return escape(problem.get("detail") or problem.get("title", ""))
        return self.text(*known).format_map(defaultdict(str, problem))

    def known(self, key: object) -> tuple[str, str] | None:
        """The Chinese and English word for a name, or None."""
        name = str(key).replace("-", "_")
        return self.private.get(name) or names().get(name) or self._own.get(str(key))

    def pick(self, value: Mapping[str, Any] | None, prefix: str = "") -> Markup:
        """The text of an object such as ``{"zh": …, "en": …}``, or of its fields ``legal_name_zh`` and ``legal_name_en``.

        If the language of the page is missing, the other one is marked.
        """
        for language in (self.language, "zh", "en"):
            if text := (value or {}).get(f"{prefix}{language}"):
                if language == self.language:
                    return escape(text)
                return Markup('<span lang="{}">{}</span>').format(LANGUAGES[language], text)
        return Markup("")

    def day(self, value: str | date | None) -> Markup:
        """A day, or the day of an instant in the time zone of the organ."""
        if not value:
            return Markup("–")
        return _shown_day(self.day_of(value) if isinstance(value, str) else value, self.language)

    def last_day(self, end: str) -> Markup:
        """The last day before the instant ``end``, at which a term ends."""
        last = datetime.fromisoformat(end).astimezone(self._zone) - timedelta(seconds=1)
        return self.day(last.date())

    def moment(self, value: str) -> Markup:
        """An instant with its time."""
        local = self.local(value)
        return Markup("{} {}").format(self.day(local.date()), f"{local:%H:%M}")

    def local(self, value: str) -> datetime:
        """An instant in the time zone of the organ."""
        return datetime.fromisoformat(value).astimezone(self._zone)

    def day_of(self, value: str) -> date:
        """The day that a text names, or the day of its instant in the time zone of the organ."""
        if "T" in value:
            return datetime.fromisoformat(value).astimezone(self._zone).date()
        return date.fromisoformat(value)
