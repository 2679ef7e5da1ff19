"""Tests ``docker-compose.yml``: ``python -m tests.e2e.compose.prove docker compose``.

The arguments are the Compose command. The script starts a separate Compose project with new secrets and a free port,
and runs the demo through the gateway while killing the broker and services. It then checks that no data was lost, and
removes the project.
"""

import os
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from dotenv import dotenv_values

from shared.build_id import RECORD, build_id
from tests.support.messaging.lost_events import delivery_summary, find_losses

ROOT = Path(__file__).parents[3]
PROJECT = "gongyue-proof"
LABEL = f"com.docker.compose.project={PROJECT}"
DOWN_SECONDS = 5


@dataclass(frozen=True, slots=True)
class Outage:
    """Containers to kill when the demonstration prints a line that contains ``at``. They are restarted after a
    pause.
    """

    at: str
    killed: Sequence[str]


BREAKS = (
    Outage("existing members", ["rabbitmq", "membership-worker", "notifications-worker"]),
    Outage("was sent to all", ["notifications-api", "membership-api"]),
)


class NotProved(SystemExit):
    """The deployment failed the test."""


class Deployment:
    """A Compose project, controlled with ``compose`` and ``docker``."""

    def __init__(self, compose: Sequence[str], environment: Mapping[str, str]) -> None:
        self._compose = compose
        self._environment = environment

    def compose(self, *arguments: str) -> None:
        """Run a Compose command and show its output."""
        subprocess.run(
            [*self._compose, *arguments], cwd=ROOT, env=dict(self._environment), check=True
        )

    def containers(self) -> dict[str, str]:
        """The container ids by service name, including the jobs."""
        by = '{{.Label "com.docker.compose.service"}} {{.ID}}'
        listed = docker("ps", "--all", "--filter", f"label={LABEL}", "--format", by)
        return dict(sorted(line.split() for line in listed.splitlines()))

    def states(self) -> dict[str, str]:
        """The health of each container, or its state and exit status if it has no health check."""
        form = (
            "{{if .State.Health}}{{.State.Health.Status}}"
            "{{else}}{{.State.Status}} {{.State.ExitCode}}{{end}}"
        )
        return {
            name: docker("inspect", "--format", form, id).strip()
            for name, id in self.containers().items()
        }

    def kill(self, name: str) -> None:
        """Kill the container of ``name`` with SIGKILL."""
        docker("kill", self.containers()[name])

    def start(self, name: str) -> None:
        """Start the container of ``name`` again."""
        docker("start", self.containers()[name])

    def scenario(self) -> Iterator[str]:
        """The output of the demonstration, line by line until it ends."""
        following = ["docker", "logs", "--follow", self.containers()["demo"]]
        with subprocess.Popen(following, stdout=subprocess.PIPE, text=True) as logs:
            for line in logs.stdout or ():
                yield line.rstrip()

    def rows(self, database: str, query: str) -> set[str]:
        """Run ``query`` in a service's database. Returns each row as a string."""
        psql = 'PGPASSWORD=$POSTGRES_PASSWORD psql -U postgres -At -d "$0" -c "$1"'
        answer = docker("exec", self.containers()["postgres"], "sh", "-c", psql, database, query)
        return set(answer.split())


def docker(*arguments: str) -> str:
    """Run a ``docker`` command. Returns its output."""
    return subprocess.run(
        ["docker", *arguments], check=True, stdout=subprocess.PIPE, text=True
    ).stdout


def prove(deployment: Deployment) -> None:
    """Start the deployment, run the demo while killing containers, and check the result. Raise ``NotProved`` on
    failure.
    """
    started = time.monotonic()
    deployment.compose("up", "--detach", "--build")
    print_progress(f"up after {time.monotonic() - started:.0f} s")
    wait_until_healthy(deployment, {"migrate": "exited 0", "topology": "exited 0"})
    check_build_ids(deployment)
    run_demo_with_outages(deployment)
    wait_until_healthy(
        deployment, dict.fromkeys(("migrate", "topology", "demo"), "exited 0"), within_seconds=120
    )
    check_no_data_lost(deployment)


