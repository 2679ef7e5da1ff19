"""Access control. Every route has a dependency that says who may call it."""

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import product
from typing import Annotated, Any

from fastapi import Depends, Request

from shared.http.dependencies import READING, CurrentReader
from shared.http.problems import InvalidRequest, SignInRequired
from shared.kernel.actor import READS_ALL, Actor, Former, Grant, Role, Scope, Subject, subject_of
from shared.kernel.errors import Forbidden, NotFound, Refusal
from shared.kernel.text import Text

MEMBER_HEADER = "Gongyue-Member"
NO_MEMBER = "none"
"""The value of the header of a representative who acts as a private person."""

_MEMBER_TEXT = "The id of the member that you act for. `GET /v1/mandates` lists them. Without it, you act for the only one that you represent"


def member_parameter(access: "Access") -> dict[str, Any]:
    """The header that names the member, for the API reference."""
    as_person = f", or for yourself if there is none. `{NO_MEMBER}`: for yourself, although you represent one"
    return {
        "name": MEMBER_HEADER,
        "in": "header",
        "required": False,
        "description": f"{_MEMBER_TEXT}{as_person if access.persons else ''}.",
        "schema": {"type": "string"},
    }


RepresentedNow = Callable[[Subject, Grant, Former, str | None], Awaitable[Sequence[str]]]
"""``Represented`` with the database connection of the current request."""


async def mandates_in_session(request: Request, db: CurrentReader) -> RepresentedNow:
    """Looks up mandates in the session of the request, so that a change and its check are one transaction."""
    return partial(request.app.state.service.represented, db)


class NoMandate(Forbidden):
    """You have no valid mandate to do this for this member (Art. 24, 26)."""

    zh = "您没有代表该成员单位办理此事项的有效授权（第二十四条、第二十六条）。"
    title = Text("没有有效的授权", "No valid mandate")


class RoleMissing(Forbidden):
    """Only an officer with another role may do this.

    The token does not contain this role.
    """

    zh = "您没有办理此事项所需的职务。"
    title = Text("缺少所需的职务", "Missing role")


class MemberNotNamed(InvalidRequest):
    """You represent several members. Name one in the header ``Gongyue-Member``. ``GET /v1/mandates`` lists them.
    Where private persons can act, ``none`` means that you act for yourself.
    """

    zh = "您代表多个成员单位，请在请求头 Gongyue-Member 中写明其中一个。GET /v1/mandates 列出这些单位。个人也可以办理的事项，写 ``none`` 即以个人身份办理。"
    title = Text("请指明所代表的成员单位", "Say for which member you act")


