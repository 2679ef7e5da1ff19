from services.portal.client.base import Endpoints


class ProposalDraftsApi(Endpoints):
    pass
