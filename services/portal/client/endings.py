from services.portal.client.base import Endpoints


class EndingsApi(Endpoints):
    pass
