"""Tests of ``docker-compose.yml``: services, secrets, networks, images and broker permissions."""

import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml
from dotenv import dotenv_values

from deploy.docker.broker_users import rights_of, topics_of
from deploy.gateway.configuration import FOLDER, nginx_conf, upstreams
from deploy.gateway.settings import ROLES, GatewaySettings, PeerSettings
from deploy.service_definitions import services
from services.notifications.delivery.outbound.descriptors import cap_delivery_slots
from services.notifications.delivery.usecases.deliverer import FAST_SLOTS, SLOW_SLOTS
from shared import VERSION
from shared.contracts.catalog import CATALOG, bindings_of
from shared.messaging.bus import direct_key
from shared.messaging.rabbit import (
    DEAD_LETTER_EXCHANGE,
    EVENTS_EXCHANGE,
    dead_letter_queue_name,
    queue_name,
)
from shared.service.background import ALL_PARTS, ServicePart
from shared.settings import SuiteSettings
from tests.architecture.source_code import ROOT
from tests.support.deployment.env_file import make_env

TEXT = (ROOT / "docker-compose.yml").read_text(encoding="utf-8")
COMPOSE: dict[str, Any] = yaml.safe_load(TEXT)
CONTAINERS: dict[str, dict[str, Any]] = COMPOSE["services"]
DECLARED = {service.name: service for service in services()}
DOCKERFILE = (ROOT / "deploy" / "docker" / "Dockerfile").read_text(encoding="utf-8")
PROMETHEUS = ROOT / "deploy" / "monitoring" / "prometheus.yml"

JOBS = {name for name, container in CONTAINERS.items() if container.get("restart") == "no"}
PINNED = re.compile(r"[\w./-]+:\d+\.\d+(\.\d+)?-[\w-]+")
SECRET = re.compile(r"PASSWORD|SECRET|KEYS|PASS$")
FILLED_IN = re.compile(r"\$\{[A-Z_]+:(\?[^}]+|-)\}")

DEBIAN = ("bookworm", "trixie")

each_service = pytest.mark.parametrize("service", DECLARED)


def parts_of(container: str) -> set[str]:
    """Return the service parts that ``container`` runs."""
    flag, parts = CONTAINERS[container]["command"]
    assert flag == "--parts"
    return set(parts.split(","))


def build_arguments(container: str) -> list[str]:
    arguments: list[str] = CONTAINERS[container]["build"]["args"]
    return arguments


def stage(name: str) -> str:
    """Return the text of the Dockerfile stage ``name``."""
    return re.split(r"^FROM .*\n", DOCKERFILE.split(f" AS {name}\n", 1)[1], maxsplit=1, flags=re.M)[
        0
    ]


def comes_from_env(value: str | None, name: str) -> bool:
    """Check whether a container setting with this ``value`` is taken from the ``.env`` variable ``name``."""
    return value is None or value.startswith(f"${{{name}")


def test_every_service_has_two_apis_and_a_worker() -> None:
    running = {name for name, c in CONTAINERS.items() if "--parts" in c.get("command", ())}
    assert running == {f"{s}-{role}" for s in DECLARED for role in ("api", "api-2", "worker")}


@pytest.mark.parametrize("first", ["hub", *(f"{service}-api" for service in DECLARED)])
def test_second_container_is_identical_and_shares_the_network_alias(first: str) -> None:
    """The shared alias lets the gateway use both containers. The unique names let Prometheus scrape each."""
    one, two = dict(CONTAINERS[first]), dict(CONTAINERS[f"{first}-2"])
    assert one.pop("networks")["outside"] == {"aliases": [f"{first}-1"]}
    assert two.pop("networks")["outside"] == {"aliases": [first]}
    assert one == two


def test_prometheus_scrapes_every_container_with_metrics() -> None:
    """Each container is scraped under a unique host name."""
    (job,) = yaml.safe_load(PROMETHEUS.read_text(encoding="utf-8"))["scrape_configs"]
    counting = {n for n, c in CONTAINERS.items() if "build" in c} - JOBS - {"issuer"}
    names = {f"{name}-1" if f"{name}-2" in counting else name for name in counting}
    assert set(job["static_configs"][0]["targets"]) == {f"{name}:8000" for name in names}


