from services.portal.client.base import Endpoints


class BulletinsApi(Endpoints):
    pass
