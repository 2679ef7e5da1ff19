"""The access log entry of a request, filled in by the route and written by the middleware."""

from dataclasses import dataclass

SERVER_ERROR_STATUS = 500


@dataclass(slots=True)
class AccessLogEntry:
    """The access log entry of one request.

    An ``unrecorded`` request never appears in logs or metrics. An ``uncounted`` request appears only if it fails with a
    server error, so that the number of such requests stays confidential.
    """

    route: str = "(no route)"
    unrecorded: bool = False
    uncounted: bool = False
    status: int = 0

    @property
    def should_log(self) -> bool:
        """Whether the request is included in the access log and the metrics."""
        if self.unrecorded:
            return False
        return not self.uncounted or self.status >= SERVER_ERROR_STATUS
