from services.portal.client.base import Endpoints


class ClaimCodesApi(Endpoints):
    pass
