"""An HTTP client that reaches an app through admission control, in the test's process."""

import httpx

from deploy.whole.admission import AdmissionControl


def admission_client(admission: AdmissionControl, address: str = "198.18.0.1") -> httpx.AsyncClient:
    transport = httpx.ASGITransport(admission, client=(address, 1))
    return httpx.AsyncClient(transport=transport, base_url="http://x.test")
