"""The order of Chinese names."""

import pytest

from services.membership.members.domain.pinyin import sort_keys, spelling_for_sorting


def in_order(names):
    return [name for _key, name in sorted(zip(sort_keys(names), names, strict=True))]


@pytest.mark.parametrize(
    "expected",
    [
        pytest.param("北京 重庆 大同 中原 重工", id="a word decides the reading"),
        pytest.param("北京 长隆 大同 温州 厦华 扬州 曾记", id="the reading that names use"),
        pytest.param("北京 朝阳 大同", id="Chaoyang"),
        pytest.param("昆明 漯河 南京", id="Luohe"),
        pytest.param("深圳市长城 深圳市大地", id="a name after a city"),
        pytest.param("湖南省长沙 湖南省大地", id="a name after a province"),
        pytest.param("安吉县长虹 安吉县大地", id="a name after a county"),
        pytest.param("惠州长城 惠州大地", id="a name after a prefecture"),
        pytest.param("虎门镇长城 虎门镇大地", id="a name after a town"),
        pytest.param("西安 先锋 香山", id="syllable by syllable"),
        pytest.param("山东 陕西 汕头", id="by tone"),
        pytest.param("江苏 江西", id="by the second character"),
        pytest.param("360安全 abc网络 阿里", id="digits and letters first"),
    ],
)
def test_names_are_in_pinyin_order(expected):
    names = expected.split()

    assert in_order(names[::-1]) == names


def test_names_with_the_same_first_character_stay_together():
    first_characters = [name[0] for name in in_order(["佳安", "嘉禾", "佳信", "嘉越"])]

    assert "".join(first_characters) in ("佳佳嘉嘉", "嘉嘉佳佳")


def test_every_character_of_gb2312_has_a_reading():
    codes = [bytes([row, cell]) for row in range(0xB0, 0xF8) for cell in range(0xA1, 0xFF)]
    characters = [code.decode("gb2312") for code in codes if not b"\xd7\xf9" < code < b"\xd8"]

    keys = sort_keys(characters)

    assert len(keys) == 6763
    assert [key for key in keys if not "a" <= key[0] <= "z"] == []


def test_key_of_a_long_name_fits_into_a_cursor():
    (key,) = sort_keys(["庄" * 200])

    assert len(key.encode()) < 1000


def test_simplified_character_is_not_read_as_the_traditional_form_of_another():
    searchable = {"乾": "干", "廣": "广", "（": "", "A": "a"}

    assert spelling_for_sorting("乾廣（A", searchable) == "乾广a"
