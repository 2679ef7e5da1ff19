"""Mock WeCom, DingTalk and Feishu group chats whose bots respond as their vendors document."""

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from services.notifications.endpoints.domain.target import DINGTALK, FEISHU, WECOM
from tests.support.notifications.webhook_receiver import Received, Reply

TOKEN = "693a91f6-7xxx-4bc4-97a0-0ec2sifa5aaa"

ERRORS: Mapping[str, Mapping[str, int]] = {
    WECOM: {"token": 93000, "fast": 45009, "form": 40058},
    DINGTALK: {"token": 300005, "fast": 130101, "form": 400105, "keyword": 310000},
    FEISHU: {"token": 19001, "fast": 11232, "form": 9499, "keyword": 19024},
}
MAX_TEXT_BYTES = {WECOM: 2048, DINGTALK: 20_000, FEISHU: 20_000}


@dataclass(slots=True)
class GroupChat:
    """A mock group chat that receives messages through a bot webhook.

    ``robot`` is the vendor's webhook URL prefix. ``most`` is the rate limit: the number of messages accepted until
    ``texts`` is cleared.
    """

    robot: str
    keyword: str = "公约"
    most: int = 20
    is_dissolved: bool = False
    texts: list[str] = field(default_factory=list)

    @property
    def url(self) -> str:
        """The bot's webhook URL, including its token."""
        return self.robot + TOKEN

    @property
    def host(self) -> str:
        """The host name of the bot's webhook URL."""
        return self.robot.split("/")[2]

    def __call__(self, request: Received) -> Reply:
        """Handle a message posted to the bot. The HTTP status is always 200; errors are reported in the body."""
        error = self._error(request)
        code = ERRORS[self.robot][error] if error else 0
        if self.robot == FEISHU:
            text: dict[str, Any] = {"code": code, "msg": error or "success", "data": {}}
        else:
            text = {"errcode": code, "errmsg": error or "ok"}
        return Reply(200, json.dumps(text).encode())

    def _error(self, request: Received) -> str | None:
        if f"https://{self.host}/{request.path}" != self.url or self.is_dissolved:
            return "token"
        if len(self.texts) >= self.most:
            return "fast"
        match json.loads(request.body):
            case {"msg_type": "text", "content": {"text": str(text)}} if self.robot == FEISHU:
                pass
            case {"msgtype": "text", "text": {"content": str(text)}} if self.robot != FEISHU:
                pass
            case _:
                return "form"
        if len(text.encode()) > MAX_TEXT_BYTES[self.robot]:
            return "form"
        if self.keyword not in text and "keyword" in ERRORS[self.robot]:
            return "keyword"
        self.texts.append(text)
        return None
