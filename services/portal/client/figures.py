from services.portal.client.base import Endpoints


class FiguresApi(Endpoints):
    pass
