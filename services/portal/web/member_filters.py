"""The query parameters of a search of the members."""

from typing import Annotated

from fastapi import Depends

from services.portal.client.membership.members import MemberListFilters
from services.portal.web.params import OptionalBool, OptionalDate


async def _filters(
    *,
    as_of: OptionalDate = None,
    q: str = "",
    sector: str = "",
    function: str = "",
    status: str = "",
    sort: str = "",
    lacks: str = "",
    represented: OptionalBool = None,
    awaits_registrar: OptionalBool = None,
) -> MemberListFilters:
    """Collect the member list's filters from the query string.

    ``function`` is a position in the association, ``lacks`` a kind of missing data, and ``represented`` whether a
    representative has all permissions.
    """
    return MemberListFilters(
        as_of=as_of,
        q=q.strip(),
        sector=sector,
        function=function,
        status=status,
        sort=sort,
        lacks=lacks,
        represented=represented,
        awaits_registrar=awaits_registrar,
    )


MemberSearch = Annotated[MemberListFilters, Depends(_filters)]
