from services.portal.client.base import Endpoints


class DisputesApi(Endpoints):
    pass
