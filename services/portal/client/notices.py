from services.portal.client.base import Endpoints


class NoticesApi(Endpoints):
    pass
