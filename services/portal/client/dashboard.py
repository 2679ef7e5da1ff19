from services.portal.client.base import Endpoints


class DashboardApi(Endpoints):
    pass