@dataclass(frozen=True, slots=True)
class Access:
    """Who may call a route: ``dependencies=[Depends(rule)]``. A caller needs to meet only one of the conditions.

    - ``public``: everyone. With ``scope``, representatives are recognised, because they see more.
    - ``signed_in``: all signed-in callers.
    - ``persons``: signed-in callers that represent no member, or say that they act for none.
    - ``roles``: callers with one of these roles.
    - ``scope``: representatives whose mandate has this scope.
    - ``partly``: representatives whose mandate has one of these scopes. The route shows them what concerns it.
    - ``systems``: with GET, also systems that may read what their unit reads. With other methods, they are refused.

    ``own`` is the path parameter with the id of the representative's member. With ``former``, representatives
    of former members are also accepted, and with ``earlier`` those of an earlier membership, see ``Actor.is_former``.
    ``after_exit`` accepts a former member only if no present one fits, so nobody has to choose between the two. The route
    shows it only what is its own, see ``Actor.has_left``.

    Callers that ``seen_by`` accepts get 403 if they may not call the route; all others get 404.
    """

    public: bool = False
    signed_in: bool = False
    persons: bool = False
    roles: frozenset[Role] = frozenset()
    scope: Scope | None = None
    partly: tuple[Scope, ...] = ()
    systems: bool = False
    own: str | None = None
    former: bool = False
    earlier: bool = False
    after_exit: bool = False
    seen_by: "Access | None" = None

    async def __call__(
        self, request: Request, represented: Annotated[RepresentedNow, Depends(mandates_in_session)]
    ) -> None:
        """Refuse the caller, or note the member that it acts for. ``CurrentActor`` then has it."""
        request.state.actor = await self.check(request, request.state.actor, represented)

    async def check(self, request: Request, actor: Actor, represented: RepresentedNow) -> Actor:
        """The caller with the member that it acts for. Raises SignInRequired, Forbidden, NotFound or MemberNotNamed.

        The path or the header names the member. Without either, the caller acts for the only member that it represents. If it
        represents none, it acts for itself where ``persons`` can act.
        """
        if self.public and (self.scope is None or actor.roles or not actor.is_signed_in):
            return actor
        if actor.subject is None:
            raise SignInRequired
        named = request.path_params[self.own] if self.own else request.headers.get(MEMBER_HEADER)
        if self._admits_without_member(actor, named):
            return actor
        try:
            reads = self.systems and request.method in READING
            return await self._represent(actor, represented, named, reads=reads)
        except (Forbidden, MemberNotNamed) as error:
            if self.public:
                return replace(actor, names_member=not isinstance(error, MemberNotNamed))
            if isinstance(error, MemberNotNamed) or await self._may_see(
                request, actor, represented, named
            ):
                raise
            raise NotFound from None

    def _admits_without_member(self, actor: Actor, named: str | None) -> bool:
        if self.signed_in or actor.has(*self.roles):
            return True
        return self.persons and (named == NO_MEMBER or (bool(actor.roles) and named is None))

    async def _may_see(
        self, request: Request, actor: Actor, represented: RepresentedNow, named: str | None
    ) -> bool:
        """Whether a refused caller may know that the resource exists, and so gets 403 instead of 404."""
        if self.tells_systems(request.method) and await represented(
            subject_of(actor), READS_ALL, Former(self.former), named
        ):
            return True
        if self.seen_by is None:
            return False
        try:
            await self.seen_by.check(request, actor, represented)
        except (Forbidden, NotFound, SignInRequired, MemberNotNamed):
            return False
        return True

    async def _represent(
        self, actor: Actor, represented: RepresentedNow, named: str | None, *, reads: bool
    ) -> Actor:
        """The caller with its member. Raises RoleMissing, NoMandate or MemberNotNamed."""
        if self.scope is None or actor.roles or actor.subject is None:
            raise RoleMissing
        whose = [Former(self.former)]
        whose += [Former.LEFT] if self.after_exit else []
        whose += [Former.EARLIER] if self.earlier else []
        grants: list[Grant] = [self.scope, *self.partly]
        if reads:
            grants.append(READS_ALL)
        for known, scope in product(whose, grants):
            if members := await represented(actor.subject, scope, known, named):
                break
        if len(members) > 1:
            raise MemberNotNamed
        if members:
            return replace(
                actor,
                member_id=members[0],
                names_member=named is not None,
                is_former=known is Former.EARLIER,
                only_reads=scope == READS_ALL,
                has_left=self.after_exit and known is Former.LEFT,
            )
        if not self.persons or named is not None:
            raise NoMandate
        # A system that reads for its unit would act as a private person without knowing it.
        would_act = self.systems and not reads
        if would_act and await represented(actor.subject, READS_ALL, Former(self.former), None):
            raise NoMandate
        return actor

    def tells_systems(self, method: str) -> bool:
        """Whether a system that reads the resource gets NoMandate for this method, because 404 would not be true."""
        return method not in READING and self.scope is not None and (self.seen_by or self).systems

    def errors(self, method: str) -> set[type[Refusal]]:
        """The errors that ``check`` can raise for a request with this method."""
        if self.public:
            return set()
        found: set[type[Refusal]] = {SignInRequired}
        if not self.signed_in:
            is_hidden = self.seen_by is None or not self.seen_by.public
            found |= {NotFound} if is_hidden else set()
            found |= {RoleMissing} if self.seen_by else set()
        if self.scope is not None:
            found |= {NoMandate} if self.seen_by or self.tells_systems(method) else set()
            found |= set() if self.own else {MemberNotNamed}
        return found

    def described(self, method: str) -> str:
        """Who may call the route, as text for the API reference."""
        if self.public:
            return "everyone"
        who = [f"role {role.value}" for role in sorted(self.roles)]
        if self.signed_in:
            who.append("every signed-in caller")
        if self.persons:
            who.append("a signed-in person that does not act for a member")
        if self.scope is not None:
            own = " of this member" if self.own else ""
            who.append(f"a representative{own} with scope {self.scope.value}")
        if self.after_exit:
            who.append("for what is its own, one of a unit that has left")
        who += (f"for what concerns it, one with scope {scope.value}" for scope in self.partly)
        if self.systems and method in READING:
            who.append("a system with reads_all")
        return ", or ".join(who)


PUBLIC_ACCESS = Access(public=True)
SIGNED_IN = Access(signed_in=True)


def role(*roles: Role, seen_by: Access | None = None) -> Access:
    """Access for callers that have one of ``roles``."""
    return Access(roles=frozenset(roles), seen_by=seen_by)
