from services.portal.client.base import Endpoints


class OversightApi(Endpoints):
    pass
