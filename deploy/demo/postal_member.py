"""A fictitious member that has neither an e-mail address nor an account."""

from random import Random

from deploy.demo.caller import Caller
from deploy.demo.member_list import invented_identifier

POSTAL_MEMBER = "云川霜桥网络服务有限公司"
ADDRESS = "云川市示例路88号"


def postal_member_list() -> bytes:
    """Return a member list with this one member, as CSV."""
    row = {
        "legal_name_zh": POSTAL_MEMBER,
        "legal_name_en": "Yunchuan Shuangqiao Network Services",
        "identifier": invented_identifier(Random(POSTAL_MEMBER)),
        "sectors": "access_service",
        "legal_representative": "高原",
        "acceded_on": "2009-05-18",
        "通讯地址": ADDRESS,
        "邮编": "100000",
    }
    return f"{','.join(row)}\n{','.join(row.values())}\n".encode()


async def revoke_demo_account(member_id: str, registrar: Caller, colleague: Caller) -> None:
    """Revoke the account that a demo gives to each imported member."""
    path = f"/v1/members/{member_id}/representatives"
    (mandate,) = await registrar.list_all(path)

    evidence = {"evidence": "该单位只接收纸质信函。"}
    for officer in (registrar, colleague):
        await officer.post(f"{path}/{mandate['id']}/revocation", evidence)
