"""Where the components of a deployment reach each other. The defaults are those of ``docker-compose.yml``."""

from ipaddress import ip_network
from typing import Annotated

from pydantic import AfterValidator, Field, field_validator
from pydantic_settings import BaseSettings, SettingsConfigDict

from services.portal.api import GATEWAY
from shared.settings import SERVICE_NAMES, split_url

ROLES = ("api", "worker")
COMPONENTS = (*(f"{name}-{role}" for name in SERVICE_NAMES for role in ROLES), "hub", "issuer")

_HOST = r"(?:[\w.-]+|\[[0-9A-Fa-f:]+\])"
Address = Annotated[str, Field(pattern=rf"^{_HOST}:\d+$")]
_LISTEN = rf"(?:{_HOST}:)?\d+"


def _check_networks(networks: str) -> str:
    for network in networks.split():
        ip_network(network)
    return networks


class PeerSettings(BaseSettings):
    """The addresses that the gateway, the pages and the sign-in service connect to."""

    model_config = SettingsConfigDict(env_prefix="GONGYUE_", frozen=True)

    internal_url: str = Field(
        default=GATEWAY, description="The gateway's URL for the pages and the sign-in service."
    )
    peer_pattern: str = Field(
        default="{name}:8000",
        pattern=r"^[\w.-]*\{name\}[\w.-]*:\d+$",
        description="The host and port of each component. `{name}` is replaced by `cases-api`, `hub` and so on.",
    )
    peers: dict[str, Address] = Field(
        default={}, description="The host and port of single components, by name, as a JSON object."
    )

    def address(self, name: str) -> str:
        """Return the ``host:port`` of one of the ``COMPONENTS``."""
        return self.peers.get(name) or self.peer_pattern.format(name=name)

    @field_validator("internal_url")
    @classmethod
    def _check_url(cls, url: str) -> str:
        if split_url(url, "http", "https") is None:
            raise ValueError("must be a URL that starts with http:// or https://")
        return url

    @field_validator("peers")
    @classmethod
    def _check_names(cls, peers: dict[str, str]) -> dict[str, str]:
        if unknown := peers.keys() - {*COMPONENTS}:
            raise ValueError(f"{min(unknown)} is not one of {', '.join(COMPONENTS)}")
        return peers


class GatewaySettings(BaseSettings):
    """The settings of nginx, which ``gongyue gateway-config`` writes into its configuration."""

    model_config = SettingsConfigDict(env_prefix="GONGYUE_GATEWAY_", frozen=True)

    listen: str = Field(
        default="8000",
        pattern=f"^{_LISTEN}$",
        description="The port, or address and port, for visitors.",
    )
    internal_listen: str = Field(
        default="",
        pattern=f"^(?:{_LISTEN})?$",
        description="A second port without a rate limit, for the pages and the sign-in service. Never expose it.",
    )
    resolver: str = Field(
        default="127.0.0.11",
        pattern=rf"^(?:{_HOST}(?::\d+)?)?$",
        description="The DNS server for the components' names. `system` takes the first in /etc/resolv.conf. Leave it empty if they have IP addresses.",
    )
    trusted_proxies: Annotated[str, AfterValidator(_check_networks)] = Field(
        default="10.0.0.0/8 100.64.0.0/10 172.16.0.0/12 192.168.0.0/16",
        description="The addresses or networks whose X-Forwarded-For header is believed, separated by spaces.",
    )
    temporary_folder: str = Field(
        default="/tmp",  # noqa: S108 - a container's own
        pattern=r"^/[^\s;{}'\"$#]*$",
        description="The only folder to which nginx writes.",
    )
