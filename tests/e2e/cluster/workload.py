"""Runs an API and a worker for each service, and submits applications until its container ends.

``test_silent_machines.py`` runs this script in a container, and reads its progress from a file.
"""

import json
import random
import subprocess
import sys
import time
from contextlib import suppress
from itertools import product
from pathlib import Path

import httpx

from deploy.demo.member_list import invented_identifier
from deploy.issuer import DevelopmentIssuer
from shared.settings import OWN_ISSUER, SERVICE_NAMES

PROCESSES = dict(enumerate(product(SERVICE_NAMES, ("api", "relay,consumer,timers,workers")), 8001))
PROGRESS = Path("/data/progress.json")


def is_ready(http, port):
    with suppress(httpx.TransportError):
        return http.get(f"http://127.0.0.1:{port}/readyz").is_success
    return False


def apply(http, issuer, draw):
    """Submit an application, and return its id if it was confirmed."""
    identifier = invented_identifier(draw)
    particulars = {
        "legal_name_zh": f"北京示例{identifier}有限公司",
        "legal_name_en": f"Example {identifier} Ltd.",
        "sectors": ["application_service"],
        "legal_representative": "张磊",
        "contact_email": "liaison@unit.example",
    }
    body = {
        "identifier": identifier,
        "particulars": particulars,
        "legal_representative_subject": {"sub": identifier},
        "accepts_rules": True,
    }
    headers = {"Authorization": f"Bearer {issuer.token(sub=identifier, roles=[])}"}
    with suppress(httpx.TransportError):
        response = http.post("http://127.0.0.1:8001/v1/applications", json=body, headers=headers)
        assert response.status_code in (201, 503), response.text
        return response.json()["id"] if response.is_success else None
    return None


def main():
    for port, (service, parts) in PROCESSES.items():
        subprocess.Popen(
            [sys.executable, "-m", f"services.{service}", f"--port={port}", f"--parts={parts}"]
        )

    issuer = DevelopmentIssuer(
        Path("/data/issuer.json"), issuer=OWN_ISSUER, environment="development"
    )
    draw = random.Random(1)
    confirmed = []
    with httpx.Client(timeout=3) as http:
        while True:
            began = time.time()
            if id := apply(http, issuer, draw):
                confirmed.append(id)
                ready_at = began if all(is_ready(http, port) for port in PROCESSES) else 0

                draft = PROGRESS.with_suffix(".new")
                draft.write_text(json.dumps({"confirmed": confirmed, "ready_at": ready_at}))
                draft.replace(PROGRESS)
            time.sleep(0.5)


if __name__ == "__main__":
    main()
