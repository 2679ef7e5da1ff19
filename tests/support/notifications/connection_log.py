"""Records the addresses to which a test connects, and refuses those of other machines."""

from ipaddress import ip_address

PUBLIC = "93.184.215.14"
"""A public address. No test really connects to it."""


class ConnectionLog:
    """Records the addresses to which the test connects, from calls to the event loop and to Python's ``socket``.

    Connections to other machines are refused, so that no request leaves this machine.
    """

    def __init__(self) -> None:
        self.addresses: list[str] = []

    @property
    def non_public(self) -> list[str]:
        """The recorded addresses, except the public one."""
        return [address for address in self.addresses if address != PUBLIC]

    def note(self, host: object) -> None:
        """Record a connection.

        Raises ValueError for a host name, because connecting to a name would look it up a second time.
        Raises ConnectionRefusedError for addresses outside of loopback.
        """
        address = ip_address(str(host))
        self.addresses.append(str(address))
        if not address.is_loopback:
            raise ConnectionRefusedError(f"{address} is not on this machine")
