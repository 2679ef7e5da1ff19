"""Writes the gateway's configuration: ``nginx.conf``, and ``upstreams.conf``, which maps paths to components.

``make docs`` runs this module to write the files in this folder, which Docker Compose mounts.
"""

from collections.abc import Iterator, Sequence
from pathlib import Path

from jinja2 import StrictUndefined, Template

from deploy.gateway.settings import GatewaySettings, PeerSettings
from deploy.service_definitions import services
from shared.service.declaration import Service

FOLDER = Path(__file__).parent
GENERATED_HEADER = "# Written by `gongyue gateway-config`."


def nginx_conf(settings: GatewaySettings) -> str:
    """Return the main configuration. Raises ``ValueError`` if the settings do not fit together."""
    internal_port = settings.internal_listen.rpartition(":")[2]
    if internal_port == settings.listen.rpartition(":")[2]:
        raise ValueError("GONGYUE_GATEWAY_INTERNAL_LISTEN needs a port of its own")

    template: Template = Template(
        (FOLDER / "nginx.conf.j2").read_text(encoding="utf-8"),
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
        keep_trailing_newline=True,
    )
    resolver = _system_resolver() if settings.resolver == "system" else settings.resolver
    return template.render(settings.model_dump(), resolver=resolver, internal_port=internal_port)


def _system_resolver() -> str:
    for line in Path("/etc/resolv.conf").read_text(encoding="utf-8").splitlines():
        match line.split():
            case ["nameserver", address, *_]:
                return f"[{address}]" if ":" in address else address
    raise ValueError("GONGYUE_GATEWAY_RESOLVER is system, but /etc/resolv.conf has no nameserver")


def upstreams(declared: Sequence[Service], peers: PeerSettings) -> str:
    """Return an nginx ``map`` from the first two segments of a path to a component. Other paths go to the hub."""
    rows = (f"    {path} {peers.address(name)};" for path, name in _routes(declared))
    return "\n".join((GENERATED_HEADER, "map $resource $upstream {", *rows, "}", ""))


def _routes(declared: Sequence[Service]) -> Iterator[tuple[str, str]]:
    yield "default", "hub"
    yield "issuer", "issuer"
    for service in declared:
        paths = [*(f"v1/{path}" for path in service.paths), f"operations/{service.name}"]
        yield from ((path, f"{service.name}-api") for path in paths)


def write_configuration(
    folder: Path, declared: Sequence[Service], peers: PeerSettings, settings: GatewaySettings
) -> Path:
    """Write both files into ``folder``, and return the path of ``nginx.conf``."""
    files = {"nginx.conf": nginx_conf(settings), "upstreams.conf": upstreams(declared, peers)}
    folder.mkdir(parents=True, exist_ok=True)
    for name, text in files.items():
        (folder / name).write_text(text, encoding="utf-8")
    return folder / "nginx.conf"


if __name__ == "__main__":
    write_configuration(
        FOLDER, services(), PeerSettings.model_construct(), GatewaySettings.model_construct()
    )
