"""Generates a list of fictitious companies with valid identifiers. The same seed always produces the same list."""

import csv
import io
import random

from stdnum.cn import uscc

SECTORS = (
    ("access_service", "通信有限公司", "Communications Co., Ltd."),
    ("application_service", "网络科技有限公司", "Network Technology Co., Ltd."),
    ("information_service", "信息技术有限公司", "Information Technology Co., Ltd."),
    ("product_maker", "软件股份有限公司", "Software Corp."),
    ("resource_developer", "数据服务有限公司", "Data Services Co., Ltd."),
    ("research_education_service", "互联网研究院", "Internet Research Institute"),
    ("venue_operator", "网吧连锁有限公司", "Internet Cafe Chain Co., Ltd."),
)
CITIES = (("北京", "Beijing"), ("上海", "Shanghai"), ("广州", "Guangzhou"), ("成都", "Chengdu"))
NAMES = (
    ("远", "yuan"),
    ("通", "tong"),
    ("星", "xing"),
    ("云", "yun"),
    ("嘉", "jia"),
    ("海", "hai"),
)
PEOPLE = ("张敏", "王磊", "李娜", "刘洋", "陈静", "杨帆")
DISTRICTS = ("110108", "310115", "440305", "510107")
CODE_CHARACTERS = "0123456789ABCDEFGHJKLMNPQRTUWXY"
SEED = 31
COLUMNS = (
    "legal_name_zh",
    "legal_name_en",
    "identifier",
    "sectors",
    "legal_representative",
    "contact_email",
    "acceded_on",
)


def invented_identifier(rng: random.Random) -> str:
    """Generate a random unified social credit code: 18 characters, with a valid check digit."""
    body = "".join(rng.choice(CODE_CHARACTERS) for _ in range(9))
    stem = f"91{rng.choice(DISTRICTS)}{body}"
    return stem + str(uscc.calc_check_digit(stem))


def invented_member_list(count: int, seed: int = SEED) -> bytes:
    """Generate a UTF-8 CSV file for the member import, with a header and ``count`` fictitious companies.

    Lists generated from different seeds have no company name in common.
    """
    rng = random.Random(seed)
    out = io.StringIO()
    writer = csv.writer(out)
    writer.writerow(COLUMNS)

    for number in range(1, count + 1):
        sector, form_zh, form_en = rng.choice(SECTORS)
        city_zh, city_en = rng.choice(CITIES)
        first_zh, first_en = rng.choice(NAMES)
        second_zh, second_en = rng.choice(NAMES)
        serial = f"{number:04}" if seed == SEED else f"{number:04}S{seed}"
        writer.writerow(
            (
                f"{city_zh}{first_zh}{second_zh}{serial}{form_zh}",
                f"{city_en} {(first_en + second_en).capitalize()} {serial} {form_en}",
                invented_identifier(rng),
                sector,
                rng.choice(PEOPLE),
                f"liaison{number:04}@unit{number:04}.example",
                f"{rng.randint(2002, 2025)}-{rng.randint(1, 12):02}-{rng.randint(1, 28):02}",
            )
        )
    return out.getvalue().encode()
