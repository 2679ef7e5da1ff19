"""Which webhooks the form for disconnecting a system ticks, and what it says about their authors."""

import httpx
import pytest

from services.portal.api import Api, Visitor
from services.portal.client.membership.representatives import Account, Representative
from services.portal.client.notifications.webhooks import Endpoint
from services.portal.views.members.disconnecting import DisconnectionForm
from services.portal.web.i18n import using_language

VENDOR = Account(issuer="https://id.example", sub="vendor")
OTHER = Account(issuer="https://id.example", sub="other")


@pytest.mark.parametrize(
    ("set_by", "author", "is_ticked", "hint"),
    [
        ("system", VENDOR, True, "This system"),
        ("system", OTHER, False, "Another system"),
        ("person", None, False, "A person"),
        (None, None, False, "It is not known"),
    ],
)
def test_only_the_systems_own_webhook_is_ticked(set_by, author, is_ticked, hint):
    webhook = Endpoint.model_construct(
        id="whe_1",
        target_url="https://vendor.example/in",
        description=None,
        url_set_by=set_by,
        url_set_by_system=author,
    )
    with using_language("en"):
        form = DisconnectionForm(Api(httpx.AsyncClient(), Visitor(), "en"), None, "", {})
        form.offer([webhook], Representative.model_construct(subject=VENDOR))

    assert form.stop.is_selected(webhook.id) == is_ticked
    assert form.stop.options[webhook.id].hint.startswith(hint)
