"""The base request context for routes. Each service subclasses it to build its own response models."""

from typing import Any, Protocol, Self

from fastapi import Request, Response

from shared.db.transaction import Reader, Transaction
from shared.http.app_state import service_state
from shared.http.dependencies import CurrentReader
from shared.http.responses.etags import set_version
from shared.http.responses.views import View
from shared.http.state import state_of
from shared.http.writes.idempotency import REPLAYED, claimed_key
from shared.kernel.actor import Actor, Issuer, Subject, member_of, subject_of
from shared.settings import SuiteSettings


class HasUrl(Protocol):
    """A response model that has a ``url`` field."""

    url: str


class RequestContext:
    """Per-request context that gives a route the caller, the database session and the response headers.

    ``url`` is the public base URL.
    """

    def __init__(self, request: Request, response: Response, db: Reader, actor: Actor) -> None:
        app = service_state(request.app)
        self.db = db
        self.actor = actor
        self.url: str = app.public_url
        self.suite: SuiteSettings = app.service.suite
        self.settings: Any = app.service.settings
        self._response = response
        self._request = request

    @classmethod
    async def of_request(cls, request: Request, response: Response, db: CurrentReader) -> Self:
        """Create the context, as a FastAPI dependency.

        The class itself is not used as the dependency, because FastAPI would call it in a worker thread.
        """
        return cls(request, response, db, state_of(request).actor)

    @property
    def tx(self) -> Transaction:
        """The request's database transaction. Raises TypeError in a GET route, which has none."""
        if not isinstance(self.db, Transaction):
            raise TypeError("this route is read-only and has no transaction")
        return self.db

    @property
    def issuer(self) -> Issuer:
        """The trusted issuer of access tokens."""
        return self.suite.trusted_issuer

    @property
    def own_subject(self) -> Subject:
        """The identity of the calling person or system. Raises NotFound for anonymous callers."""
        return subject_of(self.actor)

    @property
    def own_member(self) -> str:
        """The id of the member that the calling representative acts for. Raises NotFound for all other callers."""
        return member_of(self.actor)

    def versioned[V: View](self, view: V, version: int) -> V:
        """Put the resource's ``version`` in the ``ETag`` header, for use in ``If-Match``, and return ``view``."""
        set_version(self._response, version)
        return view

    def created[A: HasUrl](self, view: A) -> A:
        """Set the ``Location`` header to the URL of a newly created resource, and return its ``view``."""
        self._response.headers["Location"] = view.url
        return view

    def no_store[V: View](self, view: V) -> V:
        """Set ``Cache-Control: no-store`` and return ``view``. Use this for responses that contain a secret."""
        self._response.headers["Cache-Control"] = "no-store"
        return view

    @property
    def earlier_result(self) -> str | None:
        """The reference that an earlier request with the same idempotency key passed to ``remember_result``."""
        key = claimed_key(self._request)
        return key.reference if key else None

    def remember_result(self, reference: str) -> None:
        """Store ``reference`` under the request's idempotency key, in place of a response that contains a secret."""
        if key := claimed_key(self._request):
            key.reference = reference

    def mark_replayed(self) -> None:
        """Tell the caller that this request repeats an earlier one and has changed nothing."""
        self._response.headers[REPLAYED] = "true"
