from services.portal.client.base import Endpoints


class RecusalsApi(Endpoints):
    pass
