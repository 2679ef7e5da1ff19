from services.portal.client.base import Endpoints


class ImportsApi(Endpoints):
    pass