@each_service
def test_api_and_worker_together_run_every_part_of_a_service(service: str) -> None:
    api, worker = parts_of(f"{service}-api"), parts_of(f"{service}-worker")
    assert api == {ServicePart.API}
    assert worker == ALL_PARTS - {ServicePart.API}


@each_service
def test_service_starts_after_the_migrations_and_the_broker_topology(service: str) -> None:
    for role in ROLES:
        waits = CONTAINERS[f"{service}-{role}"]["depends_on"]
        assert waits.keys() == {"migrate", "topology"}
        assert {wait["condition"] for wait in waits.values()} == {"service_completed_successfully"}


@each_service
def test_service_gets_only_its_own_secrets(service: str) -> None:
    for role in ROLES:
        known = str(CONTAINERS[f"{service}-{role}"]["environment"])
        others = {name.upper() for name in DECLARED if name != service}
        assert not [name for name in others if f"{name}_" in known]
        assert "POSTGRES_PASSWORD" not in known
        assert "RABBITMQ_PASSWORD" not in known


@each_service
def test_every_setting_in_env_reaches_its_service(service: str) -> None:
    settings = (SuiteSettings(), DECLARED[service].settings)
    expected = {
        f"{kind.model_config['env_prefix']}{name}".upper()
        for kind in settings
        for name in type(kind).model_fields
    }
    for container in (f"{service}-api", "gongyue"):
        given = CONTAINERS[container]["environment"]
        assert expected - given.keys() == {"GONGYUE_SERVICES"}, "compose always runs all services"
        fixed = {name for name in expected & given.keys() if not comes_from_env(given[name], name)}
        assert fixed == {"GONGYUE_CA_FILE"}, "it has the path in the container, where it is mounted"


@each_service
def test_migration_and_topology_jobs_cover_every_service(service: str) -> None:
    migrate, topology = (CONTAINERS[job]["environment"] for job in ("migrate", "topology"))
    assert f"{service.upper()}_DATABASE_URL" in migrate
    assert f"{service.upper()}_BROKER_PASSWORD" in topology


@each_service
def test_image_has_one_service_and_the_shared_code(service: str) -> None:
    copied = re.findall(r"^COPY (?!--from)(.+) \S+$", stage("base") + stage("service"), re.M)
    assert copied == ["shared", "services/__init__.py", "services/${SERVICE}"]
    for role in ROLES:
        container = f"{service}-{role}"
        assert f"SERVICE={service}" in build_arguments(container)
        assert CONTAINERS[container]["build"]["target"] == "service"


def test_third_party_images_are_pinned_and_use_glibc() -> None:
    foreign = [c["image"] for c in CONTAINERS.values() if "build" not in c]
    bases = re.findall(r"^FROM (\S+:\S+)", DOCKERFILE, re.M)
    assert len(foreign) == 3
    assert [image for image in foreign + bases if not PINNED.fullmatch(image)] == []
    assert [image for image in foreign + bases if "alpine" in image] == []
    assert [image for image in foreign + bases if not image.endswith(DEBIAN)] == [
        CONTAINERS["rabbitmq"]["image"]
    ]


def test_every_long_running_container_has_a_health_check() -> None:
    assert {"migrate", "topology", "demo", "gongyue"} == JOBS
    assert [n for n, c in CONTAINERS.items() if n not in JOBS and "healthcheck" not in c] == []


def test_own_images_have_the_version_of_the_suite() -> None:
    built = {c["image"].partition(":")[2] for c in CONTAINERS.values() if "build" in c}
    assert built == {f"${{GONGYUE_VERSION:-{VERSION}}}"}


def test_file_has_no_secrets() -> None:
    for name, container in CONTAINERS.items():
        for key, value in container.get("environment", {}).items():
            if SECRET.search(key):
                assert FILLED_IN.fullmatch(value), (name, key)
            password = re.search(r"://[^:/]+:(.+)@", value or "")
            assert password is None or FILLED_IN.fullmatch(password[1]), (name, key)


