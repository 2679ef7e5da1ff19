import shutil
from collections.abc import Iterator

import pytest

from tests.architecture.source_code import ROOT, SOURCE_PACKAGES
from tests.e2e.cluster.servers import FOLDER, HAPROXY, URLS, Servers
from tests.support.containers import Machine
from tests.support.tools import find_tool


@pytest.fixture(scope="module")
def servers(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Servers]:
    """One PostgreSQL and three separate nodes of RabbitMQ, of which one is in use."""
    find_tool("haproxy")
    folder = tmp_path_factory.mktemp("cluster")
    for package in SOURCE_PACKAGES:
        shutil.copytree(ROOT / package, folder / package)
    shutil.copy(FOLDER / "docker-compose.yml", folder)
    url = URLS.splitlines(keepends=True)[0]
    others = [
        url.replace("membership", name).replace("MEMBERSHIP", name.upper())
        for name in ("cases", "amendments", "notifications")
    ]
    (folder / ".env").write_text("".join([URLS, *others]))
    (folder / "haproxy.cfg").write_text(HAPROXY)
    cookie = folder / "cookie"
    cookie.write_text("the same on all nodes")
    cookie.chmod(0o400)
    shutil.chown(cookie, 999)
    with Machine() as machine:
        servers = Servers(machine, folder)
        servers.compose("up --detach --build --wait db1 mq1 mq2 mq3 suite")
        servers.compose("up --detach --wait balancer")
        yield servers
