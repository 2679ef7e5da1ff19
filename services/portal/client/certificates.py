from services.portal.client.base import Endpoints


class CertificatesApi(Endpoints):
    pass