def test_only_the_gateway_can_be_reached_from_the_host() -> None:
    assert [name for name, container in CONTAINERS.items() if "ports" in container] == ["gateway"]
    assert not [name for name, container in CONTAINERS.items() if "network_mode" in container]


def test_gateway_listens_on_localhost_by_default() -> None:
    """A TLS-terminating proxy runs in front of the gateway."""
    assert CONTAINERS["gateway"]["ports"] == ["${GONGYUE_PORT:-127.0.0.1:8000}:8000"]


def test_database_and_broker_are_on_an_internal_network() -> None:
    assert COMPOSE["networks"]["inside"] == {"internal": True}
    assert CONTAINERS["postgres"]["networks"] == CONTAINERS["rabbitmq"]["networks"] == ["inside"]
    assert CONTAINERS["gateway"]["networks"] == ["outside"]


def test_own_containers_are_read_only_and_have_no_capabilities() -> None:
    for name, container in CONTAINERS.items():
        if name not in ("postgres", "rabbitmq"):
            assert container["read_only"], name
            assert container["cap_drop"] == ["ALL"], name
    for image in ("service", "suite"):
        assert re.search(r"^USER \d+:\d+$", stage(image), re.M), "Kubernetes needs a number"


def test_services_and_pages_can_write_temporary_files() -> None:
    """Libraries need them for uploads and workbooks."""
    working = [name for name in CONTAINERS if name.startswith(("hub", *DECLARED))]
    assert [name for name in working if "/tmp" not in CONTAINERS[name]["volumes"]] == []


def test_hub_gets_the_same_authority_key_as_the_cases_service() -> None:
    name = "CASES_AUTHORITY_KEY"
    assert CONTAINERS["hub"]["environment"][name] == CONTAINERS["cases-api"]["environment"][name]


def test_test_settings_are_off_by_default() -> None:
    assert "${GONGYUE_ENVIRONMENT:-production}" in TEXT
    assert "${GONGYUE_TEST_CLOCK:-false}" in TEXT
    assert "${MEMBERSHIP_DEVELOPMENT_SUBJECTS:-false}" in TEXT
    optional = {name: c["profiles"] for name, c in CONTAINERS.items() if "profiles" in c}
    assert optional == {"issuer": ["demo", "sign-in"], "demo": ["demo"], "gongyue": ["commands"]}


def test_make_env_rejects_demo_settings_for_production(tmp_path: Path) -> None:
    file = tmp_path / "env"
    assert make_env(file, "demo").returncode == 0
    refused = make_env(file)
    assert refused.returncode == 1
    assert "GONGYUE_TEST_CLOCK" in refused.stderr


def assert_a_missing_setting_is_named(file: Path) -> None:
    refused = make_env(file)

    assert refused.returncode == 1
    assert re.findall(r"(\w+) is missing", refused.stderr) == ["GONGYUE_JWKS_URL"]


def assert_a_missing_authority_key_is_only_a_warning(file: Path) -> None:
    without_key = make_env(file)

    assert without_key.returncode == 0
    assert "set CASES_AUTHORITY_KEY" in without_key.stderr


def assert_own_settings_are_preserved_and_secrets_generated(file: Path) -> None:
    assert make_env(file).stderr == ""

    written = dotenv_values(file)
    assert written["GONGYUE_ISSUER"] == "https://b.example"
    assert written["CASES_AUTHORITY_KEY"] == "ab"
    assert len(written["POSTGRES_PASSWORD"] or "") == 64
    assert "COMPOSE_PROFILES" not in written, "an external provider needs no sign-in container"


