from services.portal.client.base import Endpoints


class OfficersApi(Endpoints):
    pass
