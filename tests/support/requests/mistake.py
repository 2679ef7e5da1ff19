"""Factories of valid requests for the operations that correct mistakes. Each needs a second officer's approval."""

from deploy.demo.caller import if_match, path_of
from tests.support.requests.member import post
from tests.support.requests.world import Request, Who, World

REFUSAL = {"ground": "not_a_practitioner", "reasons": "经营范围不符。"}
WHY = {"reasons": "误操作。"}


async def block_circular(world: World) -> Request:
    return post(f"{path_of(await world.circular('issue'))}/blocking", Who.SECRETARY, WHY)


async def block_circular_document(world: World) -> Request:
    path, secretary = path_of(await world.circular()), world.as_(Who.SECRETARY)
    file = await secretary.post(f"{path}/documents?title=a.pdf", content=b"%PDF-1.7", expect=201)
    await secretary.post(f"{path}/issue", headers={"If-Match": "*"})
    return post(f"{path}/documents/{file['id']}/blocking", Who.SECRETARY, WHY)


async def correct_answer(world: World) -> Request:
    asked = {"title": "统一接口", "text": "请反映。"}
    made = await world.as_(Who.FULL).post("/v1/petitions", asked, expect=201)
    answer = {"petitions": [made["id"]], "text": "已公布。"}
    await world.as_(Who.SECRETARY).post("/v1/petitions/answer", answer)
    return post(f"{path_of(made)}/correction", Who.SECRETARY, {"text": "尚未公布。"})


async def correct_refusal(world: World) -> Request:
    made = await world.application("refusal", REFUSAL)
    right = REFUSAL | {"reasons": "未经营互联网业务。"}
    return post(f"{path_of(made)}/correction", Who.REGISTRAR, right, headers=if_match(made))


async def reopen_application(world: World) -> Request:
    made = await world.application("refusal", REFUSAL)
    return post(f"{path_of(made)}/reopening", Who.REGISTRAR, WHY, headers=if_match(made))


BLOCKING_REQUESTS = (block_circular, block_circular_document, correct_answer)
REFUSAL_REQUESTS = (correct_refusal, reopen_application)
