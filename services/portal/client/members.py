from services.portal.client.base import Endpoints


class MembersApi(Endpoints):
    pass
