from services.portal.client.base import Endpoints


class PublicLogApi(Endpoints):
    pass
