"""A mock SMTP server that imitates the limits and replies of hosted e-mail providers."""

from dataclasses import dataclass, field
from typing import Any

from aiosmtpd.smtp import SMTP, syntax


@dataclass
class Provider:
    """The limits of a simulated e-mail provider, and counters of its traffic. Pass it to ``mailbox`` as ``protocol``.

    If ``greeting`` is set, the server sends it as an error in place of its greeting and disconnects. ``encoding`` is
    the character encoding of its replies.
    """

    greeting: str | None = None
    emails_per_connection: int = 10_000
    connections_at_a_time: int = 10_000
    hangs_up_after_535: bool = False
    encoding: str = "utf-8"
    connections: int = 0
    most_at_a_time: int = 0
    logins: int = 0
    recipients: list[str] = field(default_factory=list)
    open: set[SMTP] = field(default_factory=set)

    def __call__(self, *arguments: Any, **options: Any) -> SMTP:
        self.connections += 1
        return _Connection(self, *arguments, **options)


class _Connection(SMTP):
    def __init__(self, provider: Provider, *arguments: Any, **options: Any) -> None:
        super().__init__(*arguments, **options)
        self.provider, self.emails, self.logins = provider, 0, 0
        provider.open.add(self)
        provider.most_at_a_time = max(provider.most_at_a_time, len(provider.open))
        self.is_too_many = len(provider.open) > provider.connections_at_a_time

    def connection_lost(self, error: Exception | None) -> None:
        self.provider.open.discard(self)
        super().connection_lost(error)

    async def push(self, status: Any) -> None:
        is_barred = self.provider.greeting and status.startswith("220")
        text = self.provider.greeting if is_barred else status
        await super().push(text.encode(self.provider.encoding) if isinstance(text, str) else text)
        if is_barred:
            self.transport.close()

    @syntax("AUTH <mechanism>")
    async def smtp_AUTH(self, arg: str) -> None:
        self.provider.logins += 1
        self.logins += 1
        if self.provider.hangs_up_after_535 and self.logins > 1:
            self.transport.close()
        else:
            await super().smtp_AUTH(arg)

    @syntax("MAIL FROM: <address>")
    async def smtp_MAIL(self, arg: str | None) -> None:
        self.emails += 1
        if self.is_too_many:
            await self.push("432 4.3.2 Concurrent connections limit exceeded")
        elif self.emails > self.provider.emails_per_connection:
            await self.push("450 MI:DMC 163 smtp7")
        else:
            await super().smtp_MAIL(arg)

    @syntax("RCPT TO: <address>")
    async def smtp_RCPT(self, arg: str | None) -> None:
        self.provider.recipients.append(str(arg))
        await super().smtp_RCPT(arg)
