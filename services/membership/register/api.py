"""Definitions shared by the membership routes: the member id path parameter and the access rules."""

from dataclasses import replace
from typing import Annotated

from shared.http.access.rules import Access
from shared.http.dependencies import id_path
from shared.kernel.actor import Role, Scope

MemberId = Annotated[str, id_path("mem")]

VISIBLE = Access(public=True)
REGISTRAR = Access(roles=frozenset({Role.REGISTRAR}))
REGISTRAR_OF_PUBLIC = Access(roles=frozenset({Role.REGISTRAR}), seen_by=VISIBLE)
OWN_REPRESENTATIVE = Access(scope=Scope.ALL, own="member_id", seen_by=VISIBLE)
FORMER_OR_OWN_REPRESENTATIVE = replace(OWN_REPRESENTATIVE, former=True)
OWN_OR_REGISTRAR = Access(
    roles=frozenset({Role.REGISTRAR}), scope=Scope.ALL, own="member_id", seen_by=VISIBLE
)
OWN_AFTER_EXIT_OR_REGISTRAR = replace(OWN_OR_REGISTRAR, after_exit=True)
