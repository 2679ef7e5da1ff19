"""Normalization of names and titles for search."""

import pytest
from sqlalchemy import text
from sqlalchemy.ext.asyncio import create_async_engine

from tests.support.postgres import SEARCHABLE, TestPostgres


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        ("臺北澄嵐網絡（科技）有限公司", "台北澄岚网络科技有限公司"),
        ("北京 示例　(网络)，Co., Ltd.", "北京示例网络coltd"),
        ("9111 0108-Qty４５", "91110108qty45"),
        ("阿依古丽·买买提\u200b", "阿依古丽买买提"),
        ("「Ａｃｍｅ」 & Sons", "acmesons"),
        ("!", ""),
    ],
)
async def test_searchable_normalizes_script_width_case_and_punctuation(
    postgres: TestPostgres, typed: str, meant: str
) -> None:
    engine = create_async_engine(postgres.empty_database())
    async with engine.connect() as connection:
        await connection.exec_driver_sql(SEARCHABLE)
        found = await connection.scalar(text("SELECT searchable(:typed)"), {"typed": typed})
    await engine.dispose()
    assert found == meant
