"""An OpenID Connect provider for demos, in which the visitor picks a user to sign in as. Never use it in production."""

from collections.abc import Mapping, Sequence

import httpx
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from deploy.issuer import DevelopmentIssuer
from services.signin.layout import PageLayout
from services.signin.origins import RedirectAllowlist
from services.signin.protocol import Provider, TokenIdentity
from services.signin.systems import ConnectedSystems
from shared.kernel.actor import TOKEN_ROLES, Role
from shared.settings import SuiteSettings

MEMBER_HINT = "member-"
"""Prefix of the login hints for members' representatives.

``member-a`` represents the oldest entry in the member register, ``member-b`` the next, and so on.
"""
PEOPLE: Sequence[tuple[str, str, str]] = (
    ("member-a", "成员甲", "member A"),
    ("member-b", "成员乙", "member B"),
    ("applicant", "申请人", "the applicant"),
    ("secretary", "秘书处工作人员", "the secretary"),
    ("secretary-2", "另一位秘书处工作人员", "the second secretary"),
    ("registrar", "会籍管理员", "the registrar"),
    ("registrar-2", "另一位会籍管理员", "the second registrar"),
    ("ballot_officer", "表决管理员", "the ballot officer"),
    ("case_officer", "案件调查人", "the case investigator"),
    ("case_officer-2", "案件决定人", "the case adjudicator"),
    ("case_officer-3", "案件复核人", "the appeal officer"),
    ("mediator", "调解员", "the mediator"),
    ("authority", "主管部门", "the supervising authority"),
    ("operator", "系统管理员", "the system administrator"),
)
"""The demo users as ``(login hint, Chinese name, English name)``. An officer's login hint starts with the role."""


class DemonstrationProvider(Provider):
    """An OpenID Connect provider that signs visitors in as any demo user, without authentication.

    ``http`` is an API client for looking up members. ``example`` contains the ids of the example association. With
    them, a login hint refers to the same member even after members leave the register.
    """

    def __init__(
        self,
        issuer: DevelopmentIssuer,
        suite: SuiteSettings,
        http: httpx.AsyncClient,
        example: Mapping[str, str],
    ) -> None:
        super().__init__(issuer, suite.public_url, RedirectAllowlist.of(suite))
        self._http = http
        self._example = example
        self._layout = PageLayout(http, self._url, suite.organ_zone)
        self._systems = ConnectedSystems(
            provider=self, signer=issuer, http=http, url=self._url, layout=self._layout
        )

    def routes(self) -> list[Route]:
        """Return the standard provider routes plus those of the page for connecting systems."""
        return [*super().routes(), *self._systems.routes()]

    async def admit(self, system: str) -> str:
        """Return the system's client id if a member has authorized it, or an empty string otherwise."""
        return await self._systems.admit(system)

    async def recognise(self, request: Request, _known: str) -> str | Response:
        """Return the ``login_hint`` query parameter, or a page for choosing a demo user if it is missing."""
        query = dict(request.query_params)
        if hint := query.get("login_hint"):
            return hint
        await self._layout.association.refresh()
        return self._layout.sign_in_page("signin/example.html", 200, people=PEOPLE, query=query)

    async def account_of(self, person: str) -> TokenIdentity:
        """Return the subject and roles for a login hint.

        An e-mail address is used as the subject unchanged, as it is in the list of a convention's founding members.
        """
        if "@" in person:
            return TokenIdentity(person)

        role = person.partition("-")[0]
        if role in TOKEN_ROLES:
            return TokenIdentity(f"dev:{person}", [Role(role)])

        if person.startswith(MEMBER_HINT):
            if person in self._example:
                return TokenIdentity(f"dev:{self._example[person]}")
            # Otherwise member-a is the first member in the register, member-b the second, and so on.
            letter = person.removeprefix(MEMBER_HINT)[:1] or "a"
            index = ord(letter) - ord("a")
            members = (await self._http.get("/v1/members", params={"limit": 26})).json()["items"]
            if 0 <= index < len(members):
                return TokenIdentity(f"dev:{members[index]['id']}")

        return TokenIdentity(f"dev:{person}")
