from services.portal.client.base import Endpoints


class ApplicationsApi(Endpoints):
    pass
