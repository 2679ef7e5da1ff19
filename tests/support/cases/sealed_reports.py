"""Encrypted reports to the supervising authority, and the caller who reads them."""

import base64
from typing import Any

from deploy.demo.caller import Caller
from services.cases.encryption import Sealer
from shared.kernel.actor import Role
from tests.support.suite import RunningApp

REPORT_TEXT = "秘书处人员与被调查单位有利害关系，未回避。"


def authority_of(app: RunningApp) -> Caller:
    return app.as_("inspector", Role.AUTHORITY)


def sealed_by_client(authority_key: str, code: str) -> dict[str, Any]:
    """Return the request body of a report that is encrypted on the client."""
    report = Sealer(authority_key, "").seal({"text": REPORT_TEXT}, code)
    sealed = base64.b64encode(report.sealed).decode()
    return {"sealed": sealed, "thread": report.thread, "reply_key": report.reply_key.hex()}
