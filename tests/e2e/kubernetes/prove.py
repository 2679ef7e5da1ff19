"""Tests the Helm chart on a real cluster by following its manual: ``make proof-kubernetes``.

The upgrades change the tag but not the code. ``tests/e2e/test_upgrade_of_one_service.py`` runs two releases together.
"""

import argparse
import json
import shlex
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

import yaml

from tests.e2e.compose.prove import ROOT, NotProved, print_progress
from tests.e2e.kubernetes.installation import (
    COMPOSE,
    NEXT_TAG,
    PASSWORD,
    SERVICES,
    TAG,
    Installation,
    block,
    new_installation,
)
from tests.support.messaging.lost_events import delivery_summary, find_losses

MAX_FAILED_SHARE = 1 / 1000
MIN_REQUESTS = 1000
"""Shows that there was load. A faster machine ends its rollouts sooner, and so sends fewer requests."""

DEMO = {
    "GONGYUE_ENVIRONMENT": "development",
    "GONGYUE_OFFICERS": "",
    "GONGYUE_TEST_CLOCK": "true",
    "MEMBERSHIP_DEVELOPMENT_SUBJECTS": "true",
    "NOTIFICATIONS_SMTP_URL": "",
    "NOTIFICATIONS_WEBHOOK_PLAIN_HTTP": "true",
    "NOTIFICATIONS_WEBHOOK_PORTS": "[]",
    "NOTIFICATIONS_WEBHOOK_NETWORKS": '["10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16"]',
}
INSTALL = block("helm install gongyue deploy/helm --values values.yaml --wait")
READY = "kubectl wait deployment --all --for condition=Available --timeout 10m; kubectl rollout status deployment"


def load_images(load: str) -> None:
    """Build the images, give them two tags, and copy them and the servers' images to the nodes."""
    images = [COMPOSE[name]["image"] for name in ("postgres", "rabbitmq", "gateway")]
    for image in images:
        if subprocess.run(
            ["docker", "image", "inspect", image], check=False, capture_output=True
        ).returncode:
            subprocess.run(["docker", "pull", image], check=True)
    for name in ("suite", *SERVICES):
        tags = [f"gongyue-{name}:{tag}" for tag in (TAG, NEXT_TAG)]
        target = ["suite"] if name == "suite" else ["service", "--build-arg", f"SERVICE={name}"]
        build = [
            "docker",
            "build",
            "--quiet",
            "--file",
            "deploy/docker/Dockerfile",
            "--build-arg",
            "PIP_INDEX_URL",
        ]
        subprocess.run(
            [*build, "-t", tags[0], "-t", tags[1], "--target", *target, "."], cwd=ROOT, check=True
        )
        images += tags
    subprocess.run([*shlex.split(load), *images], check=True)
    print_progress("built and loaded the images")


def write_values(folder: Path, environment: dict[str, str], tag: str = TAG) -> None:
    values = yaml.safe_load(block("tlsSecret"))
    values |= {"image": {"tag": tag, "pullPolicy": "Never"}, "env": environment}
    values["ingress"]["enabled"] = False  # a real controller would publish the installation
    (folder / "values.yaml").write_text(yaml.safe_dump(values))


def until_nothing(problems: Callable[[], list[str]], seconds: float = 180) -> None:
    deadline = time.monotonic() + seconds
    while found := problems():
        if time.monotonic() > deadline:
            raise NotProved("; ".join(found[:10]))
        time.sleep(3)


def run_demo(one: Installation) -> None:
    settings = block("settings.env <<END").replace("PASSWORD", PASSWORD)
    one.shell(settings.replace("smtp.association.cn", "mail"))  # no such Service
    one.shell(INSTALL)
    print_progress("installed the chart")
    one.shell(block("backup-sign-in"))
    one.start_client(DEMO)
    demo = "demo --url http://gongyue-gateway:8000 --data /tmp"
    print_progress(one.shell(f"kubectl exec demo -- python -m deploy.cli {demo}").splitlines()[-1])
    until_nothing(lambda: find_losses(one.rows))
    print_progress(delivery_summary(one.rows))


@contextmanager
def under_load(one: Installation, accepted: list[dict]) -> Iterator[dict[str, int]]:
    """Send requests during the block. Afterwards, the yielded dict counts their outcomes."""
    outcomes: dict[str, int] = {}
    with one.start(one.client("load")) as client:
        if client.stdout.readline() != "started\n":
            raise NotProved("the client did not start")
        yield outcomes
        client.stdin.close()
        result = json.loads(client.stdout.read())
    outcomes.update(result["outcomes"])
    accepted += result["accepted"]


def check_nothing_lost(one: Installation, accepted: list[dict]) -> None:
    if not accepted:
        raise NotProved("no dispute was accepted")
    until_nothing(lambda: json.loads(one.shell(one.client("losses"), json.dumps(accepted))))
    print_progress(f"each of the {len(accepted)} accepted disputes exists, and has one notice")


