"""The OAuth requests that a web app on another origin sends to the built-in sign-in provider."""

from base64 import urlsafe_b64encode
from hashlib import sha256
from typing import Any
from urllib.parse import urlencode

import httpx
import jwt

PORTAL = "https://portal.example"
VERIFIER = "a" * 43
CHALLENGE = urlsafe_b64encode(sha256(VERIFIER.encode()).digest()).decode().rstrip("=")


def authorization_url(**changes: str) -> str:
    """Return the authorization URL, with a PKCE challenge, to which the app redirects its user."""
    params = {"client_id": "pages", "redirect_uri": f"{PORTAL}/signed-in", "scope": "openid"}
    params |= {"code_challenge": CHALLENGE, "code_challenge_method": "S256"}
    return f"/issuer/authorize?{urlencode(params | changes)}"


def code_exchange_form(back: httpx.Response) -> dict[str, str]:
    """Return the token request form that exchanges the authorization code in the redirect response ``back``."""
    code = httpx.URL(back.headers["location"]).params["code"]
    return {"grant_type": "authorization_code", "code": code, "code_verifier": VERIFIER}


def refresh_form(tokens: dict[str, Any]) -> dict[str, str]:
    """Return the token request form that uses the refresh token in ``tokens``."""
    return {"grant_type": "refresh_token", "refresh_token": tokens["refresh_token"]}


def claims_in(token: str) -> dict[str, Any]:
    """Decode a JWT's claims without verifying its signature."""
    return jwt.decode(token, options={"verify_signature": False})
