"""Translations with gettext. English is the source language, and each request selects its own language."""

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from functools import cache
from gettext import GNUTranslations, NullTranslations
from io import BytesIO
from pathlib import Path
from typing import cast

from babel.messages.mofile import write_mo
from babel.messages.pofile import read_po
from babel.support import LazyProxy

from services.portal.client.models import Text

CATALOGUE = Path(__file__).parent.parent / "locale" / "zh_CN" / "LC_MESSAGES" / "portal.po"

current_language: ContextVar[str] = ContextVar("current_language", default="en")


@contextmanager
def using_language(language: str) -> Iterator[None]:
    token = current_language.set(language)
    try:
        yield
    finally:
        current_language.reset(token)


@cache
def translations(language: str) -> NullTranslations:
    """Compile the catalogue in memory, so that there is no build step."""
    if language == "en":
        return NullTranslations()
    compiled = BytesIO()
    with CATALOGUE.open("rb") as po:
        write_mo(compiled, read_po(po))
    return GNUTranslations(BytesIO(compiled.getvalue()))


def _(message: str, /, **values: object) -> str:
    """Translate ``message`` to plain text, and fill in its ``%(name)s`` placeholders."""
    return translations(current_language.get()).gettext(message) % values


def pgettext(context: str, message: str, /, **values: object) -> str:
    """Translate a message whose translation depends on where it is used."""
    return translations(current_language.get()).pgettext(context, message) % values


def ngettext(singular: str, plural: str, num: int, /, **values: object) -> str:
    message = translations(current_language.get()).ngettext(singular, plural, num)
    return message % {"num": num, **values}


def _l(message: str, /, **values: object) -> str:
    """Translate ``message`` each time it is shown. For labels that are defined at import time."""
    return cast("str", LazyProxy(lambda: _(message, **values), enable_cache=False))


def _lp(context: str, message: str, /) -> str:
    """Translate ``message`` in ``context`` each time it is shown. This is the lazy form of ``pgettext``."""
    return cast("str", LazyProxy(lambda: pgettext(context, message), enable_cache=False))


def choose_translation(text: Text, language: str) -> tuple[str, str]:
    """Return the language and the words of ``text`` in ``language``, or else in the other language."""
    if text.en and (language == "en" or not text.zh):
        return "en", text.en
    return "zh", text.zh or ""


def localized(text: Text) -> str:
    """Return ``text`` in the current language, or else in the other one."""
    _language, content = choose_translation(text, current_language.get())
    return content
