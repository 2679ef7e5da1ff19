"""An installation of the chart in a new namespace, with its own PostgreSQL and RabbitMQ in a second one."""

import json
import os
import re
import secrets
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import yaml

from tests.e2e.compose.prove import ROOT, NotProved

MANUAL = (ROOT / "docs/operations/kubernetes.md").read_text(encoding="utf-8")
COMPOSE = yaml.safe_load((ROOT / "docker-compose.yml").read_text(encoding="utf-8"))["services"]
CLIENT = Path(__file__).with_name("client.py").read_text(encoding="utf-8")
TAG, NEXT_TAG = "proof", "proof-next"
PASSWORD = secrets.token_hex(16)
SERVICES = ("membership", "cases", "amendments", "notifications")
SERVERS = {
    "postgres": (
        [5432],
        {"POSTGRES_PASSWORD": PASSWORD},
        ["postgres", "-c", "max_connections=300"],
    ),
    "rabbitmq": (
        [5672, 15672],
        {
            "RABBITMQ_DEFAULT_USER": "administrator",
            "RABBITMQ_DEFAULT_PASS": PASSWORD,
            "RABBITMQ_DEFAULT_VHOST": "gongyue",
        },
        None,
    ),
}


def block(containing: str) -> str:
    """Return the first code block of the manual that contains this text."""
    return next(one for one in re.findall(r"```\w+\n(.*?)```", MANUAL, re.S) if containing in one)


class Installation:
    """Runs commands in ``folder``, with a kubeconfig that has only the named context and this namespace."""

    def __init__(self, context: str, namespace: str, folder: Path) -> None:
        self.namespace, self.servers, self.folder = namespace, f"{namespace}-servers", folder
        view = ["kubectl", "config", "view", "--minify", "--flatten", "--context", context]
        config = yaml.safe_load(subprocess.run(view, check=True, stdout=subprocess.PIPE).stdout)
        config["contexts"][0]["context"]["namespace"] = namespace
        file = folder / f"{namespace}.kubeconfig"
        file.touch(0o600)
        file.write_text(yaml.safe_dump(config))
        given = dict(os.environ)  # noqa: TID251 - the programs need the caller's environment
        path = f"{Path(sys.executable).parent}:{given['PATH']}"
        self._environment = given | {"KUBECONFIG": str(file), "PATH": path}

    def shell(self, script: str, input: str | None = None) -> str:
        """Run a script and return its output. Raises ``NotProved`` at the first command that fails."""
        with self.start(script) as process:
            output, _ = process.communicate(input)
        if process.returncode:
            raise NotProved(f"failed: {script}\n{output}")
        return output

    def start(self, script: str) -> subprocess.Popen[str]:
        return subprocess.Popen(
            ["bash", "-eo", "pipefail", "-c", script],
            cwd=self.folder,
            env=self._environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )

    def create(self, *objects: dict, namespace: str | None = None) -> None:
        manifest = json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})
        self.shell(f"kubectl create -n {namespace or self.namespace} -f -", manifest)

    def start_servers(self) -> None:
        """Start the servers without waiting for them, so that the hooks may have to retry."""
        for name, (ports, environment, arguments) in SERVERS.items():
            container = {
                "name": name,
                "image": COMPOSE[name]["image"],
                "args": arguments,
                "readinessProbe": {"tcpSocket": {"port": ports[0]}, "periodSeconds": 2},
            }
            selected = {
                "selector": {"app": name},
                "ports": [{"name": f"port-{port}", "port": port} for port in ports],
            }
            pod = _pod(name, container, environment)
            self.create(pod, _service(name, selected), namespace=self.servers)
            external = {
                "type": "ExternalName",
                "externalName": f"{name}.{self.servers}.svc.cluster.local",
            }
            self.create(_service(name, external))

    def start_client(self, environment: dict[str, str]) -> None:
        """Start the pod `demo`, which has the services' settings and receives the demo's webhooks."""
        container = {
            "name": "demo",
            "image": f"gongyue-suite:{TAG}",
            "command": ["sleep", "infinity"],
            "envFrom": [{"secretRef": {"name": f"gongyue-{name}"}} for name in SERVICES],
            "securityContext": {
                "runAsNonRoot": True,
                "allowPrivilegeEscalation": False,
                "capabilities": {"drop": ["ALL"]},
                "seccompProfile": {"type": "RuntimeDefault"},
            },
        }
        headless = {"selector": {"app": "demo"}, "clusterIP": "None"}
        self.create(_pod("demo", container, environment), _service("demo", headless))
        self.shell(
            "kubectl wait pod/demo --for condition=Ready --timeout 5m\n"
            "kubectl exec -i demo -- python -m deploy.cli restore-sign-in --key-file /tmp/keys/issuer.json <sign-in.tar"
        )
        self.shell("kubectl exec -i demo -- sh -c 'cat >/tmp/client.py'", CLIENT)

    def client(self, arguments: str) -> str:
        """Return the command that runs ``client.py`` in its pod."""
        return f"kubectl exec -i demo -- env PYTHONPATH=/app python /tmp/client.py {arguments}"

    def rows(self, service: str, query: str) -> set[str]:
        psql = f"env PGPASSWORD={PASSWORD} psql -U postgres -At -d gongyue_{service}"
        return set(
            self.shell(f"kubectl exec -i -n {self.servers} postgres -- {psql}", query).split()
        )


def _pod(name: str, container: dict, environment: dict[str, str]) -> dict:
    variables = [{"name": key, "value": value} for key, value in environment.items()]
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": name, "labels": {"app": name}},
        "spec": {
            "containers": [{**container, "env": variables, "imagePullPolicy": "Never"}],
            "enableServiceLinks": False,
            "terminationGracePeriodSeconds": 1,
        },
    }


def _service(name: str, spec: dict) -> dict:
    return {"apiVersion": "v1", "kind": "Service", "metadata": {"name": name}, "spec": spec}


@contextmanager
def new_installation(context: str, folder: Path) -> Iterator[Installation]:
    """Create the namespaces and the servers, and delete them afterwards."""
    one = Installation(context, f"gongyue-proof-{secrets.token_hex(4)}", folder)
    one.shell(f"kubectl create namespace {one.namespace}; kubectl create namespace {one.servers}")
    try:
        one.shell(
            f"kubectl label namespace {one.namespace} pod-security.kubernetes.io/enforce=restricted\n"
            f"kubectl wait -n {one.servers} --for create serviceaccount/default"
        )
        one.start_servers()
        yield one
    except BaseException:
        logs = "kubectl logs -l app.kubernetes.io/name=gongyue --prefix --tail 8 --ignore-errors"
        sys.stderr.write(one.shell(f"kubectl get pods; {logs} || true"))
        raise
    finally:
        one.shell(f"kubectl delete namespace {one.namespace} {one.servers}")
