from services.portal.client.base import Endpoints


class InspectionsApi(Endpoints):
    pass
