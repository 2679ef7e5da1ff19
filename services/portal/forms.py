"""Turns a submitted form into a call of the API.

The hidden field ``act`` has the method and the path, for example ``PUT proposals/prp_1/vote``. The operation's schema says how
the other fields become its JSON body. A unit is typed by its name. If that leaves a doubt, the visitor chooses among the units
that match.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from http import HTTPStatus
from typing import Any
from zoneinfo import ZoneInfo

from starlette.datastructures import FormData, UploadFile

from services.portal.api import Answer, Api, Refused
from services.portal.by_hand import completed, unanswered, without_address
from services.portal.receivers import SomeHaveLeft, with_known_ids, with_receivers
from services.portal.replies import REPLYING, answers_in
from services.portal.schema import YES_OR_NO, Calls, Field
from services.portal.words import Words
from shared.kernel.credit_code import normalize_code
from shared.kernel.names import comparison_key, normalize_pasted

MISSING = object()
PUBLIC_PATHS = ("oversight-reports", "oversight-reports/follow-up")
CHOICE = "unit:"
"""The name of the field with the chosen unit begins with this. The text that was typed follows."""

UNLESS = ":unless"
"""A field counts as empty if it has the same text as the one whose name is its own with this ending."""

TOO_LARGE = {
    "zh": "{} 过大，尚未提交任何内容。请拆分或压缩该文件，其余内容已保留。",
    "en": "{} is too large, so nothing was handed in. Split it or make it smaller. The rest is kept.",
}
EMPTIED = ("contact_person", "postal_address")
"""The API keeps these if they are left out. Their forms begin with the present text, so an empty field deletes it."""

MOST_UNITS = 20
ANY_FILE = "application/octet-stream"
"""The type of all files. The API looks into them, because each system has other names for the same types."""
_SEPARATORS = re.compile(r"[\s()\[\]【】〔〕]+")
_IDENTIFIER = re.compile(r"[0-9A-Z]{2}[0-9]{6}[0-9A-Z]{10}")


@dataclass(frozen=True, slots=True)
class Question:
    """Which of ``units`` is meant? ``chosen``: the id of the one that the visitor chose, or whose identifier was typed."""

    units: Sequence[Mapping[str, Any]]
    chosen: str


class Forms:
    """Sends a form as one visitor. ``zone``: times in forms are in this time zone.

    If the form is refused, its page shows ``questions``, by the text that was typed, and ``uploaded``: the documents or the remaining
    receivers of each field. ``call``: the operation of the latest form. ``by_mail``: True if people sign in by e-mail.
    """

    def __init__(self, api: Api, calls: Calls, zone: ZoneInfo, *, by_mail: bool = False) -> None:
        self._by_mail = by_mail
        self.api = api
        self._calls = calls
        self._zone = zone
        self._is_in_doubt = False
        self.questions: dict[str, Question] = {}
        self.uploaded: dict[str, str] = {}
        self.call = ""

    async def prepare(self, form: FormData) -> dict[str, Any]:
        """The request that a form describes, for ``Api.send``. Uploads its documents, and finds its units. Raises Refused."""
        method, _, path = str(form.get("act", "")).partition(" ")
        operation = self._calls.find(method, path)
        if operation is None:
            raise Refused(404, {"title": "没有此操作。There is no such action."})
        self.call = operation.call
        try:
            form = await with_receivers(self.api, form, Words(self.api.language, self._zone))
        except SomeHaveLeft as some:
            self.uploaded |= some.rest
            raise
        form = completed(self.call, form)
        query = {field.name: await self._value(field, form) for field in operation.query}
        headers = {"Idempotency-Key": str(form["key"])} if form.get("key") else {}
        if form.get("etag"):
            headers["If-Match"] = str(form["etag"])
        request: dict[str, Any] = {"params": {k: v for k, v in query.items() if v is not MISSING}}
        if operation.takes_file:
            file = form.get("file")
            if isinstance(file, UploadFile):
                headers["Content-Type"] = ANY_FILE
                request["content"] = await file.read()
        elif self.call in REPLYING:
            request["json"] = await answers_in(form, self.api, path, self.uploaded)
        elif operation.body is not None:
            body = await self._value(operation.body, form)
            if body is not MISSING:
                request["json"] = body
            elif operation.needs_body:
                request["json"] = {}  # so that the API names the fields that are missing
        return {"method": method, "path": path, "headers": headers, **request}

    async def send(self, form: FormData) -> Answer:
        """Send the call that a form describes. Raises Refused."""
        request = await self.prepare(form)
        words = Words(self.api.language, self._zone)
        wrong = dict(without_address(self.call, form)) if self._by_mail else {}
        wrong.update(unanswered(self.call, form))
        if wrong:
            errors = [{"pointer": at, "message": words.plain(key)} for at, key in wrong.items()]
            raise Refused(422, {"errors": errors})
        if self._is_in_doubt:
            which = {"zh": "请选择所指的单位。", "en": "Choose the unit that you mean."}
            raise Refused(422, {"title": which[self.api.language]})
        is_public = request["path"] in PUBLIC_PATHS
        try:
            return await (self.api.as_public() if is_public else self.api).send(**request)
        except Refused as refusal:
            if refusal.problem.get("code") != "awaits_second_officer":
                raise
            kept = {"object": "pending_act", "status": "waiting", "url": refusal.problem["url"]}
            return Answer(kept, None)

    async def _value(self, field: Field, form: FormData) -> Any:
        """The value of a field, or MISSING if it was left empty and can be left out."""
        if field.parts and field.kind != "files":
            return await self._inner(field, form)
        given = [value for value in form.getlist(field.path) if value not in ("", None)]
        if field.kind == "files":
            return await self._exhibits(field, given) or MISSING
        texts = [str(value).replace("\r\n", "\n").strip() for value in given]
        unchanged = str(form.get(f"{field.path}{UNLESS}", "")).replace("\r\n", "\n")
        texts = [text for text in texts if text not in ("", unchanged)]
        if field.kind == "checkbox":
            return texts not in ([], ["false"]) if texts or field.required else MISSING
        if field.kind in ("many", "lines", "members"):
            lines = [line.strip() for text in texts for line in text.splitlines() if line.strip()]
            if field.kind == "members":
                lines = await with_known_ids(self.api, lines)
                lines = [await self._member(line, form) for line in lines]
            is_needed = field.required and not field.nullable
            return lines or ([] if is_needed else self._empty(field))
        if field.kind == "member" and texts:
            return await self._member(texts[0], form)
        empty = None if field.path in EMPTIED and field.path in form else self._empty(field)
        return self._single(field, texts[0]) if texts else empty

    async def _inner(self, field: Field, form: FormData) -> Any:
        """The value of a group or of rows."""
        if field.kind == "group":
            found = {part.name: await self._value(part, form) for part in field.parts}
            return {name: value for name, value in found.items() if value is not MISSING} or MISSING
        rows = [await self._value(field.row(n), form) for n in field.rows_in(form)]
        return [row for row in rows if row is not MISSING] or self._empty(field)

    def _single(self, field: Field, text: str) -> Any:
        if field.kind == "number":
            return int(text) if text.lstrip("-").isdecimal() else text
        if tuple(field.options) == YES_OR_NO:
            return text == "true"
        if field.kind == "datetime-local":
            return datetime.fromisoformat(text).replace(tzinfo=self._zone).isoformat()
        return text

    @staticmethod
    def _empty(field: Field) -> Any:
        is_kept_if_left_out = field.name == "reply_slip"
        return None if (field.required or is_kept_if_left_out) and field.nullable else MISSING

    async def _member(self, text: str, form: FormData) -> str:
        """The id of the unit that is meant. Empty if the visitor must choose it first.

        Only a whole present name that no other unit has is beyond doubt. An identifier shows nobody whom it means.
        """
        if text.startswith("mem_"):
            return text
        units, whole = await self._matching(text), comparison_key(text)
        named = [u for u in units if whole in map(comparison_key, _names(u))]
        if len(named) == 1:
            return str(named[0]["id"])
        by_identifier = (str(u["id"]) for u in units if u["identifier"] == normalize_code(text))
        choice = form.get(f"{CHOICE}{text}")
        own = self.api.visitor.member if self.call == "POST disputes" else None
        listed = [*named, *(u for u in units if u not in named and u["id"] != own)][:MOST_UNITS]
        question = Question(listed, str(choice or next(by_identifier, "")))
        self.questions[text] = question
        if choice and any(unit["id"] == choice for unit in listed):
            return str(choice)
        self._is_in_doubt = True
        return ""

    async def _matching(self, text: str) -> list[Mapping[str, Any]]:
        """The present and former members with these words in a name, or with this identifier.

        They are searched without a token, so that a long list of names does not use up the visitor's requests.
        """
        api = self.api.as_public()
        plain, joined = normalize_pasted(text), normalize_code(text)
        words = joined if _IDENTIFIER.fullmatch(joined) else _SEPARATORS.sub(" ", plain).strip()
        found: list[Mapping[str, Any]] = []
        for status in ("member", "ceased") if words else ():
            asked: dict[str, Any] = {"q": words, "status": status, "limit": 200}
            while asked:
                page = (await api.send("GET", "members", params=asked)).body
                found += page["items"]
                cursor = page.get("next_cursor")
                asked = {**asked, "cursor": cursor} if cursor else {}
        return found

    async def _exhibits(self, field: Field, given: Sequence[Any]) -> list[dict[str, str]]:
        """The uploaded documents of a field. A form that was refused has sent some of them before.

        Raises Refused with the names of the files that are too large. The others are kept.
        """
        exhibits, too_large = [], []
        for file in given:
            if isinstance(file, UploadFile):
                try:
                    exhibits += await self._upload(file)
                except Refused as refusal:
                    if refusal.status != HTTPStatus.REQUEST_ENTITY_TOO_LARGE:
                        raise
                    too_large.append(str(file.filename))
            else:
                document, _, title = str(file).partition(" ")
                exhibits.append({"id": document, "title": title})
        self.uploaded[field.path] = "\n".join(f"{e['id']} {e['title']}" for e in exhibits)
        if too_large:
            message = TOO_LARGE[self.api.language].format(", ".join(too_large))
            raise Refused(413, {"errors": [{"pointer": f"/{field.path}", "message": message}]})
        return exhibits

    async def _upload(self, file: UploadFile) -> list[dict[str, str]]:
        content = await file.read()
        if not content:
            return []
        answer = await self.api.send(
            "POST",
            "documents",
            content=content,
            headers={"Content-Type": ANY_FILE},
        )
        return [{"id": answer.body["id"], "title": file.filename or "document"}]


def _names(unit: Mapping[str, Any]) -> tuple[str, str]:
    return unit["legal_name_zh"], unit["legal_name_en"]
