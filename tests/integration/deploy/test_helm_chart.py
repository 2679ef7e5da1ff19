"""The rendered chart agrees with ``docker-compose.yml`` and ``gongyue make-secrets``. No cluster is needed."""

import json
import shutil
import subprocess
from base64 import b64decode
from functools import cache

import pytest
import yaml

import shared
from deploy.gateway.settings import COMPONENTS, GatewaySettings, PeerSettings
from deploy.kubernetes_secrets import secrets_manifest
from deploy.production_settings import ADMINISTRATOR, by_component, names_of
from shared.settings import SERVICE_NAMES, SuiteSettings
from tests.architecture.source_code import ROOT
from tests.e2e.kubernetes.installation import COMPOSE, block

pytestmark = pytest.mark.slow

CHART = ROOT / "deploy/helm"
EVERYTHING = (
    "ingress.enabled=true,ingress.host=a.cn,ingress.tlsSecret=tls,backup.schedule=@daily,"
    "monitoring.enabled=true,caConfigMap=ca,image.pullSecrets={pull},nodeSelector.zone=a"
)
RESTORING = "restore.enabled=true,restore.file=one.zip"


def run(program, *arguments):
    if shutil.which(program) is None:
        pytest.skip(f"{program} is not installed")
    return subprocess.run(
        [program, *arguments], cwd=ROOT, capture_output=True, text=True, check=False
    )


@cache
def rendered(values=EVERYTHING):
    """Return the objects by kind and by their name without the release's."""
    result = run("helm", "template", "gongyue", CHART, "--namespace", "office", "--set", values)
    assert result.returncode == 0, result.stderr
    objects = filter(None, yaml.safe_load_all(result.stdout))
    return {(o["kind"], o["metadata"]["name"].removeprefix("gongyue-")): o for o in objects}


def pods(values=EVERYTHING):
    specs = {
        name: one.get("spec", {})
        for (kind, name), one in rendered(values).items()
        if kind in ("Deployment", "Job", "CronJob")
    }
    return {
        name: spec.get("jobTemplate", {"spec": spec})["spec"]["template"]["spec"]
        for name, spec in specs.items()
    }


def ours(pod):
    return pod.get("initContainers", pod["containers"])[0]


def write_settings(folder, extra=""):
    text = block("settings.env <<END").partition("<<END\n")[2].removesuffix("END\n")
    (folder / "settings.env").write_text(text + extra)
    return folder


@pytest.fixture(scope="module")
def secrets(tmp_path_factory):
    listed = json.loads(
        secrets_manifest(write_settings(tmp_path_factory.mktemp("settings")), "gongyue")
    )
    return {
        item["metadata"]["name"]: {k: b64decode(v).decode() for k, v in item["data"].items()}
        for item in listed["items"]
    }


def settings_of(pod, secrets):
    container, found = ours(pod), {}
    for source in container["envFrom"] or ():
        found |= secrets[source["secretRef"]["name"]]
    return found | {one["name"]: one["value"] for one in container["env"]}


def test_the_chart_and_the_workflows_pass_their_linters():
    for command in (("helm", "lint", "--strict", CHART, "--set", EVERYTHING), ("actionlint",)):
        result = run(*command)
        assert result.returncode == 0, result.stdout


def test_the_chart_has_the_version_of_the_code():
    chart = yaml.safe_load((CHART / "Chart.yaml").read_text())
    assert chart["version"] == chart["appVersion"] == shared.VERSION


def test_a_misspelled_value_is_refused():
    assert run("helm", "template", CHART, "--set", "services.cases.api.replica=3").returncode


def test_the_chart_has_the_components_that_compose_runs():
    servers = {
        name.removesuffix("-2")
        for name, definition in COMPOSE.items()
        if "healthcheck" in definition
    }

    assert servers - {"postgres", "rabbitmq"} == {*COMPONENTS, "gateway"}


def test_each_container_has_the_command_and_image_that_it_has_in_compose():
    for name in (*COMPONENTS, "topology"):
        container, service = ours(pods()[name]), COMPOSE[name]
        assert container["args"] == service["command"]
        assert container["image"] == service["image"].replace("${GONGYUE_VERSION:-", "").rstrip("}")

    assert pods()["gateway"]["containers"][0]["image"] == COMPOSE["gateway"]["image"]


def test_each_component_has_a_service_and_as_many_replicas_as_in_compose():
    for name in (*COMPONENTS, "gateway"):
        replicas = rendered()["Deployment", name]["spec"]["replicas"]
        assert name == "gateway" or replicas == 1 + (f"{name}-2" in COMPOSE)
        assert ("Service", name) in rendered()
        assert (("PodDisruptionBudget", name) in rendered()) == (replicas > 1)


def test_each_component_has_the_health_check_of_compose_and_a_pre_stop_hook():
    for name in (*COMPONENTS, "gateway"):
        (container,) = pods()[name]["containers"]
        check = COMPOSE[name]["healthcheck"]["test"][-1]
        assert name == "issuer" or f"GET {container['readinessProbe']['httpGet']['path']} " in check
        assert name == "issuer" or container["lifecycle"]["preStop"]


def test_each_setting_that_compose_passes_reaches_the_same_component():
    known = {name: set(COMPOSE[name]["environment"]) for name in COMPONENTS}
    everything = dict.fromkeys(set().union(*known.values()), "amqp://x") | {"GONGYUE_ISSUER": ""}
    divided = by_component(everything)
    for name in COMPONENTS:
        (source,) = ours(pods()[name])["envFrom"]
        passed = divided[source["secretRef"]["name"].removeprefix("gongyue-")]
        assert known[name] - passed.keys() <= {"GONGYUE_BROKER_URL"}, name


