from services.portal.client.base import Endpoints


class ResultsApi(Endpoints):
    pass
