from services.portal.client.base import Endpoints


class ApprovalsApi(Endpoints):
    pass
