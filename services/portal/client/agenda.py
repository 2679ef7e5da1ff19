from services.portal.client.base import Endpoints


class AgendaApi(Endpoints):
    pass
