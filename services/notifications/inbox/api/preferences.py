"""Routes under ``/v1/inbox`` to mute categories, and to turn e-mails on and off."""

from typing import Annotated

from fastapi import APIRouter, Depends, Path

from services.notifications.context import CurrentContext
from services.notifications.inbox.api.dependencies import ADDRESSEES, BY_ROLE, MEMBERS
from services.notifications.inbox.schemas import (
    Mute,
    MutedOut,
)
from services.notifications.mail.schemas import OfficerEmailOut, WriteTo
from services.notifications.mail.store import officer_emails
from services.notifications.mail.usecases import unsubscription
from services.notifications.mail.usecases.officer_emails import subscribe_officer
from services.notifications.notices.store import muting
from shared.http.access.rules import PUBLIC_ACCESS
from shared.http.bodies.reading import BodyRule
from shared.http.declarations import declares
from shared.http.route import ServiceRoute
from shared.kernel.errors import NotFound

router = APIRouter(prefix="/v1/inbox", tags=["Read the inbox"], route_class=ServiceRoute)


@router.get(
    "/muted", dependencies=[Depends(ADDRESSEES)], summary="Get your unit's muted notice categories"
)
async def read_muted(ctx: CurrentContext) -> MutedOut:
    """Returns the notice categories that your unit has muted, for its inbox and for e-mail."""
    return MutedOut.of(await muting.muted_by(ctx.db, ctx.own_member))


@router.put(
    "/muted", dependencies=[Depends(MEMBERS)], summary="Set your unit's muted notice categories"
)
async def mute_categories(body: Mute, ctx: CurrentContext) -> MutedOut:
    """Replaces your unit's muted categories. Only optional categories can be muted. All others are mandatory (Art. 19).

    The setting applies to all of the unit's representatives, and also resets what they have unsubscribed from through
    links in e-mails. Muted notices remain in the archive. Webhook endpoints have their own filters.
    """
    await muting.replace_muted(ctx.tx, ctx.own_member, body.by_channel())
    return await read_muted(ctx)


@router.get(
    "/email",
    dependencies=[Depends(BY_ROLE)],
    summary="Get the address for your notification e-mails as an officer",
)
async def read_officer_email(ctx: CurrentContext) -> OfficerEmailOut:
    """Returns the address at which you, as an officer, are notified of unread notices by e-mail. The address is null if
    you receive no such e-mail.
    """
    return OfficerEmailOut.of(await officer_emails.address_of(ctx.db, ctx.actor))


@router.put(
    "/email",
    dependencies=[Depends(BY_ROLE)],
    summary="Set the address for your notification e-mails as an officer",
)
async def set_officer_email(body: WriteTo, ctx: CurrentContext) -> OfficerEmailOut:
    """Subscribes you, as an officer, to an e-mail on working-day mornings when your roles have unread notices. The
    e-mail contains no details. A new address replaces the previous one.

    Officers who use the built-in e-mail sign-in receive it at their sign-in address without this call, and it follows
    changes to their roles. With an external identity provider, it covers the roles that you have when you make this
    call.
    """
    await subscribe_officer(ctx.tx, ctx.actor, body.email)
    return await read_officer_email(ctx)


@router.delete(
    "/email",
    dependencies=[Depends(BY_ROLE)],
    status_code=204,
    summary="Turn off your officer notification e-mails",
)
async def end_officer_email(ctx: CurrentContext) -> None:
    """Unsubscribes you, as an officer, from the e-mail about unread notices. Notices still arrive in your inbox."""
    await officer_emails.unsubscribe_officer(ctx.tx, ctx.own_subject)


@router.post(
    "/unsubscriptions/{token}",
    dependencies=[Depends(PUBLIC_ACCESS), Depends(BodyRule(1024, media_types=(), raw=True))],
    status_code=204,
    summary="Unsubscribe with the link in an e-mail",
)
@declares(NotFound)
async def unsubscribe(
    token: Annotated[str, Path(pattern="^[A-Za-z0-9_=-]{40,200}$")], ctx: CurrentContext
) -> None:
    """Handles a one-click unsubscribe request from an e-mail client (RFC 8058). Depending on the token, it mutes e-mail
    for one notice category or turns off an officer's notification e-mails.

    Notices still arrive in the inbox.
    """
    await unsubscription.unsubscribe(ctx.tx, ctx.keyring, token)
