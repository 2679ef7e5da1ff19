"""The rows of an amendment editor that was open while the text was imported again."""

from dataclasses import replace

from services.portal.client.amendments.proposals import ProposedTextChange
from services.portal.client.lookups import Convention, Provision, Rulebook, Version
from services.portal.client.models import Text
from services.portal.views.proposals.amendment import Amendment
from services.portal.views.proposals.outdated_rows import correct_rows


def editor_of(zh: str) -> Amendment:
    article = Provision.model_construct(id="art_1", texts=Text(zh=zh))
    version = Version.model_construct(version=1)
    text = Convention.model_construct(version=version, binding="zh", provisions=[article])
    return Amendment(text, Rulebook.model_construct(entries=[]))


def test_the_box_gets_the_imported_wording_with_the_authors_beside_it() -> None:
    opened = editor_of("期限为二年。").values_of(ProposedTextChange(kind="replace", id="art_1"))
    typed = replace(opened, texts="期限为二年。\n应当公告。")

    corrected = correct_rows(editor_of("期限为五年。"), [typed], [])

    (row,) = corrected.changes
    assert (row.texts, row.own_texts) == ("期限为五年。", typed.texts)
    assert corrected.needs_review
