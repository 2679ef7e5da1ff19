"""Networking for emulated containers: a bridge per network, DNS and port forwarding."""

import asyncio
import json
import os
import random
import socket
import struct
import subprocess
import sys
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from tests.support.containers.isolation import STATE

_BRIDGES, _NAMES = STATE / "bridges", STATE / "names"
_TYPE_A, _ANSWERED, _NO_SUCH_NAME = 1, 0x8180, 0x8183


def make_bridges(networks: Mapping[str, Mapping[str, Any]]) -> None:
    """Create a Linux bridge for each Compose network that does not have one yet."""
    _BRIDGES.mkdir(exist_ok=True)
    for name, how in networks.items():
        if not (_BRIDGES / name).exists():
            subnet = f"172.{18 + len(list(_BRIDGES.iterdir()))}"
            _ip("link", "add", name, "type", "bridge")
            _ip("addr", "add", f"{subnet}.0.1/16", "dev", name)
            _ip("link", "set", name, "up")
            made = {"subnet": subnet, "internal": how.get("internal", False)}
            (_BRIDGES / name).write_text(json.dumps(made))


def connect(networks: Iterable[str]) -> dict[str, str]:
    """Attach this process's network namespace to ``networks``, and return its IP address in each."""
    number, addresses = os.getpid(), {}
    _ip("link", "set", "lo", "up")
    for at, name in enumerate(networks):
        bridge = json.loads((_BRIDGES / name).read_text())
        addresses[name] = f"{bridge['subnet']}.{number // 256}.{number % 256}"
        card, other_end = f"eth{at}", f"c{number}-{at}"
        _ip("link", "add", card, "type", "veth", "peer", "name", other_end, "netns", "1")
        _ip("addr", "add", f"{addresses[name]}/16", "dev", card)
        _ip("link", "set", card, "up")
        of_machine = ["nsenter", "--target=1", "--net"]
        _ip("link", "set", other_end, "master", name, "up", within=of_machine)
        if not bridge["internal"]:
            _ip("route", "replace", "default", "via", f"{bridge['subnet']}.0.1")
    return addresses


def _ip(*arguments: str, within: Iterable[str] = ()) -> None:
    subprocess.run([*within, "ip", *arguments], check=True)


class DnsServer(asyncio.DatagramProtocol):
    """A container's DNS server. It resolves the containers in the same networks and the names in ``/etc/hosts``."""

    def __init__(self, networks: Iterable[str]) -> None:
        self._folders = [_NAMES / network for network in networks]

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport: Any = transport

    def datagram_received(self, query: bytes, sender: tuple[str, int]) -> None:
        labels, end = [], 12
        while length := query[end]:
            labels.append(query[end + 1 : end + 1 + length].decode())
            end += 1 + length
        addresses = self._addresses(".".join(labels).lower())
        flags = _ANSWERED if addresses else _NO_SUCH_NAME
        (kind,) = struct.unpack_from(">H", query, end + 1)
        records = [
            struct.pack(">HHHIH4s", 0xC00C, 1, 1, 600, 4, socket.inet_aton(address))
            for address in addresses
            if kind == _TYPE_A
        ]
        header = query[:2] + struct.pack(">HHHHH", flags, 1, len(records), 0, 0)
        self._transport.sendto(b"".join([header, query[12 : end + 5], *records]), sender)

    def _addresses(self, name: str) -> list[str]:
        found = {file.name for folder in self._folders for file in folder.glob(f"{name}/*")}
        lines = Path("/etc/hosts").read_text().splitlines()
        found |= {line.split()[0] for line in lines if name in line.split()[1:] and ":" not in line}
        return random.sample(sorted(found), len(found))


def dns_record_files(
    networks: Mapping[str, Iterable[str]], addresses: Mapping[str, str]
) -> Iterator[Path]:
    """Yield the paths of the marker files that register a container's DNS names for its address in each network."""
    for network, names in networks.items():
        for name in names:
            (_NAMES / network / name).mkdir(parents=True, exist_ok=True)
            yield _NAMES / network / name / addresses[network]


async def forward(listener: socket.socket, host: str, port: int) -> None:
    """Start forwarding each connection that ``listener`` accepts to ``host`` and ``port``."""

    async def passed_on(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with suppress(OSError):
            far_reader, far_writer = await asyncio.open_connection(host, port)
            await asyncio.gather(_copy(reader, far_writer), _copy(far_reader, writer))
        writer.close()

    await asyncio.start_server(passed_on, sock=listener)


async def _copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with suppress(OSError):
        while data := await reader.read(65536):
            writer.write(data)
            await writer.drain()
        writer.write_eof()


async def _forward_for_ever(listener: socket.socket, port: int) -> None:
    await forward(listener, "127.0.0.1", port)
    await asyncio.Event().wait()


if __name__ == "__main__":
    asyncio.run(_forward_for_ever(socket.socket(fileno=int(sys.argv[1])), int(sys.argv[2])))
