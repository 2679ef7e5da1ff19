"""The emulated ``docker compose`` command that runs inside a ``Machine``. Unsupported options are errors."""

import json
import os
import shutil
import signal
import sys
import time
from argparse import REMAINDER, ArgumentParser, Namespace
from collections.abc import Collection, Iterable, Mapping, Sequence
from pathlib import Path

from tests.support.containers import images
from tests.support.containers.compose_file import ComposeError, ComposeFile, read_compose_file
from tests.support.containers.container import Container, existing_containers
from tests.support.containers.description import VOLUMES, container_for_service, one_off_container
from tests.support.containers.network import make_bridges

COMPLETED, HEALTHY, STARTED = "service_completed_successfully", "service_healthy", "service_started"
POLL_SECONDS = 0.1


class Compose:
    """The ``docker compose`` subcommands, one method each. They raise ``ComposeError`` where Compose would fail."""

    def __init__(self, file: ComposeFile) -> None:
        self._file = file

    def build(self, given: Namespace) -> None:
        for name in given.names or self._file.services:
            self._image(name, rebuild=True)

    def config(self, _given: Namespace) -> None:
        """Emulate ``docker compose config --services``."""
        print(*self._file.select_services([]), sep="\n")

    def up(self, given: Namespace) -> None:
        names = self._file.select_services(given.names, alone=given.no_deps)
        self._converge(names, build=given.build)
        if given.wait:
            jobs = {
                need
                for name in names
                for need, how in self._file.dependencies(name).items()
                if how == COMPLETED
            }
            known = existing_containers()
            for name in names:
                while not is_ready(known[name], COMPLETED if name in jobs else HEALTHY):
                    time.sleep(POLL_SECONDS)

    def run(self, given: Namespace) -> None:
        needs = [] if given.no_deps else list(self._file.dependencies(given.name))
        needed = self._converge(self._file.select_services(needs) if needs else [])
        while not self._can_start(given.name, needed):
            time.sleep(POLL_SECONDS)
        image = self._image(given.name)
        like = container_for_service(self._file, given.name, image)
        container = one_off_container(like, image, given.command, given.user, given.volume)
        sys.exit(container.run())

    def exec(self, given: Namespace) -> None:
        container = existing_containers().get(given.name)
        if container is None or container.status != "running":
            raise ComposeError(f'service "{given.name}" is not running')
        command = container.exec_command(given.command, given.user)
        os.execvpe(command[0], command, dict(container.environment))

    def stop(self, given: Namespace) -> None:
        """Stop the containers, each before the containers that it depends on."""
        known = existing_containers()
        running = {n for n in given.names or known if known[n].status == "running"}
        while running:
            needed = {need for name in running for need in self._file.dependencies(name)}
            stop_containers(known[name] for name in running - needed)
            running &= needed

    def kill(self, given: Namespace) -> None:
        for name in given.names:
            os.kill(existing_containers()[name].main_pid, signal.SIGKILL)
        self.stop(given)

    def restart(self, given: Namespace) -> None:
        self.stop(given)
        for name in given.names or existing_containers():
            existing_containers()[name].start()

    def rm(self, given: Namespace) -> None:
        for name, container in existing_containers().items():
            if name in given.names and container.status != "running":
                container.remove()

    def down(self, given: Namespace) -> None:
        self.stop(Namespace(names=[]))
        for container in existing_containers().values():
            container.remove()
        if given.volumes:
            shutil.rmtree(VOLUMES, ignore_errors=True)

    def ps(self, given: Namespace) -> None:
        for name, container in existing_containers().items():
            state, status = container.state, container.status
            if given.all or status == "running":
                shown = {
                    "ID": (container.directory / "keeper").read_text()
                    if status != "created"
                    else "",
                    "Service": name,
                    "State": status,
                    "Health": state["health"],
                    "ExitCode": state["code"],
                }
                print(json.dumps(shown) if given.format else "\t".join(map(str, shown.values())))

    def logs(self, given: Namespace) -> None:
        for name in given.names or existing_containers():
            for line in existing_containers()[name].log.splitlines():
                print(f"{name}  | {line}")

    def _image(self, name: str, *, rebuild: bool = False) -> images.Image:
        service = self._file.services[name]
        known = None if rebuild else images.find(service["image"])
        return known or images.build(service["image"], self._file.folder, service.get("build"))

    def _converge(self, names: Sequence[str], *, build: bool = False) -> dict[str, Container]:
        """Recreate the containers whose configuration has changed, then start those not running, in dependency
        order.
        """
        wanted = [
            container_for_service(self._file, name, self._image(name, rebuild=build))
            for name in names
        ]
        make_bridges(self._file.networks)
        known = existing_containers()
        changed = [
            known[new.name]
            for new in wanted
            if new.name in known and new.config_json != known[new.name].config_json
        ]
        stop_containers(changed)
        for container in changed:
            container.remove()
        for container in wanted:
            if not container.directory.exists():
                container.create()
        waiting = {container.name: container for container in wanted}
        started: dict[str, Container] = {}
        while waiting:
            for name in [name for name in waiting if self._can_start(name, started, waiting)]:
                started[name] = waiting.pop(name)
                if started[name].status != "running":
                    started[name].start()
            time.sleep(POLL_SECONDS)
        return started

    def _can_start(
        self, name: str, started: Mapping[str, Container], waiting: Collection[str] = ()
    ) -> bool:
        """Check whether all dependencies of the service are ready.

        Dependencies that are in neither ``started`` nor ``waiting`` are ignored, which happens only with ``--no-deps``.
        """
        needs = self._file.dependencies(name).items()
        return not any(need in waiting for need, _ in needs) and all(
            is_ready(started[need], how) for need, how in needs if need in started
        )


