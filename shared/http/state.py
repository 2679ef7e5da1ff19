"""What the steps of one request pass to each other."""

from collections.abc import Sequence
from dataclasses import dataclass

from starlette.requests import Request

from shared.db.files import Upload
from shared.db.transaction import Transaction
from shared.kernel.actor import PUBLIC, Actor

SCOPE_KEY = "gongyue.state"


@dataclass(slots=True)
class ClaimedKey:
    """The idempotency key of the current request.

    ``reference`` is for routes whose response contains a secret. It identifies what the key's last request created,
    and must not be a secret itself.
    """

    row: dict[str, str]
    reference: str | None = None
    is_repeated: bool = False


@dataclass(slots=True)
class RequestState:
    """The state of one request.

    Attributes:
        actor: The caller. The access rule adds the member for which they act.
        tx: The transaction. A read has none, and neither has a vote.
        upload: The spooled body of a route that takes a file.
        claimed_key: The request's idempotency key, once it is stored.
        released_columns: The columns that the list's spreadsheet had in a release.
        changed: The resource for the audit log, if it is neither the path nor the ``Location``.
        has_secret_url: The URL holds a secret, so that no shared cache may store the response.
        is_preview: The request changes nothing, and is left out of the audit log.
        failed_after_approval: An approved request has failed. The failure is committed, but neither logged nor replayed.
    """

    actor: Actor = PUBLIC
    tx: Transaction | None = None
    upload: Upload | None = None
    claimed_key: ClaimedKey | None = None
    released_columns: Sequence[str] = ()
    changed: str = ""
    has_secret_url: bool = False
    is_preview: bool = False
    failed_after_approval: bool = False

    @property
    def transaction(self) -> Transaction:
        """``tx``, in a step that only runs in a transaction."""
        if self.tx is None:
            raise TypeError("this request has no transaction")
        return self.tx


def state_of(request: Request) -> RequestState:
    if SCOPE_KEY not in request.scope:
        request.scope[SCOPE_KEY] = RequestState()
    state: RequestState = request.scope[SCOPE_KEY]
    return state
