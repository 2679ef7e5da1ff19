from services.portal.client.base import Endpoints


class OperationsApi(Endpoints):
    pass
