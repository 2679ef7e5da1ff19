from services.portal.client.base import Endpoints


class FoundingApi(Endpoints):
    pass
