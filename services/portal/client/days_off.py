from services.portal.client.base import Endpoints


class DaysOffApi(Endpoints):
    pass
