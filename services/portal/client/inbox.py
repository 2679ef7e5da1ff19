from services.portal.client.base import Endpoints


class InboxApi(Endpoints):
    pass