def test_make_env_reports_missing_settings_and_preserves_existing_ones(tmp_path: Path) -> None:
    file = tmp_path / "env"
    # No trailing newline.
    file.write_text("GONGYUE_PUBLIC_URL='https://a.example'\nGONGYUE_ISSUER=https://b.example")
    assert_a_missing_setting_is_named(file)

    with file.open("a") as more:
        more.write("GONGYUE_JWKS_URL=https://b.example/keys\nCASES_AUTHORITY_KEY=")
    assert_a_missing_authority_key_is_only_a_warning(file)

    file.write_text(file.read_text().replace("CASES_AUTHORITY_KEY=", "CASES_AUTHORITY_KEY=ab"))
    assert_own_settings_are_preserved_and_secrets_generated(file)


def test_make_env_requires_officers_and_smtp_without_an_identity_provider(tmp_path: Path) -> None:
    file = tmp_path / "env"
    file.write_text("GONGYUE_PUBLIC_URL=https://a.example\nCASES_AUTHORITY_KEY=ab\n")
    assert re.findall(r"(\w+) is missing", make_env(file).stderr) == [
        "GONGYUE_OFFICERS",
        "NOTIFICATIONS_SMTP_URL",
        "NOTIFICATIONS_MAIL_FROM",
    ]
    assert dotenv_values(file)["COMPOSE_PROFILES"] == "sign-in"
    file.write_text(file.read_text().replace("COMPOSE_PROFILES=sign-in", "COMPOSE_PROFILES=own"))
    assert "COMPOSE_PROFILES is missing" in make_env(file).stderr


def test_make_env_reports_disabling_the_database_container(tmp_path: Path) -> None:
    (tmp_path / "env").write_text("CASES_DATABASE_URL=postgresql+asyncpg://a:b@db/cases")
    assert "POSTGRES_CONTAINERS=0" in make_env(tmp_path / "env").stderr


def test_make_env_disables_containers_replaced_by_external_servers(tmp_path: Path) -> None:
    file = tmp_path / "env"
    given = [f"{name.upper()}_DATABASE_URL=postgresql+asyncpg://a:b@db/{name}" for name in DECLARED]
    file.write_text("\n".join([*given[1:], "GONGYUE_BROKER_URL=amqps://a:b@mq/gongyue"]))
    assert "MEMBERSHIP_DATABASE_URL is missing" in make_env(file).stderr, "one server has them all"
    with file.open("a") as more:
        more.write(f"{given[0]}\n")
    assert "DATABASE_URL" not in make_env(file).stderr
    written = dotenv_values(file)
    assert (written["POSTGRES_CONTAINERS"], written["RABBITMQ_CONTAINERS"]) == ("0", "0")
    # Set but empty, so that the containers' administrator accounts are not the default for external servers.
    assert written["GONGYUE_DATABASE_ADMINISTRATOR_URL"] == ""
    assert written["GONGYUE_BROKER_MANAGEMENT_URL"] == ""


@pytest.mark.parametrize(
    ("written", "is_cut"),
    [("{}", True), ('"{}"', True), ("'{}'", False), ("smtp://host # costs $five", False)],
)
def test_make_env_warns_of_a_password_that_compose_would_truncate(
    written: str, is_cut: bool, tmp_path: Path
) -> None:
    file = tmp_path / "env"
    file.write_text(f"NOTIFICATIONS_SMTP_URL={written.format('smtps://li:pa$word@host')}\n")
    text = make_env(file).stderr
    assert ("NOTIFICATIONS_SMTP_URL has a $" in text) == is_cut
    assert "word" not in text


def test_every_own_container_gets_the_ca_file() -> None:
    for name, container in CONTAINERS.items():
        if "build" in container:
            assert container["environment"]["GONGYUE_CA_FILE"] == "/run/authority.pem", name
            assert COMPOSE["x-authority"] in container["volumes"], name


@pytest.mark.parametrize("image", ["suite", "service"])
def test_images_make_all_copied_files_readable(image: str) -> None:
    assert "chmod -R a+rX ." in stage(image).rpartition("\nCOPY ")[2]


