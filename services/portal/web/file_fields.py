"""The form fields for files."""

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from hashlib import sha256
from http import HTTPStatus
from itertools import pairwise
from typing import Any

from starlette.datastructures import UploadFile

from services.portal.api import Api, Refused
from services.portal.client.cases.matters import Attachment
from services.portal.client.lookups import Upload
from services.portal.client.root import Client
from services.portal.web.fields import Field
from services.portal.web.i18n import _
from services.portal.web.refusals import message_of

MAX_FORM_BYTES = 20 * 2**20
"""The limit for all files of a form. The web server rejects a request of 24 MB before the pages could keep its text."""


@dataclass(frozen=True)
class ChosenFile:
    name: str
    content: bytes

    def client(self, api: Api, key: str) -> Client:
        """Return a client that stores this file only once for each ``key``, unless that is empty."""
        digest = sha256(f"{key} {self.name} ".encode() + self.content).hexdigest()
        return Client(api.with_headers({"Idempotency-Key": digest} if key else {}))


class FileField(Field):
    """A field for files that the view sends itself. After an error, the form names them and asks for them again.

    ``max_bytes`` limits the size of the files together. The page states it, and its script checks it before sending.
    """

    kind = "file"

    def __init__(
        self,
        label: str,
        hint: str = "",
        *,
        accept: str = "",
        multiple: bool = False,
        max_bytes: int = MAX_FORM_BYTES,
        **options: Any,
    ) -> None:
        super().__init__(label, hint, **options)
        self.accept = accept
        self.multiple = multiple
        self.max_bytes = max_bytes
        self.files: list[ChosenFile] = []

    def process_formdata(self, valuelist: list[Any]) -> None:
        self.data = [
            value for value in valuelist if isinstance(value, UploadFile) and value.filename
        ]

    async def prepare(self, api: Client) -> None:  # noqa: ARG002 - an override
        """Read the chosen files into ``files``, and reject those that are empty or too large."""
        # A lowered limit applies to the total. The default limit is only meant to get the form past the web server,
        # so here it applies to each file.
        total = sum(upload.size or 0 for upload in self.data or ())
        has_lower_limit = self.max_bytes < MAX_FORM_BYTES
        if has_lower_limit and total > self.max_bytes:
            self.reject(self.too_large)
            return

        for upload in self.data or ():
            if (upload.size or 0) > self.max_bytes:
                self.reject(_("%(file)s is too large. Split or compress it.", file=upload.filename))
            elif content := await upload.read():
                self.files.append(ChosenFile(upload.filename, content))
            else:
                self.reject(_("%(file)s is empty.", file=upload.filename))

    @property
    def entered(self) -> Any:
        return None

    @property
    def drops_files(self) -> bool:
        """Whether showing the form again loses a usable file."""
        is_rejected = bool(self.errors) and not self.multiple
        return self.kind == "file" and self.is_active and bool(self.files) and not is_rejected

    @property
    def limit(self) -> str:
        """The sentence that states the limit."""
        if self.multiple:
            return _(
                "Up to %(size)s at a time, for all files together.",
                size=_format_size(self.max_bytes),
            )
        return _("Up to %(size)s.", size=_format_size(self.max_bytes))

    @property
    def too_large(self) -> str:
        return _(
            "This is more than %(size)s. Choose fewer or smaller files.",
            size=_format_size(self.max_bytes),
        )

    def reject(self, message: str) -> None:
        self.process_errors = [*self.process_errors, message]

    def missing_message(self) -> str:
        return _("Choose a file.")

    @property
    def value(self) -> ChosenFile:
        """The file of a required field."""
        return self.files[0]


class UploadsField(FileField):
    """A field for files that are uploaded before the form is validated, so that they survive an error.

    They are stored by the cases service, unless the view sets ``upload``. With a ``download_path``, the form links to
    each uploaded file below that path.
    """

    kind = "uploads"

    def __init__(
        self, label: str, hint: str = "", *, required: bool = False, **options: Any
    ) -> None:
        options.setdefault("multiple", True)
        super().__init__(label, hint, required=required, **options)
        self.upload: Callable[[Client, ChosenFile], Awaitable[Upload]] | None = None
        self.download_path = ""
        self.uploaded: list[Attachment] = []

    def process_data(self, value: Sequence[Attachment] | None) -> None:
        self.data = []
        self.uploaded = list(value or ())

    def process_formdata(self, valuelist: list[Any]) -> None:
        """Read the new files, and the earlier uploads, which the form sends back as an id and a title."""
        super().process_formdata(valuelist)
        earlier = (value.partition(" ") for value in valuelist if value and isinstance(value, str))
        self.uploaded = [Attachment(id=id, title=title) for id, _space, title in earlier]

    async def store(self, connection: Api, form_key: str) -> None:
        """Upload the chosen files and add them to ``uploaded``. A refused file becomes an error of this field.

        ``form_key`` makes this idempotent: if the form is sent again, its files get the same ids.
        """
        field_key = f"{form_key} {self.name}" if form_key else ""
        for file in self.files:
            api = file.client(connection, field_key)
            try:
                if self.upload:
                    stored = await self.upload(api, file)
                else:
                    stored = await api.lookups.upload(file.content)
            except Refused as refusal:
                if refusal.status == HTTPStatus.UNAUTHORIZED:
                    raise
                self.reject(_upload_error(file, refusal))
            else:
                if not self.multiple:
                    self.uploaded = []
                if all(attachment.id != stored.id for attachment in self.uploaded):
                    self.uploaded.append(Attachment(id=stored.id, title=file.name))

    def with_file_name(self, message: str, pointer: Sequence[str]) -> str:
        """Add the file's name to an API error whose JSON pointer leads to one of the uploaded files."""
        for index, file in enumerate(self.uploaded):
            if (self.short_name, str(index)) in pairwise(pointer):
                return _("%(file)s cannot be attached. %(reason)s", file=file.title, reason=message)
        return message

    @property
    def entered(self) -> list[list[str]]:
        chosen = [["", file.filename] for file in self.data or ()]
        return [[file.id, file.title] for file in self.uploaded] + chosen

    def describe(self, entered: Any) -> str:
        return _(", ").join(title for _id, title in entered)

    def take_over(self, other: Field) -> None:
        self.uploaded = other.uploaded if isinstance(other, UploadsField) else []

    @property
    def is_empty(self) -> bool:
        return not self.uploaded

    @property
    def attachments(self) -> list[Attachment]:
        return self.uploaded if self.is_active else []


def _format_size(size: int) -> str:
    return f"{size // 2**20} MB" if size >= 2**20 else f"{size // 1024} KB"


def _upload_error(file: ChosenFile, refusal: Refused) -> str:
    if refusal.status == HTTPStatus.REQUEST_ENTITY_TOO_LARGE:
        return _("%(file)s is too large. Split or compress it.", file=file.name)
    return _("%(file)s was not uploaded. %(reason)s", file=file.name, reason=message_of(refusal))
