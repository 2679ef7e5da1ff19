"""A small server that was installed at an earlier release upgrades to the current code, and then to a signed release
or back.
"""

import pytest

from deploy.demo.member_list import invented_member_list
from tests.e2e.small.backup_sources import CSV
from tests.e2e.small.office import (
    CHINESE,
    ENGLISH,
    LI,
    NIGHT,
    ServerOperator,
    answers_since_0_4_0,
    first_answers,
    new_office,
    zone_at_noon,
)
from tests.e2e.small.published import ReleaseRepository
from tests.support.bare.sftp_server import SftpServer
from tests.support.deployment.publisher import SigningKey
from tests.support.deployment.releases import NEWEST
from tests.support.eventually import eventually

pytestmark = [pytest.mark.soak, pytest.mark.timeout(1200)]


async def import_members(office, officer, seed):
    """Import 20 members, and return the register's size and hash."""
    rows = invented_member_list(20, seed=seed)
    job = await officer.post("/v1/imports", content=rows, headers=CSV, expect=202)

    async def is_done():
        return (await officer.get(f"/v1/imports/{job['id']}"))["status"] == "done"

    await eventually(is_done)
    return await office.register_state()


@pytest.mark.parametrize("release", [NEWEST])
async def test_upgrade_from_and_rollback_to_the_previous_minor_release_keep_the_register(
    tmp_path, release
):
    published = ReleaseRepository(tmp_path / "published", first=release)
    with SftpServer(tmp_path / "place") as place:
        async with new_office(ENGLISH, published, "first", place) as office:
            await office.run_documented("/install", answers_since_0_4_0(office))
            officer, _ = await office.sign_in(LI)
            await office.publish("today")

            steps = [
                ("server upgrade", "today"),
                ("server back$", "first"),
                ("server upgrade", "today"),
            ]
            for seed, (command, expected_release) in enumerate(steps, start=1):
                register = await import_members(office, officer, seed)
                await office.run_documented(command)

                assert await office.running_release() == expected_release
                assert await office.register_state() == register
                await office.run_documented("server check")

            assert register[0] == 60, "each of the three imports adds 20 members"


async def assert_the_night_upgrades_and_keeps_the_data(office, officer):
    before = await import_members(office, officer, seed=1)
    await office.publish("today")
    await office.run(NIGHT)

    assert (await office.running_release(), await office.register_state()) == ("today", before)


async def assert_check_warns_of_unsigned_upgrades(office):
    screen = await office.run_documented("server check")
    assert "automatic upgrades are unsigned" in screen


async def assert_going_back_keeps_the_data_and_accepts_more(office, officer):
    before = await import_members(office, officer, seed=2)

    await office.run_documented("server back$")

    assert (await office.running_release(), await office.register_state()) == ("first", before)
    assert (await import_members(office, officer, seed=3))[0] == 60, "three imports of 20 members"
    await office.run_documented("server check")


async def assert_the_old_release_no_longer_upgrades_at_night(office):
    await office.publish("next")
    await office.run(NIGHT)
    assert await office.running_release() == "first", "it cannot verify signatures"


async def test_a_server_of_4706886b_upgrades_at_night_and_goes_back(tmp_path):
    published = ReleaseRepository(tmp_path / "published", first="4706886b")
    with SftpServer(tmp_path / "place") as place:
        async with new_office(ENGLISH, published, "first", place) as office:
            office.server.write_file("/etc/gongyue/env", f"GONGYUE_ZONE={zone_at_noon()}\n")
            await office.run_documented("/install", first_answers(office, is_first=False))
            officer, _ = await office.sign_in(LI)

            await assert_the_night_upgrades_and_keeps_the_data(office, officer)
            await assert_check_warns_of_unsigned_upgrades(office)

            await office.run_documented("change upgrades", office.signed_upgrades())
            await assert_going_back_keeps_the_data_and_accepts_more(office, officer)
            await assert_the_old_release_no_longer_upgrades_at_night(office)


async def test_a_server_with_the_publishers_key_installs_only_a_signed_release(tmp_path):
    published = ReleaseRepository(tmp_path / "published", first="4706886b")
    with SftpServer(tmp_path / "place") as place:
        async with new_office(CHINESE, published, "first", place) as office:
            office.server.write_file("/etc/gongyue/env", f"GONGYUE_ZONE={zone_at_noon()}\n")
            await office.run_documented("/install", first_answers(office, is_first=False))
            await office.publish("today")
            await office.run(NIGHT)
            await upgrade_only_with_a_signature(office, SigningKey(tmp_path / "other-key"))


async def upgrade_only_with_a_signature(office: ServerOperator, other_key: SigningKey) -> None:
    assert "自动升级不验证签名" in await office.run_documented("server check")
    await office.run_documented(
        "change upgrades", [("at night", "no"), office.signed_upgrades()[1]]
    )
    assert "不验证签名" not in await office.run_documented("server check")
    await office.publish("next")
    await office.run(NIGHT)
    assert "未通过验证" in office.mails.to(LI)[-1]["Subject"]
    await office.run_documented(
        "change upgrades", [("at night", "yes"), ("keep the current key", "")]
    )
    built = office.server.root / "opt/gongyue" / office.published.commits["next"]

    async def is_rejected(reason: str) -> None:
        await office.run(NIGHT, status=1)
        assert reason in office.mails.to(LI)[-1].get_content()
        assert reason in await office.run_documented("server upgrade", status=1)
        assert (await office.running_release(), built.exists()) == ("today", False)

    await is_rejected("it has no signed tag v90.0.1")
    office.sign("v90.0.1", "next", other_key)
    await is_rejected("is not signed with the publisher's key")
    office.sign("v90.0.1", "between")
    await is_rejected("was made for another commit")
    office.sign("v90.0.1", "next")
    await office.run(NIGHT)
    assert "已升级" in office.mails.to(LI)[-1]["Subject"]
    assert (await office.running_release(), built.exists()) == ("next", True)
