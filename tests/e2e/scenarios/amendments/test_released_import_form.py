"""An import form that was opened before an upgrade works as it said it would."""

import pytest

from shared.kernel.actor import Role
from tests.support.deployment.topologies import embedded
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import PortalClient
from tests.support.postgres import TestPostgres

TEXT = {"title_zh": "物流公约", "text": "第一条 守法。\n第二条 诚信。"}


@pytest.mark.slow
async def test_a_form_of_release_0_6_0_takes_a_blank_day_as_today(postgres: TestPostgres) -> None:
    async with embedded(postgres) as suite:
        secretary = PortalClient(suite, "s", Role.SECRETARY)
        form = HtmlForm(await secretary.submit("/convention/imports", TEXT))
        del form.values["requires_day"]

        await secretary.follow(await secretary.send(form, {"press": "import", "division": "none"}))

        today = (await secretary.api.get("/v1/register"))["as_of"]
        assert (await secretary.api.get("/v1/convention"))["version"]["in_force_on"] == today
