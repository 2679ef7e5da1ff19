"""The CPU time of one e-mail to a representative and to a contact address, compared with plain aiosmtplib loops.

This is the main job without webhooks. The notifications worker and PostgreSQL count, from queueing to recording.
A last part measures how fast the e-mails reach a mail server that is as far away as a hosted one.
"""

import time
from collections.abc import Awaitable, Callable, Sequence
from functools import partial

from tests.bench.goal import Figure, Measured, Ratio, size
from tests.bench.mail_server import ReceivedEmail, mail_server
from tests.bench.main_job.installation import SENDING_WORKER, MailLink
from tests.bench.main_job.members import new_members
from tests.bench.main_job.publication import POSTGRESQL, publish_result
from tests.bench.peers import emails as peer_emails
from tests.bench.servers import Servers

EMAILS = size(1_000, 10)
PEER_EMAILS = 300
"""The peer has no queue, so its time for each e-mail does not depend on their number."""

CHARGED = (SENDING_WORKER, POSTGRESQL)

DISTANT_LINKS = {
    MailLink(round_trip=0.035, connections=3): size(300, 4),
    MailLink(round_trip=0.035, connections=20): size(1_000, 4),
}
"""The number of e-mails for each way to a distant mail server."""


async def measure(servers: Servers) -> Measured:
    """Measure milliseconds of CPU time for each e-mail, and the e-mails per second to a distant server."""
    ratios = []
    counts = []
    figures = []
    for recipient, is_contact in (("representative", False), ("contact address", True)):
        members = new_members(EMAILS, has_contact_address=is_contact, has_webhook=False)
        publication = await publish_result(servers, members)

        what = f"e-mail to a {recipient}"
        ours = [publication.cpu_ms_per_member(*CHARGED)]
        peers = await _peers_ms_per_email(publication.arrivals.emails[:PEER_EMAILS])
        ratios += [
            Ratio(what=what, unit="CPU ms", ours=ours, peer=peer, peers=[milliseconds])
            for peer, milliseconds in peers.items()
        ]
        counts += publication.arrivals.counts
        figures += [
            Figure(f"{what}, {name}", "CPU ms", [publication.cpu_ms_per_member(name)])
            for name in CHARGED
        ]

    for link, count in DISTANT_LINKS.items():
        distant = await _measure_distant(servers, link, count)
        counts += distant.counts
        figures += distant.figures
    return Measured(ratios, counts, figures)


async def _measure_distant(servers: Servers, link: MailLink, count: int) -> Measured:
    """Send half of the e-mails to contact addresses, and half to representatives."""
    members = [
        *new_members(count // 2, has_contact_address=True, has_webhook=False),
        *new_members(count // 2, has_contact_address=False, has_webhook=False),
    ]
    publication = await publish_result(servers, members, link)

    seconds = max(email.at for email in publication.arrivals.emails) - publication.requested_at
    what = f"{link.round_trip * 1000:.0f} ms for each round trip, {link.connections} connections"
    figures = [
        Figure(what, "e-mails/s", [count / seconds]),
        Figure(f"{what}, for each e-mail", "CPU ms", [publication.cpu_ms_per_member(*CHARGED)]),
    ]
    return Measured(counts=publication.arrivals.counts, figures=figures)


async def _peers_ms_per_email(sent: Sequence[ReceivedEmail]) -> dict[str, float]:
    """Let each peer send the e-mails that the worker has sent."""
    drafts = [peer_emails.Draft.parse(email.content) for email in sent]
    prebuilt = [(email.recipient, email.content.encode()) for email in sent]
    peers: dict[str, Callable[[str], Awaitable[None]]] = {
        "aiosmtplib loop": partial(peer_emails.send, drafts=drafts),
        "prebuilt bytes": partial(peer_emails.send_prebuilt, sender="a@b.example", emails=prebuilt),
    }

    milliseconds = {}
    async with mail_server(delay=0) as url:
        for name, send in peers.items():
            begun = time.process_time()
            await send(url)
            milliseconds[name] = (time.process_time() - begun) * 1000 / len(sent)
    return milliseconds
