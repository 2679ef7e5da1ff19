"""After a switchover behind one address, a service leaves the server that has become read-only."""

import pytest

from services.membership.service import membership
from services.membership.settings import MembershipSettings
from shared.kernel.actor import Role
from shared.messaging.memory import MemoryBus
from shared.service.background import ServicePart
from tests.support.office import migrated_service
from tests.support.suite import running

OFFICER = {"name": "王芳", "account": "wang"}


@pytest.fixture
async def api(postgres):
    """An API whose open connection refuses writes, while new connections accept them."""
    service = await migrated_service(postgres, membership, MembershipSettings)
    async with running(service, MemoryBus(), parts={ServicePart.API}) as api:
        async with api.database.read() as db:
            await db.rows("SELECT set_config('default_transaction_read_only', 'on', false)")
        yield api


async def test_a_write_gets_503_and_its_repetition_reaches_the_new_primary(api):
    registrar = api.as_("li", Role.REGISTRAR)

    refused = await registrar.request("POST", "/v1/officers", OFFICER)
    repeated = await registrar.request("POST", "/v1/officers", OFFICER)

    assert refused.status_code == 503
    assert repeated.status_code < 500


async def test_the_readiness_probe_notices_it_without_a_write(api):
    statuses = [(await api.http.get("/readyz")).status_code for _ in range(2)]

    assert statuses == [503, 200]
