"""The request context that routes use. Each service adds how it shows its own resources."""

from typing import Any, Protocol, Self, TypeVar

from fastapi import Request, Response

from shared.db.transaction import Reader, Transaction
from shared.http.dependencies import CurrentActor, CurrentReader
from shared.http.etags import set_version
from shared.http.views import View
from shared.kernel.actor import Actor, Issuer, Subject, member_of, subject_of
from shared.settings import SuiteSettings

V = TypeVar("V", bound=View)


class WithAddress(Protocol):
    """The view of a resource that has a URL."""

    url: str


A = TypeVar("A", bound=WithAddress)


class RequestContext:
    """The caller, the database and the response of one request.

    ``url``: the public base URL. ``issuer``: that of the access tokens.
    """

    def __init__(self, request: Request, response: Response, db: Reader, actor: Actor) -> None:
        app = request.app.state
        self.db = db
        self.actor = actor
        self.url: str = app.public_url
        self.suite: SuiteSettings = app.service.suite
        self.settings: Any = app.service.settings
        self._response = response

    @classmethod
    async def of_request(
        cls, request: Request, response: Response, db: CurrentReader, actor: CurrentActor
    ) -> Self:
        """The dependency. It is not the class itself, because FastAPI would call that in a thread."""
        return cls(request, response, db, actor)

    @property
    def tx(self) -> Transaction:
        """The transaction. A route for GET has none."""
        if not isinstance(self.db, Transaction):
            raise TypeError("this route only reads")
        return self.db

    @property
    def issuer(self) -> Issuer:
        """The issuer of access tokens."""
        return self.suite.trusted_issuer

    @property
    def own_subject(self) -> Subject:
        """The person or machine that calls. Raises NotFound for the public."""
        return subject_of(self.actor)

    @property
    def own_member(self) -> str:
        """The id of the member that a representative acts for. Raises NotFound for all other callers."""
        return member_of(self.actor)

    def versioned(self, view: V, version: int) -> V:
        """Return ``view`` of a resource with this version, for ``If-Match``."""
        set_version(self._response, version)
        return view

    def created(self, view: A) -> A:
        """Return ``view`` of a new resource, and its address."""
        self._response.headers["Location"] = view.url
        return view

    def once(self, view: V) -> V:
        """Return ``view`` with a secret that no cache may keep."""
        self._response.headers["Cache-Control"] = "no-store"
        return view
