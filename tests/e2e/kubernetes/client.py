"""The proof's client, which runs in a pod and calls the gateway's Service.

- ``load`` reads and files disputes without retries until its input is closed, and prints the outcome as JSON.
- ``losses`` reads the accepted disputes as JSON, and prints those that are missing or lack exactly one notice.
- ``status`` prints the status of a GET request.
"""

import asyncio
import json
import re
import sys
from collections import Counter
from itertools import count
from pathlib import Path

import httpx

from deploy.demo.association import TEXT, Association
from deploy.demo.caller import Caller, path_of
from deploy.issuer import DevelopmentIssuer
from shared.settings import OWN_ISSUER

GATEWAY = "http://gongyue-gateway:8000"
KEY = Path("/tmp/keys/issuer.json")
CLIENTS, PAUSE_SECONDS = 4, 0.1
READS = ("/v1/me", "/v1/disputes", "/v1/inbox", "/v1/proposals")


async def association(http):
    issuer = DevelopmentIssuer(KEY, issuer=OWN_ISSUER, environment="development")
    reader = Caller(http, issuer.token(sub="dev:reader"))
    # Only imported members have a development user. The first ones have the demo's webhooks, which nobody receives now.
    members = [member["id"] for member in await reader.list_all("/v1/members")]
    people = Association(http, issuer, members, asyncio.sleep)
    usable = [
        members[i]
        for i in range(100, 160)
        if (await people.unit(i).request("GET", "/v1/inbox")).is_success
    ]
    return Association(http, issuer, usable, asyncio.sleep)


def describe(response):
    reason = re.search(r'"detail": ?"([^"]{,60})', response.text)
    return f"{response.status_code} {response.url.path} {reason[1] if reason else ''}".strip()


async def load(http):
    people, numbers = await association(http), count()
    outcomes, accepted = Counter(), []

    async def send(number):
        index = number % (len(people.units) - 1)
        if number % 20 == 0:
            other = people.units[index + 1]
            body = {"parties": [other], "text": TEXT}
            response = await people.unit(index).request("POST", "/v1/disputes", body)
            if response.status_code == 201:
                accepted.append({"url": response.json()["url"], "party": other})
            return response
        if number % 20 == 1:
            return await http.get("/zh/help")
        return await people.unit(index).request("GET", READS[number % len(READS)])

    async def work():
        while not closed.done():
            try:
                response = await send(next(numbers))
                outcomes["ok" if response.is_success else describe(response)] += 1
            except httpx.HTTPError as error:
                outcomes[type(error).__name__] += 1
            await asyncio.sleep(PAUSE_SECONDS)

    print("started", flush=True)
    closed = asyncio.ensure_future(asyncio.to_thread(sys.stdin.read))
    await asyncio.gather(*(work() for _ in range(CLIENTS)))
    return {"outcomes": outcomes, "accepted": accepted}


async def losses(http):
    people, accepted = await association(http), json.load(sys.stdin)
    found = []
    for party in {dispute["party"] for dispute in accepted}:
        member = people.unit(people.units.index(party))
        notices = Counter(notice["link"] for notice in await member.list_all("/v1/inbox"))
        for dispute in (one for one in accepted if one["party"] == party):
            status = (await member.request("GET", path_of(dispute))).status_code
            if (status, notices[dispute["url"]]) != (200, 1):
                found.append(
                    f"{dispute['url']}: status {status}, {notices[dispute['url']]} notices"
                )
    return found


async def main(command, path=None):
    async with httpx.AsyncClient(base_url=GATEWAY, timeout=30, trust_env=False) as http:
        if command == "status":
            return (await http.get(path)).status_code
        return await (load(http) if command == "load" else losses(http))


if __name__ == "__main__":
    print(json.dumps(asyncio.run(main(*sys.argv[1:]))))
