"""The peer for everyday requests: an app in the style of the FastAPI and SQLAlchemy tutorials. It shares no code
with the suite.

Each resource is one ORM class with all fields of the response, so the peer needs fewer joins than the suite. Like
the suite, it caches verified tokens, reads without a transaction, sends ETag and caching headers, and writes an audit
log. It leaves out rate limits, idempotency keys, metrics, and the rules of visibility and allowed actions.
"""

import hashlib
import os
import time
import uuid
from collections.abc import AsyncIterator, Callable, Coroutine
from datetime import UTC, datetime
from functools import lru_cache, partial
from typing import Annotated, Any

import jwt
from fastapi import APIRouter, Depends, FastAPI, Header, HTTPException, Request, Response
from fastapi.routing import APIRoute
from fastapi.security import HTTPAuthorizationCredentials, HTTPBearer
from sqlalchemy import select
from sqlalchemy.ext.asyncio import (
    AsyncSession,
    async_sessionmaker,
    create_async_engine,
)
from sqlalchemy.orm import selectinload

from tests.bench.textbook_models import (
    Act,
    Circular,
    CircularView,
    Draft,
    InboxItem,
    InboxItemView,
    Mandate,
    Matter,
    MatterView,
    Member,
    MemberView,
    OwnMemberView,
)

DATABASE = "TEXTBOOK_DATABASE_URL"
AUDIENCE = "gongyue"
PUBLIC = "public, max-age=1, stale-while-revalidate=9"


async def _session(request: Request) -> AsyncIterator[AsyncSession]:
    state = request.app.state
    async with (state.readers if request.method == "GET" else state.sessions)() as session:
        yield session


Session = Annotated[AsyncSession, Depends(_session)]


async def _claims(
    request: Request, credentials: Annotated[HTTPAuthorizationCredentials, Depends(HTTPBearer())]
) -> dict[str, Any]:
    try:
        claims: dict[str, Any] = request.app.state.verify(credentials.credentials)
    except jwt.InvalidTokenError:
        raise HTTPException(401) from None
    if claims["exp"] < time.time():
        raise HTTPException(401)
    return claims


Claims = Annotated[dict[str, Any], Depends(_claims)]


async def _own_member(
    session: Session, claims: Claims, gongyue_member: Annotated[str, Header()]
) -> str:
    if await session.get(Mandate, (claims["sub"], gongyue_member)) is None:
        raise HTTPException(403)
    return gongyue_member


OwnMember = Annotated[str, Depends(_own_member)]


class CacheableRoute(APIRoute):
    """A route that adds an ETag and makes responses to anonymous requests cacheable for one second."""

    def get_route_handler(self) -> Callable[[Request], Coroutine[Any, Any, Response]]:
        handle = super().get_route_handler()

        async def respond(request: Request) -> Response:
            response = await handle(request)
            response.headers["ETag"] = f'"{hashlib.sha256(response.body).hexdigest()[:16]}"'
            is_public = "authorization" not in request.headers
            response.headers["Cache-Control"] = PUBLIC if is_public else "private, no-cache"
            return response

        return respond


router = APIRouter(route_class=CacheableRoute)


def _found(row: Any) -> Any:
    if row is None:
        raise HTTPException(404)
    return row


def _require_role(claims: dict[str, Any], role: str) -> None:
    if role not in claims.get("roles", []):
        raise HTTPException(403)


@router.get("/v1/members/{member_id}", response_model=MemberView)
async def read_member(member_id: str, session: Session) -> Any:
    """A member, as the public sees it."""
    return _found(await session.get(Member, member_id))


@router.get("/v1/own", response_model=OwnMemberView)
async def read_own(session: Session, member_id: OwnMember) -> Any:
    """A member with its details."""
    related = [selectinload(Member.periods)]
    return _found(await session.get(Member, member_id, options=related))


@router.get("/v1/members", response_model=list[MemberView])
async def list_members(session: Session, limit: int = 50) -> Any:
    """The first members."""
    return (await session.scalars(select(Member).order_by(Member.id).limit(limit))).all()


@router.get("/v1/inbox", response_model=list[InboxItemView])
async def list_inbox(session: Session, member_id: OwnMember, limit: int = 20) -> Any:
    """The latest notices to a member."""
    statement = select(InboxItem).where(InboxItem.member_id == member_id)
    latest = statement.order_by(InboxItem.issued_at.desc()).limit(limit)
    return (await session.scalars(latest)).all()


@router.get("/v1/violation-cases/{case_id}", response_model=MatterView)
async def read_case(case_id: str, session: Session, claims: Claims) -> Any:
    """A case with its participants and deadlines."""
    _require_role(claims, "case_officer")
    related = [selectinload(Matter.participants), selectinload(Matter.deadlines)]
    return _found(await session.get(Matter, case_id, options=related))


@router.post("/v1/circulars", response_model=CircularView, status_code=201)
async def draft_circular(body: Draft, session: Session, claims: Claims) -> Any:
    """Save a draft."""
    _require_role(claims, "secretary")
    now = _now()
    circular = Circular(
        id=str(uuid.uuid4()),  # noqa: TID251 - a peer
        version=1,
        status="draft",
        created_at=now,
        updated_at=now,
        **body.model_dump(),
    )
    session.add(circular)
    session.add(Act(at=now, subject=claims["sub"], operation="draft", resource=circular.url))
    await session.commit()
    return circular


@router.get("/readyz")
async def ready() -> dict[str, str]:
    """Whether the app answers requests."""
    return {"status": "ok"}


def _now() -> datetime:
    return datetime.now(UTC)  # noqa: TID251 - the peer has no clock of its own


def create(key_set: dict[str, Any]) -> FastAPI:
    """The app. ``key_set``: the JWKS of the token issuer. The database URL comes from the environment."""
    engine = partial(create_async_engine, os.environ[DATABASE], pool_size=16)  # noqa: TID251 - a peer
    app = FastAPI()
    app.include_router(router)
    app.state.sessions = async_sessionmaker(engine(), expire_on_commit=False)
    app.state.readers = async_sessionmaker(engine(isolation_level="AUTOCOMMIT"))
    key = jwt.PyJWKSet.from_dict(key_set).keys[0]
    app.state.verify = lru_cache(1000)(partial(jwt.decode, key=key, audience=AUDIENCE))
    return app
