from services.portal.client.base import Endpoints


class InterpretationsApi(Endpoints):
    pass
