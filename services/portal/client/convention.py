from services.portal.client.base import Endpoints


class ConventionApi(Endpoints):
    pass
