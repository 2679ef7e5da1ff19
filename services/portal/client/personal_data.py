from services.portal.client.base import Endpoints


class PersonalDataApi(Endpoints):
    pass
