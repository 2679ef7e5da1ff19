"""All routers of the notifications service, in the order in which their paths are matched."""

from services.notifications.association import api as association
from services.notifications.circulars import api as circulars
from services.notifications.delivery import api as delivery
from services.notifications.inbox.api import emails, messages, preferences, receipts, replies
from services.notifications.mail import api as mail
from services.notifications.overview.store import FIGURES, agenda_items, find_personal
from services.notifications.petitions import api as petitions
from shared.http.access.rules import Access
from shared.http.routes.figures import figures_router
from shared.http.routes.pending import agenda_with_approvals
from shared.http.routes.personal import personal_router
from shared.kernel.actor import Role, Scope
from shared.stores.roster.mandates import represented_lookup

READERS = Access(roles=frozenset({Role.SECRETARY}), scope=Scope.CIRCULARS, former=True)

ROUTERS = (
    circulars.numbers_router,
    circulars.router,
    circulars.documents_router,
    circulars.blocking_router,
    circulars.supplements_router,
    messages.router,
    preferences.router,
    messages.notice_router,  # after the fixed paths, which would match as a notice's id
    mail.router,
    receipts.router,
    replies.router,
    emails.router,
    delivery.router,
    delivery.deliveries_router,
    mail.mailbox_router,
    delivery.event_types_router,
    petitions.router,
    association.router,
    agenda_with_approvals("notifications", READERS, agenda_items, represented_lookup()),
    personal_router("notifications", find_personal),
    figures_router("notifications", FIGURES),
)
