from services.portal.client.base import Endpoints


class WebhooksApi(Endpoints):
    pass
