"""A private RabbitMQ node for trials and tests. ``install.sh`` installs its files.

The node has its own name, cookie, folders, ports and port mapper (epmd), and listens only on 127.0.0.1. It does not
interfere with another RabbitMQ on the same machine.
"""

import atexit
import os
import secrets
import shutil
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Self

from deploy.conda_programs import conda_programs
from deploy.trial.processes import CHILD_CAN_USE_RESERVED_PORT, reserved_port

INSTALLER = Path(__file__).with_name("install.sh")
NOT_INSTALLED = f"needs RabbitMQ; to install it, run: sudo sh {INSTALLER} rabbitmq-server"
MANAGEMENT = ("rabbitmq_management", "rabbitmq_web_dispatch")
_PATH = (
    f"{os.defpath}:/usr/sbin:/usr/local/bin:/usr/local/sbin:/opt/homebrew/sbin:/opt/homebrew/bin"
)
_START_SECONDS = 120.0
_STOP_SECONDS = 15.0
_SETTLE_SECONDS = 3.0

# The configuration is an Erlang term, because converting a rabbitmq.conf adds a second to each start.
_CONFIG = """\
[{{rabbit, [{{tcp_listeners, [{{"127.0.0.1", {port}}}]}}, {{disk_free_limit, 1000000}},
           {{cluster_nodes, {{[{first}], disc}}}}]}},
 {{rabbitmq_management, [{{tcp_config, [{{ip, "127.0.0.1"}}, {{port, {management_port}}}]}}]}},
 {{ra, [{{wal_max_size_bytes, 16000000}}]}}].
"""
_ERLANG = "+S 2:2 -start_epmd false -kernel inet_dist_use_interface {127,0,0,1}"
# Kills the node when this process ends, even by SIGKILL: the pipe on standard input then closes.
_GUARD = 'read -r _; kill -s KILL -- "-$1" "-$2"; rm -rf "$3" || rm -rf "$3"'


class RabbitUnavailable(RuntimeError):
    """Raised when the RabbitMQ node cannot be started or is not running."""


