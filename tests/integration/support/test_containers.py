"""The ``docker compose`` emulator matches Compose in the behavior that the project relies on."""

import asyncio
import json
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.containers import Machine
from tests.support.containers.compose_file import ComposeError, interpolate, parse_env_file
from tests.support.eventually import eventually

FILE = """\
x-container: &container
  image: nginx:1
  networks: [inside]
  stop_grace_period: 100ms
  environment: {PASSED: , GIVEN: "${GIVEN:-none}"}

services:
  job:
    <<: *container
    command: [sh, -c, "exit ${CODE:-0}"]
  first:
    <<: *container
    command: [sleep, infinity]
    networks: {inside: {aliases: [both]}}
    depends_on: {job: {condition: service_completed_successfully}}
  second:
    <<: *container
    user: "1234"
    read_only: true
    environment: {OTHER: "${OTHER:-none}"}
    command: [sleep, infinity]
    networks: {inside: {aliases: [both]}, outside: }
    volumes: [kept:/kept, /tmp]
    depends_on: [first]
  optional:
    <<: *container
    profiles: [extra]
    command: [sleep, infinity]

networks:
  inside: {internal: true}
  outside: {}
"""


@pytest.fixture(scope="module")
def machine() -> Iterator[Machine]:
    with Machine() as machine:
        yield machine


@pytest.fixture
def folder(machine: Machine, tmp_path: Path) -> Iterator[Path]:
    (tmp_path / "docker-compose.yml").write_text(FILE)
    yield tmp_path
    machine.run("docker compose down --volumes", folder=tmp_path, check=True)


@pytest.mark.deploy
def test_only_containers_that_have_changed_are_replaced(machine: Machine, folder: Path) -> None:
    def up() -> dict[str, str]:
        machine.run("docker compose up --detach --wait", folder=folder, check=True)
        shown = machine.run("docker compose ps --format json", folder=folder).stdout.splitlines()
        return {line["Service"]: line["ID"] for line in map(json.loads, shown)}

    before = up()
    assert up() == before
    (folder / ".env").write_text("OTHER=changed")
    after = up()
    assert after["first"] == before["first"]
    assert after["second"] != before["second"]
    shown = machine.run("docker compose exec second env", folder=folder).stdout
    assert "OTHER=changed" in shown.splitlines()


@pytest.mark.deploy
def test_failed_job_prevents_dependent_containers_from_starting(
    machine: Machine, folder: Path
) -> None:
    command = "CODE=3 docker compose up --detach"
    failed = machine.run(command, folder=folder)
    assert failed.returncode == 1
    assert "container job failed (exited, health: none, exit status: 3)" in failed.stderr
    assert machine.run("docker compose ps", folder=folder).stdout == ""


@pytest.mark.deploy
def test_container_has_its_own_user_file_system_and_network(machine: Machine, folder: Path) -> None:
    def inside(name: str, command: str) -> str:
        line = f"docker compose exec {name} sh -c '{command}' 2>&1"
        return machine.run(line, folder=folder).stdout.strip()

    machine.run("docker compose up --detach --wait", folder=folder, check=True)
    assert inside("second", "id -u; pwd; cat /proc/1/comm").split() == ["1234", "/", "sleep"]
    assert "Read-only" in inside("second", "touch /var/file")
    assert inside("second", "touch /tmp/file && echo written") == "written"
    assert "must be superuser" in inside("second", "mount -t tmpfs tmpfs /tmp")
    assert len(inside("second", "getent ahostsv4 both | sort -u -k1,1").splitlines()) == 2
    assert inside("second", "getent hosts nobody || echo unknown") == "unknown"
    assert "Network is unreachable" in inside("first", 'bash -c "echo >/dev/tcp/203.0.113.1/9"')
    assert "Connection refused" in inside("second", 'bash -c "echo >/dev/tcp/203.0.113.1/9"')


@pytest.mark.deploy
def test_volumes_stay_until_they_are_removed(machine: Machine, folder: Path) -> None:
    def run(command: str) -> str:
        line = f"docker compose run --rm --user 0 --volume {folder}:/here second sh -c '{command}'"
        return machine.run(line, folder=folder).stdout

    run("echo 1 >/kept/file; echo 2 >/here/file")
    assert (folder / "file").read_text() == "2\n"
    machine.run("docker compose down", folder=folder, check=True)
    assert run("cat /kept/file") == "1\n"
    machine.run("docker compose down --volumes", folder=folder, check=True)
    assert run("cat /kept/file") == ""


@pytest.mark.deploy
def test_unsupported_options_and_keys_are_rejected(machine: Machine, folder: Path) -> None:
    assert machine.run("docker compose up --detach --force-recreate", folder=folder).returncode != 0
    (folder / "docker-compose.yml").write_text(FILE + "    x: 1\n")
    file = FILE.replace("read_only:", "privileged:")
    (folder / "docker-compose.yml").write_text(file)
    assert "privileged" in machine.run("docker compose up --detach", folder=folder).stderr


def test_variables_are_interpolated() -> None:
    settings = {"A": "a", "EMPTY": ""}
    for text, expected in {
        "$A ${A} $$A": "a a $A",
        "${A:-b}${EMPTY:-b}${EMPTY-b}${NONE-b}": "abb",
        "${NONE:-x:${A:?needed}@y}/${NONE:-}": "x:a@y/",
        "[ $$status = 200 ]": "[ $status = 200 ]",
    }.items():
        assert interpolate(text, settings) == expected
    with pytest.raises(ComposeError, match="EMPTY is missing a value: run make-env"):
        interpolate("${EMPTY:?run make-env}", settings)


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        pytest.param("# comment", {}, id="comments are ignored"),
        pytest.param(r'export B = "two $A \$A"', {"B": "two 1 $A"}, id="double quotes interpolate"),
        pytest.param("C='[1, \"$A\"]'", {"C": '[1, "$A"]'}, id="single quotes do not"),
        pytest.param("D=smtp://a#b:$A@host", {"D": "smtp://a#b:1@host"}, id="# within a value"),
        pytest.param("E=", {"E": ""}, id="empty value"),
    ],
)
@pytest.mark.slow
def test_a_line_of_an_env_file_is_read_as_compose_reads_it(
    line: str, expected: dict[str, str]
) -> None:
    assert parse_env_file(f"\nA=1 # one\n{line}\n", {}) == {"A": "1", **expected}


@pytest.mark.deploy
async def test_child_processes_exit_when_the_test_process_is_killed() -> None:
    script = (
        "from tests.support.containers import Machine\n"
        "with Machine() as machine: machine.run('sleep 1000.25')"
    )
    test = await asyncio.create_subprocess_exec(sys.executable, "-c", script)

    async def sleeping() -> bool:
        search = await asyncio.create_subprocess_exec("pgrep", "-xf", "sleep 1000.25")
        return await search.wait() == 0

    async def ended() -> bool:
        return not await sleeping()

    await eventually(sleeping)
    test.kill()
    await eventually(ended)
