"""The request context of the amendments routes."""

from typing import Annotated

from fastapi import Depends

from services.amendments.settings import AmendmentsSettings
from shared.http.context import RequestContext


class AmendmentsContext(RequestContext):
    """Shows proposals. One becomes public when its ballot is counted. Before that, only members, the organ and the authority see it."""

    settings: AmendmentsSettings


CurrentContext = Annotated[AmendmentsContext, Depends(AmendmentsContext.of_request)]
