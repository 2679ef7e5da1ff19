from services.portal.client.base import Endpoints


class MemberRecordApi(Endpoints):
    pass
