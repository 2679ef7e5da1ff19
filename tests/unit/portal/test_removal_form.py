"""Which webhooks the form for removing a system or colleague ticks, and what it says about their authors."""

import httpx
import pytest

from services.portal.api import Api, Visitor
from services.portal.client.membership.representatives import Account, Representative
from services.portal.client.notifications.webhooks import Endpoint
from services.portal.views.members.removing import RemovalForm
from services.portal.web.i18n import using_language

HOLDER = Account(issuer="https://id.example", sub="holder")
OTHER = Account(issuer="https://id.example", sub="other")


@pytest.mark.parametrize(
    ("kind", "set_by", "author", "is_ticked", "hint"),
    [
        ("machine", "system", HOLDER, True, "Set by OA"),
        ("machine", "system", OTHER, False, "Set by another system"),
        ("machine", "person", None, False, "Set by another representative"),
        ("machine", None, None, False, "It is not known"),
        ("entrusted", "person", HOLDER, True, "Set by OA"),
        ("entrusted", "person", OTHER, False, "Set by another representative"),
        ("entrusted", "person", None, False, "It is not known"),
        ("entrusted", "system", OTHER, False, "Set by a system"),
    ],
)
def test_only_the_holders_own_webhook_is_ticked(kind, set_by, author, is_ticked, hint):
    webhook = Endpoint.model_construct(
        id="whe_1",
        target_url="https://vendor.example/in",
        description=None,
        url_set_by=set_by,
        url_set_by_system=author if set_by == "system" else None,
        url_set_by_person=author if set_by == "person" else None,
    )
    with using_language("en"):
        form = RemovalForm(Api(httpx.AsyncClient(), Visitor(), "en"), None, "", {})
        form.offer([webhook], Representative.model_construct(subject=HOLDER, kind=kind, name="OA"))

    assert form.stop.is_selected(webhook.id) == is_ticked
    assert form.stop.options[webhook.id].hint.startswith(hint)
