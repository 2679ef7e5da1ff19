"""Registrars can search members by person or e-mail address, and can see their colleagues' actions."""

from deploy.demo.caller import path_of
from deploy.demo.member_list import invented_member_list
from shared.kernel.actor import Role
from tests.support.membership.office import MembershipOffice, particulars_of


async def test_a_registrar_finds_a_member_by_its_people_and_addresses(
    office: MembershipOffice,
) -> None:
    await office.member()
    wanted = office.unit()
    details = particulars_of(
        wanted, contact_email="info@wanted.example", legal_representative="欧阳兰"
    )
    wanted = await office.member(wanted, particulars=details)
    for words in ("info@wanted.example", "欧阳兰", wanted.chair, f"{wanted.name} INFO@WANTED"):
        found = await office.registrar.list_all(f"/v1/members?q={words}")
        assert [unit["id"] for unit in found] == [wanted.member_id], words
        if wanted.name not in words:
            assert await office.public.list_all(f"/v1/members?q={words}") == []


async def test_registrars_see_who_requested_an_import(office: MembershipOffice) -> None:
    colleague = office.app.as_("colleague", Role.REGISTRAR)

    job = await office.import_file(invented_member_list(1), dry_run=True)

    (listed,) = await colleague.list_all("/v1/imports")
    assert listed["id"] == job["id"]
    assert listed["requested_by"]["sub"] == "registrar"


async def test_only_registrars_see_who_decided_an_application(office: MembershipOffice) -> None:
    unit, colleague = office.unit(), office.app.as_("colleague", Role.REGISTRAR)

    application = await office.approved(unit)

    seen = await colleague.get(path_of(application))
    assert seen["decided_by"]["sub"] == "registrar"
    assert (await office.liaison(unit).get(path_of(application)))["decided_by"] is None


async def test_registrars_see_who_changed_a_member(office: MembershipOffice) -> None:
    unit, colleague = await office.member(), office.app.as_("colleague", Role.REGISTRAR)

    await office.cease(unit, "dissolution")

    acts = await colleague.list_all(f"/operations/membership/acts?resource={unit.path}")
    assert [(act["operation"], act["subject"]["sub"]) for act in acts] == [
        ("dissolve_member", "registrar")
    ]
