from services.portal.client.base import Endpoints


class ProposalsApi(Endpoints):
    pass
