from services.portal.client.base import Endpoints


class ReportsApi(Endpoints):
    pass
