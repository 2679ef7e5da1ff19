from services.portal.client.base import Endpoints


class MandatesApi(Endpoints):
    pass
