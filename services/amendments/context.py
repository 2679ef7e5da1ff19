"""The request context of the amendments routes."""

from typing import Annotated

from fastapi import Depends

from services.amendments.settings import AmendmentsSettings
from shared.http.context import RequestContext


class AmendmentsContext(RequestContext):
    """The request context of the amendments routes, with this service's settings.

    A proposal becomes public when its ballot is counted. Until then, only members, the association's office and the
    supervising authority can see it.
    """

    settings: AmendmentsSettings


CurrentContext = Annotated[AmendmentsContext, Depends(AmendmentsContext.of_request)]
