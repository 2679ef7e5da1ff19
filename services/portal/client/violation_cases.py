from services.portal.client.base import Endpoints


class ViolationCasesApi(Endpoints):
    pass