@pytest.mark.slow
def test_containers_do_not_compile_the_standard_library_at_start(tmp_path: Path) -> None:
    """An empty cache directory stands for the base image, which has no bytecode."""
    environment = {
        "PATH": str(Path(sys.executable).parent),
        "PYTHONPYCACHEPREFIX": str(tmp_path),
        "PYTHONDONTWRITEBYTECODE": "1",
    }

    def compiled_at_start() -> list[str]:
        start = [sys.executable, "-S", "-v", "-c", "import json, email.mime"]
        log = subprocess.check_output(start, env=environment, stderr=subprocess.STDOUT, text=True)
        return re.findall(r"^# code object from (.*\.py)$", log, re.M)

    assert compiled_at_start()

    (command,) = re.findall(r"^RUN (python .*)", stage("base").replace("\\\n", ""), re.M)
    subprocess.run(["/bin/sh", "-c", command], env=environment, check=True)

    assert compiled_at_start() == []


def test_the_gateway_can_read_a_checkout_with_a_strict_umask(tmp_path: Path) -> None:
    for name in ("deploy/docker", "deploy/gateway"):
        shutil.copytree(ROOT / name, tmp_path / name)
    shutil.copy(ROOT / "docker-compose.yml", tmp_path)

    script = "umask 027 && chmod -R g-w,o= . && sh deploy/docker/make-env demo"
    subprocess.run(["sh", "-c", script], cwd=tmp_path, check=True)

    readable = {
        path.name: path.stat().st_mode & 0o777
        for path in tmp_path.rglob("*")
        if path.stat().st_mode & 0o007
    }
    assert readable == {"gateway": 0o755, "nginx.conf": 0o644, "upstreams.conf": 0o644}
    assert re.findall(r"\./([\w/.-]+):/", TEXT) == ["deploy/gateway"], "nothing else is mounted"


def test_images_install_locked_versions() -> None:
    def pins(file: str) -> set[str]:
        return set(re.findall(r"^\S+==\S+", (ROOT / file).read_text(encoding="utf-8"), re.M))

    images = pins("deploy/docker/requirements.lock")
    assert images <= pins("requirements.lock")
    assert not [pin for pin in images if pin.startswith(("pytest", "mypy", "pixeltable"))]


def test_upstream_table_of_the_gateway_is_current() -> None:
    assert (FOLDER / "upstreams.conf").read_text("utf-8") == upstreams(services(), PeerSettings())
    assert (FOLDER / "nginx.conf").read_text("utf-8") == nginx_conf(GatewaySettings())


@each_service
def test_broker_user_has_the_rights_that_its_service_needs(service: str) -> None:
    rights, topics = rights_of(service), topics_of(service)
    published = [type for type, entry in CATALOG.items() if entry.publisher == service]
    assert re.search(rights["write"], EVENTS_EXCHANGE)
    assert re.search(rights["write"], queue_name(service))
    assert re.search(rights["read"], queue_name(service))
    assert re.search(rights["read"], dead_letter_queue_name(service))
    assert all(re.search(topics["write"], type) for type in published)
    assert all(re.search(topics["write"], direct_key(asking)) for asking in DECLARED)
    assert all(
        re.search(topics["read"], key) for key in [*bindings_of(service), direct_key(service)]
    )


@each_service
def test_broker_user_has_no_other_rights(service: str) -> None:
    rights, topics = rights_of(service), topics_of(service)
    others = [name for name in DECLARED if name != service]
    foreign = [type for type, entry in CATALOG.items() if entry.publisher != service]
    queues = [queue_name(name) for name in others] + [f"{queue_name(service)}.other"]
    assert rights["configure"] == "^$"
    assert not [q for q in queues if re.search(rights["write"], q) or re.search(rights["read"], q)]
    assert not re.search(rights["write"], DEAD_LETTER_EXCHANGE)
    assert not [type for type in foreign if re.search(topics["write"], type)]
    assert not [name for name in others if re.search(topics["read"], direct_key(name))]
    assert not re.search(topics["read"], "#")


def test_webhook_worker_may_open_a_socket_for_every_concurrent_delivery() -> None:
    limit = CONTAINERS["notifications-worker"]["ulimits"]["nofile"]
    assert cap_delivery_slots(FAST_SLOTS, SLOW_SLOTS, limit) == (FAST_SLOTS, SLOW_SLOTS)
