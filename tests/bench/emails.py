"""The CPU time of one e-mail to a representative and to a contact address, compared with a plain aiosmtplib loop.

This is the main job without webhooks. The notifications worker and PostgreSQL count, from queueing to recording.
"""

import time
from collections.abc import Sequence

from tests.bench.goal import Figure, Measured, Ratio, size
from tests.bench.mail_server import ReceivedEmail, mail_server
from tests.bench.main_job.installation import SENDING_WORKER
from tests.bench.main_job.members import new_members
from tests.bench.main_job.publication import POSTGRESQL, publish_result
from tests.bench.peers import emails as peer_emails
from tests.bench.servers import Servers

EMAILS = size(1_000, 10)
PEER_EMAILS = 300
"""The peer has no queue, so its time for each e-mail does not depend on their number."""

CHARGED = (SENDING_WORKER, POSTGRESQL)


async def measure(servers: Servers) -> Measured:
    """Measure milliseconds of CPU time for each e-mail."""
    ratios = []
    counts = []
    figures = []
    for recipient, is_contact in (("representative", False), ("contact address", True)):
        members = new_members(EMAILS, has_contact_address=is_contact, has_webhook=False)
        publication = await publish_result(servers, members)

        ratio = Ratio(
            what=f"e-mail to a {recipient}",
            unit="CPU ms",
            ours=[publication.cpu_ms_per_member(*CHARGED)],
            peer="aiosmtplib loop",
            peers=[await _peer_ms_per_email(publication.arrivals.emails[:PEER_EMAILS])],
        )
        ratios.append(ratio)
        counts += publication.arrivals.counts
        figures += [
            Figure(f"{ratio.what}, {name}", ratio.unit, [publication.cpu_ms_per_member(name)])
            for name in CHARGED
        ]
    return Measured(ratios, counts, figures)


async def _peer_ms_per_email(sent: Sequence[ReceivedEmail]) -> float:
    """Let the peer build and send the e-mails that the worker has sent."""
    drafts = [peer_emails.Draft.parse(email.content) for email in sent]
    async with mail_server(delay=0) as url:
        begun = time.process_time()
        await peer_emails.send(url, drafts)
        return (time.process_time() - begun) * 1000 / len(drafts)
