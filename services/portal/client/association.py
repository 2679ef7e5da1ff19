from services.portal.client.base import Endpoints


class AssociationApi(Endpoints):
    pass
