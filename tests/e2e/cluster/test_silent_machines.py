"""The eight processes of the services survive a machine that stops answering, without a restart."""

import json
import time

import pytest

from tests.e2e.cluster.servers import FOLDER, JOIN, TAKE_OVER

pytestmark = [pytest.mark.deploy, pytest.mark.rabbit, pytest.mark.timeout(900)]

PROMISED_SECONDS = 60
SECONDS_ON_RABBITMQ_3 = 180
"""With Debian's RabbitMQ 3, recovery takes about two minutes. The promise is for the pinned release line."""

# Membership keeps the manual's form. Cases lists the servers before the path, and the others have one moving address.
SETTINGS = """
export CASES_DATABASE_URL=postgresql://cases:PASSWORD@db1:5432,db2:5432/cases
export AMENDMENTS_DATABASE_URL=postgresql://amendments:PASSWORD@primary/amendments
export NOTIFICATIONS_DATABASE_URL=postgresql://notifications:PASSWORD@primary/notifications
"""


@pytest.fixture(scope="module")
def cluster(servers):
    servers.move_name("primary", "db1")
    for node in ("mq2", "mq3"):
        servers.on(node, JOIN)
    gongyue(servers, "migrate")
    gongyue(servers, "topology")
    servers.add_replica()

    servers.compose("exec -T suite tee /data/workload.py", (FOLDER / "workload.py").read_text())
    servers.on("suite", f"{SETTINGS} python - </data/workload.py >/data/log 2>&1 &")
    wait_until_working(servers, within=240)
    return servers


def gongyue(servers, command):
    return servers.on("suite", f"{SETTINGS} python -m deploy.cli {command}")


def progress(servers):
    return json.loads(servers.on("suite", "cat /data/progress.json || echo {}"))


def ids(servers, database, query):
    return set(
        servers.on("db2", f'psql --username=postgres -At --command="{query}" {database}').split()
    )


def wait_until_working(servers, within):
    """Wait until all processes are ready, and notifications has handled all applications, including a new one."""
    began = time.time()
    confirmed = None
    while time.time() < began + within:
        if confirmed is None and (found := progress(servers)).get("ready_at", 0) > began:
            confirmed = set(found["confirmed"])

        query = "SELECT aggregate_id FROM incoming_events WHERE status = 'done'"
        if (
            confirmed
            and confirmed <= ids(servers, "notifications", query)
            and progress(servers)["ready_at"]
        ):
            print(f"working after {time.time() - began:.0f} s")
            return confirmed
        time.sleep(1)
    pytest.fail(servers.on("suite", "grep -E 'error|Error' /data/log | cut -c -250 | tail -n 30"))


def test_the_services_follow_the_promoted_replica(cluster):
    cluster.silence("db1", clients=["suite"])
    cluster.on("db2", TAKE_OVER)
    cluster.move_name("primary", "db2")

    confirmed = wait_until_working(cluster, PROMISED_SECONDS)

    assert confirmed <= ids(cluster, "membership", "SELECT id FROM applications")
    for command in ("migrate", "backup /data/backup.zip", "check"):
        gongyue(cluster, command)


def test_the_services_go_on_without_a_node_of_the_broker(cluster):
    is_version_3 = cluster.on("mq1", "rabbitmqctl version").startswith("3.")
    leaders = cluster.on("mq1", "rabbitmqctl --quiet list_queues name leader")
    (line,) = (
        line for line in leaders.splitlines() if line.startswith("notifications.events.v1\t")
    )
    leader = line.rpartition("@")[2]
    cluster.silence(leader, clients=sorted({"balancer", "mq1", "mq2", "mq3"} - {leader}))

    wait_until_working(cluster, SECONDS_ON_RABBITMQ_3 if is_version_3 else PROMISED_SECONDS)

    assert "✓ events" in gongyue(cluster, "check")
