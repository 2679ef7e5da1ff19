"""Factories of valid requests for the operations on claim codes, the member register, bulletins and member imports."""

from deploy.demo.caller import path_of
from deploy.demo.member_list import invented_member_list
from tests.support.eventually import eventually
from tests.support.requests.member import CSV, get, post
from tests.support.requests.world import Request, Who, World


async def issue_claim_code(world: World) -> Request:
    reasons = {"reasons": "法定代表人去世。"}
    return post(f"/v1/members/{world.own}/claim-code", Who.REGISTRAR, reasons)


async def issue_claim_codes(world: World) -> Request:
    await world.imported_member()
    return post(f"/v1/imports/{world.import_id}/claim-codes", Who.REGISTRAR)


async def issue_missing_claim_codes(world: World) -> Request:
    await world.imported_member()
    return post("/v1/claim-codes", Who.REGISTRAR, {"also_again": True})


async def list_claim_codes(_: World) -> Request:
    return get("/v1/claim-codes", Who.REGISTRAR)


async def read_claim_codes(world: World) -> Request:
    _, batch_id = await world.issued_code()
    return get(f"/v1/claim-codes/{batch_id}", Who.REGISTRAR)


async def list_named_representatives(world: World) -> Request:
    _, batch_id = await world.issued_code()
    return get(f"/v1/claim-codes/{batch_id}/addresses", Who.REGISTRAR)


async def release_claim_codes(world: World) -> Request:
    _, batch_id = await world.issued_code("second registrar")
    return post(f"/v1/claim-codes/{batch_id}/release", Who.REGISTRAR)


async def claim_membership(world: World) -> Request:
    json = {"code": await world.claim_code(), "name": "张磊"}
    # Not STRANGER, who must have no mandate in later tests.
    return post("/v1/claims", Who.LEGAL, json)


async def read_register(_: World) -> Request:
    return get("/v1/register")


async def read_growth(_: World) -> Request:
    return get("/v1/register/growth")


async def list_movements(_: World) -> Request:
    return get("/v1/register/movements")


async def list_reported_changes(_: World) -> Request:
    return get("/v1/register/report?from_day=2000-01-01&to_day=2200-01-01", Who.SECRETARY)


async def count_deletable(_: World) -> Request:
    return get("/v1/register/deletable", Who.SECRETARY)


async def read_functions(_: World) -> Request:
    return get("/v1/register/functions", Who.SECRETARY)


async def list_recorded_names(world: World) -> Request:
    return get(f"/v1/register/names?id={world.own}", Who.PUBLIC)


async def list_phone_contacts(world: World) -> Request:
    return get(f"/v1/register/phone-contacts?id={world.own}", Who.SECRETARY)


async def list_postal_addresses(world: World) -> Request:
    return get(f"/v1/register/postal-addresses?id={world.own}", Who.CASE_OFFICER)


async def read_caller(_: World) -> Request:
    return get("/v1/register/caller", Who.STRANGER)


async def list_bulletins(_: World) -> Request:
    return get("/v1/bulletins")


async def read_bulletin(world: World) -> Request:
    return get(f"/v1/bulletins/{await world.bulletin()}")


async def publish_erratum(world: World) -> Request:
    json = {"correction_zh": "第三行名称有误。", "correction_en": "Line 3 names another unit."}
    return post(f"/v1/bulletins/{await world.bulletin()}/errata", Who.REGISTRAR, json)


async def import_members(_: World) -> Request:
    content = invented_member_list(1)
    return post("/v1/imports?dry_run=true", Who.REGISTRAR, content=content, headers=CSV)


async def list_imports(_: World) -> Request:
    return get("/v1/imports", Who.REGISTRAR)


async def read_import(world: World) -> Request:
    job = (await world.send(await import_members(world))).json()
    return get(path_of(job), Who.REGISTRAR)


async def list_import_rows(world: World) -> Request:
    return get(f"{(await read_import(world)).path}/rows", Who.REGISTRAR)


async def list_imported_entries(world: World) -> Request:
    await world.imported_member()
    return get(f"/v1/imports/{world.import_id}/entries", Who.REGISTRAR)


async def annul_imported_entries(world: World) -> Request:
    member_id = await world.imported_member(just_now=True)
    json = {"reason": "误将意向单位名单导入。", "member_id": member_id}
    return post(f"/v1/imports/{world.import_id}/annulment", Who.REGISTRAR, json)


async def read_earliest_withdrawal(_: World) -> Request:
    return get("/v1/endings/earliest-withdrawal")


async def read_earliest_endings(_: World) -> Request:
    return get("/v1/endings/earliest-dates", Who.REGISTRAR)


async def check_unknown_rows(world: World) -> Request:
    path = "/v1/imports?has_changes=true&ask=true"
    upload = post(path, Who.REGISTRAR, content=invented_member_list(1, seed=91), headers=CSV)
    path = path_of((await world.send(upload)).json())

    async def has_unknown_rows() -> bool:
        return bool((await world.send(get(path, Who.REGISTRAR))).json()["can_import_unknown_rows"])

    await eventually(has_unknown_rows)
    return post(f"{path}/unknown-rows", Who.REGISTRAR, {})


async def continue_import(world: World) -> Request:
    content = invented_member_list(1)
    check = post("/v1/imports?dry_run=true&ask=true", Who.REGISTRAR, content=content, headers=CSV)
    path = path_of((await world.send(check)).json())

    async def can_continue() -> bool:
        return bool((await world.send(get(path, Who.REGISTRAR))).json()["can_continue"])

    await eventually(can_continue)
    return post(f"{path}/continuation", Who.REGISTRAR, {"dry_run": True})


REGISTER_REQUESTS = (
    issue_claim_code,
    issue_claim_codes,
    issue_missing_claim_codes,
    list_claim_codes,
    read_claim_codes,
    list_named_representatives,
    release_claim_codes,
    claim_membership,
    read_register,
    read_growth,
    list_movements,
    count_deletable,
    read_functions,
    list_phone_contacts,
    list_postal_addresses,
    list_recorded_names,
    list_reported_changes,
    read_caller,
    list_bulletins,
    read_bulletin,
    publish_erratum,
    import_members,
    list_imports,
    read_import,
    list_import_rows,
    continue_import,
    check_unknown_rows,
    list_imported_entries,
    annul_imported_entries,
    read_earliest_endings,
    read_earliest_withdrawal,
)
