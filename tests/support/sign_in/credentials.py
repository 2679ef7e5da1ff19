"""Obtain OAuth client credentials for a member's software through the pages of a running trial installation."""

import re

import httpx
from lxml import html


async def create_client_credentials(url: str, member: str) -> tuple[str, str]:
    """Register an API client as the representative of ``member``, and return its ``client_id`` and
    ``client_secret``.
    """
    page = f"/issuer/en/systems/{member}"
    async with httpx.AsyncClient(base_url=url, follow_redirects=True, trust_env=False) as browser:
        form = await browser.get("/sign-in", params={"login_hint": member, "to": page})
        (key,) = re.findall('name="key" value="([^"]+)"', form.text)
        shown = await browser.post(page, data={"key": key, "name": "Office software"})
    name, secret = html.fromstring(shown.text).xpath(
        "//dt[. = 'client_id' or . = 'client_secret']/following-sibling::dd[1]/code/text()"
    )
    return name, secret
