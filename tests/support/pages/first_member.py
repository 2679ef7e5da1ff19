"""The first member of a new installation, whose legal representative signs in by e-mail."""

from deploy.demo.caller import Caller
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite

ADDRESS = "wang@unit.example"
APPLICATION = {
    "identifier": "91110108QTY458N227",
    "accepts_rules": True,
    "particulars": {
        "legal_name_zh": "北京示例网络科技有限公司",
        "sectors": ["application_service"],
        "legal_representative": "王芳",
        "contact_email": "office@unit.example",
    },
}


async def admit_a_member(suite: Suite) -> None:
    applicant = Caller(suite.http, suite.issuer.token(sub=ADDRESS))
    registrar = Caller(
        suite.http, suite.issuer.token(sub="registrar@unit.example", roles=[Role.REGISTRAR])
    )
    application = await applicant.post("/v1/applications", APPLICATION, 201)
    await registrar.act(application, "approval")
    await applicant.act(application, "instrument")