def is_ready(container: Container, how: str) -> bool:
    """Check whether the container meets the ``depends_on`` condition. Raise ``ComposeError`` if it never will."""
    status, state = container.status, container.state
    if how == COMPLETED:
        fails = status == "exited" and state["code"]
        is_right = status == "exited"
    elif how == STARTED:
        fails, is_right = False, status != "created"
    else:
        is_right = status == "running" and state["health"] in ("", "healthy") and state["starts"]
        # Fail on a restart loop, where the real Compose would keep waiting.
        is_repeating = state["starts"] > 1 and not is_right
        fails = status == "exited" or state["health"] == "unhealthy" or is_repeating
    if fails:
        end = "\n".join(container.log.splitlines()[-20:])
        what = f"{status}, health: {state['health'] or 'none'}, exit status: {state['code']}"
        raise ComposeError(f"container {container.name} failed ({what})\n{end}")
    return bool(is_right)


def stop_containers(containers: Iterable[Container]) -> None:
    """Stop the containers concurrently and wait until they have exited."""
    stopping = list(containers)
    for container in stopping:
        container.stop()
    for container in stopping:
        container.wait_until_ended()


def build_parser() -> ArgumentParser:
    """Build the argument parser for the supported ``docker`` commands and options."""
    docker = ArgumentParser(prog="docker", allow_abbrev=False)
    groups = docker.add_subparsers(required=True)
    compose = groups.add_parser("compose", allow_abbrev=False)
    commands = compose.add_subparsers(dest="do", required=True)

    def command(name: str, *flags: str, names: str | None = "*") -> ArgumentParser:
        parser = commands.add_parser(name, allow_abbrev=False)
        for flag in flags:
            parser.add_argument(*flag.split("/"), action="store_true")
        if names:
            parser.add_argument("names", nargs=names)
        return parser

    command("build")
    command("config", "--services", names=None)
    command("up", "--build", "--wait", "--no-deps").add_argument(
        "--detach", "-d", action="store_true", required=True
    )
    for one in (
        command("run", "--rm", "--no-deps", "-T", names=None),
        command("exec", "-T", names=None),
    ):
        one.add_argument("--user", "-u")
        if one.prog.endswith("run"):
            one.add_argument("--volume", "-v", action="append", default=[])
        one.add_argument("name")
        one.add_argument("command", nargs=REMAINDER)
    command("stop")
    command("kill", names="+")
    command("restart")
    command("rm", "--force", names="+")
    command("down", "--volumes/-v", names=None)
    command("ps", "--all/-a", names=None).add_argument("--format", choices=["json"])
    command("logs")
    return docker


if __name__ == "__main__":
    given = build_parser().parse_args()
    try:
        getattr(Compose(read_compose_file(Path.cwd(), os.environ)), given.do)(given)  # noqa: TID251 - as Compose does
    except ComposeError as refusal:
        sys.exit(str(refusal))
