"""A field in which people type the names of members."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import partial
from typing import Any

from services.portal.client.endpoints import all_pages
from services.portal.client.lookups import LookupsApi, MemberName
from services.portal.client.root import Client
from services.portal.web.fields import TextAreaField
from services.portal.web.i18n import _
from shared.http.strict import MAX_ITEMS
from shared.kernel.credit_code import normalize_code
from shared.kernel.names import comparison_key, normalize_pasted

MAX_CANDIDATES = 20
MAX_SEARCHES = 20
_SEPARATORS = re.compile(r"[\s()\[\]【】〔〕]+")
_IDENTIFIER = re.compile(r"[0-9A-Z]{2}[0-9]{6}[0-9A-Z]{10}")
_MEMBER_ID = re.compile("mem_[0-9a-f]{32}")


@dataclass(frozen=True)
class WhichMemberQuestion:
    """A question about which of the ``candidates`` is meant by ``typed``. ``chosen`` is the id of the selected one."""

    typed: str
    candidates: list[MemberName]
    chosen: str


class MemberField(TextAreaField):
    """A field for the name of a present or former member, or for several names on separate lines.

    Only a whole name that no other member has is accepted at once. For part of a name or an identifier, the form asks
    which member is meant. ``excluded`` is the id of a member that is never offered.
    """

    kind = "member"

    def __init__(
        self, label: str, hint: str = "", *, multiple: bool = False, **options: Any
    ) -> None:
        options.setdefault("rows", 3)
        super().__init__(label, hint, **options)
        self.multiple = multiple
        self.max_searches = MAX_ITEMS if multiple else MAX_SEARCHES
        self.excluded: str | None = None
        self.questions: list[WhichMemberQuestion] = []
        self.ids: list[str] = []
        self._answers: dict[str, str] = {}
        self._unanswered = 0

    def process(self, formdata: Any, *args: Any, **kwargs: Any) -> None:
        super().process(formdata, *args, **kwargs)
        prefix = f"{self.name}:"
        names = formdata.names_starting_with(prefix) if formdata else []
        self._answers = {name.removeprefix(prefix): str(formdata[name]) for name in names}

    @property
    def member_id(self) -> str:
        """The id of the only member, or an empty string if the field is empty."""
        return self.ids[0] if self.ids else ""

    @property
    def only_asks(self) -> bool:
        return bool(self.errors) and len(self.errors) == self._unanswered

    async def prepare(self, api: Client) -> None:
        """Resolve the lines to member ids. Search for a limited number of names, and report the rest."""
        lines = dict.fromkeys(self.lines)
        names = [line for line in lines if not _MEMBER_ID.fullmatch(line)]
        searched, unsearched = names[: self.max_searches], names[self.max_searches :]

        found = {name: await self._resolve(api.public, name) for name in searched}
        ids = (line if _MEMBER_ID.fullmatch(line) else found.get(line) for line in lines)
        self.ids = list(dict.fromkeys(filter(None, ids)))

        if unsearched:
            error = _(
                "These names were not recognized either: %(names)s", names=_(", ").join(unsearched)
            )
            self.process_errors = [*self.process_errors, error]

    async def _resolve(self, api: LookupsApi, typed: str) -> str | None:
        """Return the id of the member that ``typed`` means. If that is not known yet, add an error and return None.

        Unless exactly one member has this name, the form asks the user to choose among the matches.
        """
        matches = await find_members(api, typed)
        key = comparison_key(typed)
        exact_matches = [member for member in matches if key in _name_keys(member)]
        if len(exact_matches) == 1:
            return exact_matches[0].id

        partial_matches = [
            member
            for member in matches
            if member not in exact_matches and member.id != self.excluded
        ]
        candidates = [*exact_matches, *partial_matches][:MAX_CANDIDATES]
        if not candidates:
            error = _("No member is called “%(name)s”. Try part of the name.", name=typed)
            self.process_errors = [*self.process_errors, error]
            return None

        answer = next(
            (member.id for member in candidates if member.id == self._answers.get(typed)), None
        )
        by_identifier = next(
            (member.id for member in candidates if member.identifier == normalize_code(typed)), ""
        )
        sole_candidate = candidates[0].id if len(candidates) == 1 else ""
        preselected = answer or by_identifier or sole_candidate
        self.questions.append(WhichMemberQuestion(typed, candidates, chosen=preselected))

        if answer is None:
            self._unanswered += 1
            error = _("Choose the member that you mean by “%(name)s”.", name=typed)
            self.process_errors = [*self.process_errors, error]
        return answer


def _name_keys(member: MemberName) -> Iterator[str]:
    return (comparison_key(name or "") for name in (member.name.zh, member.name.en))


async def find_members(api: LookupsApi, typed: str) -> list[MemberName]:
    """Find the present and former members with these words in their name, or with this identifier."""
    code = normalize_code(typed)
    query = code if _IDENTIFIER.fullmatch(code) else _SEPARATORS.sub(" ", normalize_pasted(typed))
    query = query.strip()[:200]
    if not query:
        return []

    present = await all_pages(partial(api.members, q=query))
    former = await all_pages(partial(api.members, q=query, status="ceased"))
    return present + former