class RabbitNode:
    """A RabbitMQ node with the credentials guest/guest. It takes 5 to 10 seconds to start.

    ``management`` enables the management API, which makes startup slower. ``joins`` is a running node whose cluster
    this node joins. ``log`` is a file for the node's log, which otherwise ends with the node.
    """

    def __init__(
        self,
        *,
        management: bool = False,
        joins: RabbitNode | None = None,
        log: Path | None = None,
    ) -> None:
        self._log = log
        self._plugins = MANAGEMENT if management else ()
        self._joins = joins
        self.name = f"gongyue-{secrets.token_hex(6)}@localhost"
        self._folder: Path | None = None
        self._ports: list[socket.socket] = []
        self._port = 0
        self._epmd_port = 0
        self._distribution_port = 0
        self.management_port = 0
        self._epmd: subprocess.Popen[bytes] | None = None
        self._server: subprocess.Popen[bytes] | None = None
        self._guard: subprocess.Popen[bytes] | None = None

    @property
    def url(self) -> str:
        """The node's AMQP URL. It stays the same from the first ``start()`` until ``stop()``."""
        return f"amqp://guest:guest@{self.address}/"

    @property
    def address(self) -> str:
        """The host and port for AMQP."""
        return f"127.0.0.1:{self._port}"

    @property
    def log(self) -> Path:
        """The file with the output of the node."""
        return self._log or Path(self._folder or "", "output.log")

    @property
    def is_running(self) -> bool:
        """Whether the node's process is running."""
        return self._server is not None and self._server.poll() is None

    @property
    def pids(self) -> list[int]:
        """The process ids of the node and its port mapper (epmd)."""
        return [process.pid for process in (self._server, self._epmd) if process is not None]

    def start(self) -> None:
        """Start the node, unless it is running, and wait until it accepts connections.

        Data from before a ``kill()`` is preserved. Raise ``RabbitUnavailable`` if the node does not start.
        """
        if self.is_running:
            return

        atexit.register(self.stop)
        try:
            self._terminate(signal.SIGKILL)
            self._start(self._folder or self._prepare())
        except BaseException:
            self.stop()
            raise

    def stop(self) -> None:
        """Stop the node gracefully and delete its data."""
        atexit.unregister(self.stop)
        self._terminate(signal.SIGTERM)
        self._release_ports()
        if self._folder is not None:
            shutil.rmtree(self._folder)
        self._folder = None

    def kill(self) -> None:
        """Crash the node with SIGKILL. ``start()`` restores it from its data on disk.

        First waits up to three seconds until new quorum queues are registered on disk. RabbitMQ does that only after it
        has confirmed them, and an unregistered queue never works again after a crash.
        """
        deadline = time.monotonic() + _SETTLE_SECONDS
        while not self._queues_are_registered() and time.monotonic() < deadline:
            time.sleep(0.02)
        self._terminate(signal.SIGKILL)

    def control(self, program: str, *arguments: str) -> None:
        """Run a RabbitMQ command such as ``rabbitmqctl`` against this node. Raise ``CalledProcessError`` if it
        fails.
        """
        if self._folder is None:
            raise RabbitUnavailable("the node is not running")
        command = [str(self._folder / "sbin" / program), *arguments]
        subprocess.run(command, env=self._environment(self._folder), check=True)

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def _prepare(self) -> Path:
        """Reserve the node's ports, and return a new folder with its cookie, configuration and programs."""
        folder = Path(tempfile.mkdtemp(prefix="gongyue-rabbit-"))
        self._folder = folder

        self._ports = [reserved_port() for _ in range(4)]
        self._port, self._epmd_port, self._distribution_port, self.management_port = (
            port.getsockname()[1] for port in self._ports
        )
        if not CHILD_CAN_USE_RESERVED_PORT:
            self._release_ports()

        cookie = folder / ".erlang.cookie"
        joined_node = ""
        if self._joins is not None and self._joins._folder is not None:
            self._epmd_port = self._joins._epmd_port
            joined_node = f"'{self._joins.name}'"
            shutil.copy(self._joins._folder / cookie.name, cookie)
        else:
            cookie.write_text(secrets.token_hex(16))
        cookie.chmod(0o400)

        config = _CONFIG.format(
            port=self._port, management_port=self.management_port, first=joined_node
        )
        (folder / "advanced.config").write_text(config)
        (folder / "enabled_plugins").write_text(f"[{','.join(self._plugins[:1])}].\n")
        (folder / "env.conf").touch()

        # Fewer plugins make the start faster, because Erlang searches all their folders for each module.
        installed = _installation()
        (folder / "plugins").mkdir()
        for name in ("sbin", "escript"):
            (folder / name).symlink_to(installed / name)
        for plugin in (installed / "plugins").iterdir():
            is_optional = plugin.name.startswith("rabbitmq_")
            if not is_optional or plugin.name.startswith(("rabbitmq_prelaunch", *self._plugins)):
                (folder / "plugins" / plugin.name).symlink_to(plugin)
        return folder

    def _release_ports(self) -> None:
        for port in self._ports:
            port.close()
        self._ports = []

    def _start(self, folder: Path) -> None:
        """Start the port mapper, the node, and a guard that kills both when this process ends."""
        if self._joins is None:
            epmd = ["epmd", "-address", "127.0.0.1", "-port", str(self._epmd_port)]
            self._epmd = self._spawn(folder, epmd)
            self._wait_for("its port mapper", self._epmd, self._mapper_listens)

        self._server = self._spawn(folder, [str(folder / "sbin" / "rabbitmq-server")])
        groups = [str(process.pid) for process in (self._server, self._epmd or self._server)]
        self._guard = subprocess.Popen(
            ["/bin/sh", "-c", _GUARD, "guard", *groups, folder],
            stdin=subprocess.PIPE,
            start_new_session=True,
        )

        self._wait_for("the node", self._server, self._speaks_amqp)

    def _spawn(self, folder: Path, command: list[str]) -> subprocess.Popen[bytes]:
        with self.log.open("ab") as output:
            return subprocess.Popen(
                command,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                env=self._environment(folder),
                cwd=folder,
                start_new_session=True,
            )

    def _environment(self, folder: Path) -> dict[str, str]:
        programs = conda_programs()
        return {
            "PATH": f"{programs}/bin:{_PATH}" if programs else _PATH,
            "HOME": str(folder),
            "LANG": "C.UTF-8",
            "ERL_CRASH_DUMP": os.devnull,
            "ERL_EPMD_ADDRESS": "127.0.0.1",
            "ERL_EPMD_PORT": str(self._epmd_port),
            # Makes the start script exec the node, so that the process we start is the node itself.
            "RUNNING_UNDER_SYSTEMD": "true",
            "RABBITMQ_SCRIPTS_DIR": str(folder / "sbin"),
            "RABBITMQ_CONF_ENV_FILE": str(folder / "env.conf"),
            "RABBITMQ_CONFIG_FILE": str(folder / "rabbitmq.conf"),
            "RABBITMQ_ADVANCED_CONFIG_FILE": str(folder / "advanced.config"),
            "RABBITMQ_ENABLED_PLUGINS_FILE": str(folder / "enabled_plugins"),
            "RABBITMQ_LOG_BASE": str(folder / "log"),
            **({"RABBITMQ_LOGS": "-"} if self._log else {}),
            "RABBITMQ_MNESIA_BASE": str(folder / "mnesia"),
            "RABBITMQ_SCHEMA_DIR": str(folder / "schema"),
            "RABBITMQ_GENERATED_CONFIG_DIR": str(folder / "config"),
            "RABBITMQ_PID_FILE": str(folder / "rabbit.pid"),
            # Otherwise the nodes of all workers run on the first two cores.
            "RABBITMQ_SCHEDULER_BIND_TYPE": "u",
            "RABBITMQ_NODENAME": self.name,
            "RABBITMQ_DIST_PORT": str(self._distribution_port),
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": _ERLANG,
        }

    def _wait_for(
        self,
        description: str,
        process: subprocess.Popen[bytes],
        is_ready: Callable[[], bool],
    ) -> None:
        deadline = time.monotonic() + _START_SECONDS
        while not is_ready():
            if process.poll() is not None or time.monotonic() > deadline:
                output = self.log.read_text(errors="replace")[-2000:]
                raise RabbitUnavailable(
                    f"RabbitMQ: {description} did not start; its output:\n{output}"
                )
            time.sleep(0.05)

    def _mapper_listens(self) -> bool:
        with suppress(OSError), socket.create_connection(("127.0.0.1", self._epmd_port), 2):
            return True
        return False

    def _speaks_amqp(self) -> bool:
        with suppress(OSError), socket.create_connection(("127.0.0.1", self._port), 2) as client:
            client.sendall(b"AMQP\x00\x00\x09\x01")
            return client.recv(1) == b"\x01"
        return False

    def _queues_are_registered(self) -> bool:
        if self._folder is None:
            return True
        registries = self._folder.glob("mnesia/*/quorum/*/names.dets")
        return all(
            queue.name.encode() in registry.read_bytes()
            for registry in registries
            for queue in registry.parent.iterdir()
            if queue.is_dir()
        )

    def _terminate(self, stop_signal: signal.Signals) -> None:
        server = self._server
        epmd = self._epmd
        guard = self._guard
        self._server = None
        self._epmd = None
        self._guard = None

        _stop_process(server, signal.SIGCONT, stop_signal)
        _stop_process(epmd, signal.SIGTERM)
        _stop_process(guard, signal.SIGKILL)
        if guard is not None and guard.stdin is not None:
            guard.stdin.close()

    def send_signal(self, signal_number: signal.Signals) -> None:
        if self._server is None:
            raise RabbitUnavailable("the node is not running")
        self._server.send_signal(signal_number)


def _stop_process(process: subprocess.Popen[bytes] | None, *signals: signal.Signals) -> None:
    if process is None:
        return
    for stop_signal in signals:
        process.send_signal(stop_signal)

    try:
        process.wait(_STOP_SECONDS)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()


def is_installed() -> bool:
    """Check whether RabbitMQ is installed on this machine."""
    return _server_script() is not None


def _server_script() -> str | None:
    if programs := conda_programs():
        return str(programs / "lib/rabbitmq/sbin/rabbitmq-server")

    packaged = Path("/usr/lib/rabbitmq/bin/rabbitmq-server")
    return str(packaged) if packaged.exists() else shutil.which("rabbitmq-server", path=_PATH)


def _installation() -> Path:
    """Return RabbitMQ's installation directory, which contains ``sbin`` and ``plugins``."""
    script = _server_script()
    if script is None:
        raise RabbitUnavailable(NOT_INSTALLED)
    return Path(script).resolve().parent.parent
