from services.portal.client.base import Endpoints


class RepresentativesApi(Endpoints):
    pass
