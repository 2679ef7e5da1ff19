"""All routers of the notifications service, in the order in which their paths are matched."""

from services.notifications.association import api as association
from services.notifications.circulars import api as circulars
from services.notifications.delivery import api as delivery
from services.notifications.inbox import api as inbox
from services.notifications.mail import api as mail
from services.notifications.overview.store import FIGURES, agenda_items, find_personal
from services.notifications.petitions import api as petitions
from shared.db.mandates import represented_lookup
from shared.http.access import Access
from shared.http.routes.figures import figures_router
from shared.http.routes.pending import agenda_with_approvals
from shared.http.routes.personal import personal_router
from shared.kernel.actor import Role, Scope

READERS = Access(roles=frozenset({Role.SECRETARY}), scope=Scope.CIRCULARS, former=True)

ROUTERS = (
    circulars.numbers_router,
    circulars.router,
    circulars.documents_router,
    circulars.blocking_router,
    circulars.supplements_router,
    inbox.router,
    mail.router,
    inbox.notices_router,
    inbox.replies_router,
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
