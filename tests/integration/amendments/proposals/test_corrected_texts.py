"""A draft undoes no corrected translation and no repeated import, although both keep the version's number."""

from deploy.demo.caller import path_of
from tests.support.amendments.convention_changes import IMPORTS
from tests.support.amendments.office import AmendmentsOffice, Json, a_draft

DRAFTS = "/v1/proposal-drafts"


async def translate(office: AmendmentsOffice, text: str, provision: str = "art_5") -> None:
    body = {"provision_id": provision, "text": text, "reasons": "更正译文。"}
    await office.secretary.post("/v1/convention/translations", body, 201)


def translating(en: str) -> Json:
    return a_draft(
        changes=[{"kind": "replace", "id": "art_5", "texts": {"zh": "新的。", "en": en}}]
    )


async def draft_before_correction(office: AmendmentsOffice, en: str) -> Json:
    await translate(office, "Two days.\nPublish it.")
    draft = await office.secretary.post(DRAFTS, translating(en), 201)
    await translate(office, "Two years.\nPublish it.")
    return draft


async def rebase(office: AmendmentsOffice, draft: Json) -> Json:
    body = {"base_version": 1, "changes": draft["changes"], "written_at": draft["updated_at"]}
    return await office.secretary.post(f"{DRAFTS}/rebase", body)


async def test_a_draft_that_would_undo_a_corrected_translation_cannot_be_submitted(
    office: AmendmentsOffice,
) -> None:
    draft = await draft_before_correction(office, "Two days.\nPublish it soon.")

    refused = await office.secretary.post(f"{path_of(draft)}/submission", {}, 409)

    assert refused["code"] == "base_outdated"


async def test_a_draft_stays_outdated_at_a_new_address(office: AmendmentsOffice) -> None:
    draft = await draft_before_correction(office, "Two days.\nPublish it soon.")

    moved = await office.secretary.post(f"{path_of(draft)}/new-address", {}, 201)

    assert moved["is_outdated"]


async def test_saving_a_draft_again_keeps_the_corrected_paragraph(office: AmendmentsOffice) -> None:
    own = "Two days.\nPublish it soon."
    draft = await draft_before_correction(office, own)

    saved = await office.secretary.put(path_of(draft), translating(own))

    assert saved["changes"][0]["texts"]["en"] == "Two years.\nPublish it soon."
    assert not saved["is_outdated"]


async def test_a_translation_of_the_corrected_paragraph_is_not_merged(
    office: AmendmentsOffice,
) -> None:
    draft = await draft_before_correction(office, "Three days.\nPublish it.")

    rebased = await rebase(office, draft)

    assert rebased["changes"][0]["texts"] == {"zh": "新的。", "en": None}


async def test_a_correction_of_another_provision_does_not_outdate_a_draft(
    office: AmendmentsOffice,
) -> None:
    draft = await office.secretary.post(DRAFTS, translating("New."), 201)

    await translate(office, "Other words.", "art_6")

    assert "submission" in (await office.secretary.get(path_of(draft)))["allowed_actions"]


async def published_after_correction(office: AmendmentsOffice, en: str) -> Json:
    await office.members(1)
    await translate(office, "Two days.\nPublish it.")
    proposal = await office.adopt(translating(en))
    await translate(office, "Two years.\nPublish it.")

    (await office.promulgate(proposal)).raise_for_status()
    (article,) = (await office.secretary.get("/v1/convention/articles/5?version=2"))["provisions"]
    return article


async def test_publishing_a_proposal_keeps_a_paragraph_that_was_corrected_since(
    office: AmendmentsOffice,
) -> None:
    article = await published_after_correction(office, "Two days.\nPublish it soon.")

    assert article["texts"] == {"zh": "新的。", "en": "Two years.\nPublish it soon."}


async def test_a_correction_that_conflicts_with_a_proposal_stays_and_is_marked_as_outdated(
    office: AmendmentsOffice,
) -> None:
    article = await published_after_correction(office, "Two days at most.\nPublish it.")

    assert article["texts"] == {"zh": "新的。", "en": "Two years.\nPublish it."}
    assert article["is_translation_older"]


async def draft_before_import(office: AmendmentsOffice) -> Json:
    def with_term(term: str) -> Json:
        text = f"第一条 守法。\n第二条 期限为{term}。"
        return {"title": {"zh": "公约"}, "text": text, "in_force_on": "2020-01-01"}

    await office.secretary.post(IMPORTS, with_term("二年"), 201)
    draft = await office.secretary.post(DRAFTS, a_draft("art_2", "期限为二年。\n应当公告。"), 201)
    await office.secretary.post(IMPORTS, with_term("五年"), 201)
    return draft


async def test_a_draft_from_before_an_import_cannot_be_submitted(empty: AmendmentsOffice) -> None:
    draft = await draft_before_import(empty)

    refused = await empty.secretary.post(f"{path_of(draft)}/submission", {}, 409)

    assert refused["code"] == "base_outdated"
    assert (await empty.secretary.get(path_of(draft)))["is_outdated"]


async def test_a_change_from_before_an_import_is_a_conflict(empty: AmendmentsOffice) -> None:
    rebased = await rebase(empty, await draft_before_import(empty))

    assert rebased["conflicts"] == ["art_2"]
    assert rebased["changes"][0]["texts"]["zh"] == "期限为五年。"