def take_down(deployment: Deployment) -> None:
    """Remove the deployment. Raises NotProved if a container, network or volume remains."""
    deployment.compose("down", "--volumes")
    left = [
        line
        for kind in (("ps", "--all"), ("network", "ls"), ("volume", "ls"))
        for line in docker(*kind, "--quiet", "--filter", f"label={LABEL}").splitlines()
    ]
    if left:
        raise NotProved(f"not removed: {left}")
    print_progress("removed all containers, networks and volumes")


def wait_until_healthy(
    deployment: Deployment, jobs: Mapping[str, str], *, within_seconds: float = 0
) -> None:
    """Wait until all services are healthy and all ``jobs`` have the given states. Raise ``NotProved`` on timeout."""
    until = time.monotonic() + within_seconds
    while True:
        states = {name: state for name, state in deployment.states().items() if name != "demo"}
        wrong = {n: s for n, s in states.items() if s != jobs.get(n, "healthy")}
        if not wrong:
            break
        if time.monotonic() > until:
            raise NotProved(f"not healthy: {wrong}")
        time.sleep(2)
    print_progress(", ".join(f"{name} {state}" for name, state in states.items()))


def check_build_ids(deployment: Deployment) -> None:
    """Raise ``NotProved`` unless both kinds of image have recorded the checked-out commit."""
    containers, commit = deployment.containers(), build_id().removesuffix("-dirty")
    found = {
        docker("exec", containers[n], "cat", str(RECORD)).strip() for n in ("hub", "cases-api")
    }
    # The build cannot see the commit of a worktree, for example.
    if found != {commit} and (ROOT / ".git/refs/heads").is_dir():
        raise NotProved(f"the images have the build ids {found}, not {commit}")
    print_progress(f"the images have the build id {', '.join(found)}")


def run_demo_with_outages(deployment: Deployment) -> None:
    """Follow the demonstration's output and kill containers as planned in ``BREAKS``."""
    left = list(BREAKS)
    for line in deployment.scenario():
        print_progress(f"  {line}")
        if left and left[0].at in line:
            for name in left[0].killed:
                deployment.kill(name)
            print_progress(f"killed {', '.join(left[0].killed)}")
            time.sleep(DOWN_SECONDS)
            for name in left.pop(0).killed:
                deployment.start(name)
            print_progress("restarted them")
    ended = deployment.states()["demo"]
    if ended != "exited 0" or left:
        raise NotProved(f"the demonstration {ended}; containers not killed: {left}")


def check_no_data_lost(deployment: Deployment, *, within_seconds: float = 60) -> None:
    """Wait until all events are handled and all webhooks are delivered. Raise ``NotProved`` on timeout."""
    until = time.monotonic() + within_seconds
    while lost := find_losses(deployment.rows):
        if time.monotonic() > until:
            raise NotProved("; ".join(lost))
        time.sleep(2)
    print_progress(delivery_summary(deployment.rows))


def print_progress(line: str) -> None:
    """Print a line with the time."""
    sys.stdout.write(f"{time.strftime('%H:%M:%S')} {line}\n")
    sys.stdout.flush()


def environment(secrets: Path) -> dict[str, str]:
    """Return the environment for Compose: the current one plus new secrets, a project name and a free port."""
    with socket.socket() as probe:
        probe.bind(("", 0))
        port = str(probe.getsockname()[1])
    given = dict(os.environ)  # noqa: TID251 - Compose reads its variables there
    given |= {
        "ENV_FILE": str(secrets),
        "COMPOSE_PROJECT_NAME": PROJECT,
        "GONGYUE_PORT": f"127.0.0.1:{port}",
    }
    subprocess.run(["sh", "deploy/docker/make-env", "demo"], cwd=ROOT, env=given, check=True)
    return given | {name: value or "" for name, value in dotenv_values(secrets).items()}


def main() -> None:
    """Test the deployment, and always remove it afterwards."""
    compose = sys.argv[1:] or ["docker", "compose"]
    with tempfile.TemporaryDirectory() as folder:
        deployment = Deployment(compose, environment(Path(folder) / "env"))
        try:
            prove(deployment)
        finally:
            take_down(deployment)


if __name__ == "__main__":
    main()
