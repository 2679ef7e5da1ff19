from services.portal.client.base import Endpoints


class SearchApi(Endpoints):
    pass
