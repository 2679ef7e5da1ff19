from services.portal.client.base import Endpoints


class CircularsApi(Endpoints):
    pass
