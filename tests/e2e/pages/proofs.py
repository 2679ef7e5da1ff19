"""Proofs of the public log, as people get and check them."""

import shlex
from pathlib import Path

from typer.testing import CliRunner

from deploy.cli import app
from deploy.demo.caller import Caller
from shared.kernel.actor import Role
from tests.e2e.pages.cases import file_a_dispute
from tests.e2e.pages.notices import A_CIRCULAR
from tests.e2e.pages.visitor import Visitor
from tests.support.postgres import TestPostgres, raw_connection
from tests.support.topologies import Suite

PROOF, ORIGINAL = "Download the proof", "Download the original"


async def save(they: Visitor, link: str, folder: Path) -> None:
    """Save the file behind a link under the name that the page gives it."""
    async with they.page.expect_download() as saving:
        await they.page.get_by_role("link", name=link).click()
    file = await saving.value
    await file.save_as(folder / file.suggested_filename)


async def sign_checkpoint(suite: Suite, postgres: TestPostgres) -> None:
    """Sign a checkpoint of the public log now. Otherwise it takes a minute, and the timer looks only twice in it."""
    async with raw_connection(postgres.server.url("notifications", "notifications")) as connection:
        await connection.execute("UPDATE log_state SET signed_at = '-infinity'")
    operator = Caller(suite.http, suite.issuer.token(sub="dev:operator", roles=[Role.OPERATOR]))
    await operator.post("/v1/test-clock", {"seconds": 1})  # runs all timers


async def check_what_was_recorded(they: Visitor, folder: Path, postgres: TestPostgres) -> None:
    """A member checks a notice and a step in a dispute with the command that the page names. Then the original is changed."""
    await file_a_dispute(they, 2, "日志。")
    dispute = they.path
    await they.become("secretary")
    await they.open("/circulars")
    await they.do("Write a circular", {**A_CIRCULAR, "title.zh": "关于日志的通知"})
    await they.do("Issue")
    await they.become("member-a")
    await they.open("/inbox")
    await they.sees("关于日志的通知")
    await sign_checkpoint(they.suite, postgres)
    await they.follow("关于日志的通知")
    await they.sees(PROOF)
    await save(they, PROOF, folder)
    await save(they, ORIGINAL, folder)
    await they.follow("How to check")
    command = await they.page.locator("code", has_text="gongyue verify").inner_text()
    for name in ("proof.txt", "original.json"):
        command = command.replace(name, str(folder / name))
    _, *arguments = shlex.split(command)
    checked = CliRunner().invoke(app, arguments)
    assert checked.exit_code == 0, checked.output
    assert "The original is unchanged" in checked.output
    with (folder / "original.json").open("a") as original:
        original.write(" ")
    assert CliRunner().invoke(app, arguments).exit_code == 1
    await they.open(dispute)
    await save(they, PROOF, folder)
    keys = arguments[arguments.index("--key") :]
    about = ["--name", f"docket/{dispute.rpartition('/')[2]}/1"]
    checked = CliRunner().invoke(app, ["verify", str(folder / "proof.txt"), *keys, *about])
    assert checked.exit_code == 0, checked.output


async def find_the_proof_of_a_ballot(they: Visitor) -> None:
    """It is on the page of the result."""
    await they.become("public")
    await they.open("/proposals?status=promulgated")
    await they.follow_first(".proposal h2")
    await they.sees(PROOF)
