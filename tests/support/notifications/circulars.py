"""Waiting for imported members to reach the notifications service."""

from tests.support.eventually import eventually


async def wait_until_circular_reaches(secretary, draft, members):
    """Wait until the preview of ``draft`` counts ``members`` addressees.

    An import is done before the other services have handled its last batch.
    """

    async def reaches_all():
        return (await secretary.get(f"/v1/circulars/{draft['id']}/preview"))["reach"] == members

    await eventually(reaches_all)
