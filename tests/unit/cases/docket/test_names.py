"""The forms to which people shorten the name of an organization."""

from services.cases.docket.domain.name_words import COMMON_WORDS, PLACES
from services.cases.docket.domain.names import short_names


def test_every_listed_place_can_be_left_out() -> None:
    for place in PLACES:
        assert "青禾网络" in short_names(f"{place}青禾网络科技有限公司"), place


def test_a_name_of_common_words_is_not_shortened_beyond_its_place() -> None:
    for word in COMMON_WORDS:
        forms = short_names(f"北京{word}科技有限公司")
        assert all(form.startswith("北京") for form in forms), word


def test_the_name_of_a_person_is_not_shortened() -> None:
    assert short_names("欧阳文博先生") == set()
