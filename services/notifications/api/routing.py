"""Access rules and dependencies that the webhook routes share."""

from typing import Annotated

from shared.http.access import Access
from shared.http.dependencies import id_path
from shared.kernel.actor import Scope

OWNERS = Access(scope=Scope.CIRCULARS)


EndpointId = Annotated[str, id_path("whe")]