def test_only_migrations_and_the_restore_get_the_administrator(secrets):
    for values, expected in (
        (EVERYTHING, {f"migrate-{name}" for name in SERVICE_NAMES}),
        (RESTORING, {"restore"}),
    ):
        found = {name: settings_of(pod, secrets) for name, pod in pods(values).items()}
        assert {name for name in found if ADMINISTRATOR in found[name]} == expected
        assert {name for name in found if "//administrator:" in str(found[name])} == {"topology"}
    for name in COMPONENTS:
        urls = {key for key in settings_of(pods()[name], secrets) if key.endswith("_DATABASE_URL")}
        assert urls <= {f"{name.partition('-')[0].upper()}_DATABASE_URL"}


def test_the_chart_sets_only_real_settings_and_no_secrets():
    known = {*names_of(SuiteSettings, PeerSettings, GatewaySettings), "GONGYUE_GATEWAY_URL"}
    assert {one["name"] for pod in pods().values() for one in ours(pod)["env"]} <= known
    assert "Secret" not in {kind for kind, _ in rendered()}


def test_the_gateway_gets_full_names_and_only_its_public_port_is_exposed(secrets):
    settings = settings_of(pods()["gateway"], secrets)
    assert settings["GONGYUE_PEER_PATTERN"] == "gongyue-{name}.office.svc.cluster.local:8000"
    assert settings["GONGYUE_GATEWAY_RESOLVER"] == "system"
    assert settings["GONGYUE_INTERNAL_URL"] == "http://gongyue-gateway-internal:8001"
    assert [port["port"] for port in rendered()["Service", "gateway"]["spec"]["ports"]] == [8000]
    assert "internal" not in json.dumps(rendered()["Ingress", "gateway"])


def test_a_tag_applies_to_one_service_and_its_migration():
    upgraded = pods("services.cases.tag=9.0.0,image.registry=registry.example/a")
    found = {
        n
        for n, pod in upgraded.items()
        if ours(pod)["image"] == "registry.example/a/gongyue-cases:9.0.0"
    }
    assert found == {"cases-api", "cases-worker", "migrate-cases"}
    assert sum("9.0.0" in ours(pod)["image"] for pod in upgraded.values()) == 3


def test_no_service_starts_before_the_restore():
    assert pods("restore.enabled=true").keys() == {"topology", "commands"}
    hook = rendered(RESTORING)["Job", "restore"]["metadata"]["annotations"]["helm.sh/hook"]
    assert hook == "pre-install,pre-upgrade"


def test_the_default_is_a_backup_every_night():
    schedule = rendered("ingress.enabled=false")["CronJob", "backup"]["spec"]["schedule"]

    assert schedule == "30 2 * * *"


def test_an_empty_schedule_switches_backups_off():
    assert ("CronJob", "backup") not in rendered("backup.schedule=")


def test_volumes_survive_an_uninstall_and_another_provider_needs_none():
    for name in ("backups", "sign-in"):
        claim = rendered()["PersistentVolumeClaim", name]
        assert claim["metadata"]["annotations"] == {"helm.sh/resource-policy": "keep"}
    assert not {"issuer", "sign-in"} & {name for _, name in rendered("signIn.builtIn=false")}
    assert "GONGYUE_JWKS_URL" not in json.dumps([*pods("signIn.builtIn=false").values()])


def test_the_alert_rules_are_those_of_compose():
    rules = yaml.safe_load((ROOT / "deploy/monitoring/alerts.yml").read_text())
    assert rendered()["PrometheusRule", "gongyue"]["spec"] == rules


def test_secrets_are_the_same_each_time_and_addresses_belong_to_the_chart(tmp_path):
    first = secrets_manifest(write_settings(tmp_path), "gongyue")
    assert secrets_manifest(tmp_path, "gongyue") == first
    with pytest.raises(SystemExit, match="GONGYUE_GATEWAY_LISTEN is set by the chart"):
        secrets_manifest(write_settings(tmp_path, "GONGYUE_GATEWAY_LISTEN=80\n"), "gongyue")


@pytest.mark.parametrize("values", [EVERYTHING, f"{RESTORING},caConfigMap=ca"])
def test_every_pod_gets_the_ca_file(secrets, values):
    for pod in pods(values).values():
        assert settings_of(pod, secrets)["GONGYUE_CA_FILE"] == "/etc/gongyue/ca.crt"
        assert "/etc/gongyue" in {mount["mountPath"] for mount in ours(pod)["volumeMounts"]}


def test_the_ingress_neither_logs_nor_buffers_requests():
    assert rendered()["Ingress", "gateway"]["metadata"]["annotations"] == {
        "nginx.ingress.kubernetes.io/enable-access-log": "false",
        "nginx.ingress.kubernetes.io/proxy-body-size": "24m",
        "nginx.ingress.kubernetes.io/proxy-request-buffering": "off",
    }


def test_a_recovery_stops_the_services_and_can_read_all_queues(secrets):
    values = "recovery.enabled=true"
    stopped = {
        name for (_, name), found in rendered(values).items() if found["spec"].get("replicas") == 0
    }
    assert stopped == {f"{name}-{role}" for name in SERVICE_NAMES for role in ("api", "worker")}

    settings = settings_of(pods(values)["commands"], secrets)
    assert settings["GONGYUE_BROKER_URL"].startswith("amqp://administrator:")