def delete_pods(one: Installation, accepted: list[dict]) -> None:
    groups = ("cases-api,notifications-worker", "cases-worker,notifications-api,gateway,hub,issuer")
    with under_load(one, accepted) as outcomes:
        for components in groups:
            time.sleep(5)
            selector = f"app.kubernetes.io/component in ({components})"
            one.shell(f"kubectl delete pods -l '{selector}' --grace-period 1; {READY}")
        time.sleep(5)
    print_progress(f"while all replicas of several components were deleted: {outcomes}")
    check_nothing_lost(one, accepted)


def tags_of(one: Installation) -> dict[str, str]:
    """Return the tag of Gongyue's image in each Deployment."""
    found = {}
    for item in json.loads(one.shell("kubectl get deployments -o json"))["items"]:
        pod = item["spec"]["template"]["spec"]
        image = pod.get("initContainers", pod["containers"])[0]["image"]
        found[item["metadata"]["name"].removeprefix("gongyue-")] = image.rpartition(":")[2]
    return found


def expect_upgraded(one: Installation, names: set[str], step: str) -> None:
    if (found := {name for name, tag in tags_of(one).items() if tag == NEXT_TAG}) != names:
        raise NotProved(f"{step}: the new tag is in {found}, not in {names}")
    print_progress(step)


def roll(one: Installation, accepted: list[dict]) -> None:
    with under_load(one, accepted) as outcomes:
        one.shell(block("services.cases.tag=NEW").replace("=NEW", f"={NEXT_TAG}"))
        expect_upgraded(one, {"gateway", "cases-api", "cases-worker"}, "upgraded cases alone")
        one.shell(block("helm rollback"))
        expect_upgraded(one, {"gateway"}, "rolled it back")
        write_values(one.folder, DEMO, NEXT_TAG)
        one.shell(block("rollout pause"))
        expect_upgraded(one, set(tags_of(one)), "upgraded everything in the documented order")
    total = sum(outcomes.values())
    print_progress(f"{total} requests during rolling updates: {outcomes}")
    if total < MIN_REQUESTS or total - outcomes["ok"] >= total * MAX_FAILED_SHARE:
        raise NotProved(f"fewer than 1 in 1,000 of at least {MIN_REQUESTS} requests may fail")
    check_nothing_lost(one, accepted)


def back_up_and_uninstall(one: Installation) -> str:
    """Return the name of the backup."""
    one.shell(
        "kubectl create job nightly --from cronjob/gongyue-backup\n"
        "kubectl wait job/nightly --for condition=Complete --timeout 5m"
    )
    name = one.shell(block("backup=manual") + 'echo "$backup"').splitlines()[-1]
    one.shell("helm uninstall gongyue --wait")
    states = one.shell("kubectl get pvc gongyue-backups gongyue-sign-in --no-headers")
    if states.count("Bound") != 2:
        raise NotProved(f"the volumes did not survive: {states}")
    print_progress("made backups; both volumes survived the uninstall")
    return name


def restore(one: Installation, backup: str, accepted: list[dict]) -> None:
    one.shell(f"backup={backup}\n" + block("restore.file"))
    one.start_client(DEMO)  # with the first installation's key, so that its tokens must be accepted
    print_progress("restored the backup into a second namespace")
    check_nothing_lost(one, accepted)


def start_in_production(one: Installation) -> None:
    write_values(one.folder, {})
    one.shell(INSTALL)
    one.start_client({})
    for path in ("/readyz", "/zh/members", "/docs", "/issuer/.well-known/openid-configuration"):
        if (status := one.shell(one.client(f"status {path}")).strip()) != "200":
            raise NotProved(f"{path} answers {status} in production mode")
    report = one.shell(block("deploy.cli check").strip() + " || true")
    failed = [line for line in report.splitlines() if not line.startswith("✓")]
    if "✓ settings" not in report or any("mail" not in line.partition(":")[0] for line in failed):
        raise NotProved(f"only the check of the mail server should fail:\n{report}")
    print_progress("production mode starts, and `check` misses only the mail server")


def main() -> None:
    parser = argparse.ArgumentParser(prog="make proof-kubernetes")
    parser.add_argument("--context", required=True)
    parser.add_argument("--load", required=True)
    options = parser.parse_args()
    if not options.context or not options.load:
        parser.error("name the kubectl context, and the command that copies images to its nodes")
    load_images(options.load)
    with TemporaryDirectory() as name:
        folder, accepted = Path(name), []
        (folder / "deploy").symlink_to(ROOT / "deploy")
        write_values(folder, DEMO)
        with new_installation(options.context, folder) as first:
            run_demo(first)
            delete_pods(first, accepted)
            roll(first, accepted)
            backup = back_up_and_uninstall(first)
        with new_installation(options.context, folder) as second:
            restore(second, backup, accepted)
        with new_installation(options.context, folder) as third:
            start_in_production(third)
    print_progress("passed, and removed all namespaces")


if __name__ == "__main__":
    main()
