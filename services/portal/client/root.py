"""The client that view functions use."""

from services.portal.api import Api
from services.portal.client.agenda import AgendaApi
from services.portal.client.amendments.convention import ConventionApi
from services.portal.client.amendments.days_off import DaysOffApi
from services.portal.client.amendments.founding import FoundingApi
from services.portal.client.amendments.interpretations import InterpretationsApi
from services.portal.client.amendments.proposal_drafts import ProposalDraftsApi
from services.portal.client.amendments.proposals import ProposalsApi
from services.portal.client.approvals import ApprovalsApi
from services.portal.client.cases.disputes import DisputesApi
from services.portal.client.cases.inspections import InspectionsApi
from services.portal.client.cases.oversight import OversightApi
from services.portal.client.cases.postings import PostingsApi
from services.portal.client.cases.recusals import RecusalsApi
from services.portal.client.cases.reports import ReportsApi
from services.portal.client.cases.results import ResultsApi
from services.portal.client.cases.violation_cases import ViolationCasesApi
from services.portal.client.certificates import CertificatesApi
from services.portal.client.dashboard import DashboardApi
from services.portal.client.figures import FiguresApi
from services.portal.client.lookups import LookupsApi
from services.portal.client.member_record import MemberRecordApi
from services.portal.client.membership.applications import ApplicationsApi
from services.portal.client.membership.bulletins import BulletinsApi
from services.portal.client.membership.claim_codes import ClaimCodesApi
from services.portal.client.membership.endings import EndingsApi
from services.portal.client.membership.imports import ImportsApi
from services.portal.client.membership.mandates import MandatesApi
from services.portal.client.membership.member_access import MemberAccessApi
from services.portal.client.membership.members import MembersApi
from services.portal.client.membership.officers import OfficersApi
from services.portal.client.membership.representatives import RepresentativesApi
from services.portal.client.notifications.association import AssociationApi
from services.portal.client.notifications.circulars import CircularsApi
from services.portal.client.notifications.inbox import InboxApi
from services.portal.client.notifications.notices import NoticesApi
from services.portal.client.notifications.petitions import PetitionsApi
from services.portal.client.notifications.public_log import PublicLogApi
from services.portal.client.notifications.webhooks import WebhooksApi
from services.portal.client.operations import OperationsApi
from services.portal.client.personal_data import PersonalDataApi


class Client:
    """The public API, called with one visitor's token and language."""

    def __init__(self, api: Api) -> None:
        self.agenda = AgendaApi(api)
        self.applications = ApplicationsApi(api)
        self.approvals = ApprovalsApi(api)
        self.association = AssociationApi(api)
        self.bulletins = BulletinsApi(api)
        self.certificates = CertificatesApi(api)
        self.circulars = CircularsApi(api)
        self.claim_codes = ClaimCodesApi(api)
        self.lookups = LookupsApi(api)
        self.convention = ConventionApi(api)
        self.dashboard = DashboardApi(api)
        self.days_off = DaysOffApi(api)
        self.disputes = DisputesApi(api)
        self.endings = EndingsApi(api)
        self.figures = FiguresApi(api)
        self.founding = FoundingApi(api)
        self.imports = ImportsApi(api)
        self.inbox = InboxApi(api)
        self.inspections = InspectionsApi(api)
        self.interpretations = InterpretationsApi(api)
        self.mandates = MandatesApi(api)
        self.member_access = MemberAccessApi(api)
        self.member_record = MemberRecordApi(api)
        self.members = MembersApi(api)
        self.notices = NoticesApi(api)
        self.officers = OfficersApi(api)
        self.operations = OperationsApi(api)
        self.oversight = OversightApi(api)
        self.personal_data = PersonalDataApi(api)
        self.petitions = PetitionsApi(api)
        self.postings = PostingsApi(api)
        self.proposal_drafts = ProposalDraftsApi(api)
        self.proposals = ProposalsApi(api)
        self.public_log = PublicLogApi(api)
        self.recusals = RecusalsApi(api)
        self.reports = ReportsApi(api)
        self.representatives = RepresentativesApi(api)
        self.results = ResultsApi(api)
        self.violation_cases = ViolationCasesApi(api)
        self.webhooks = WebhooksApi(api)
        # Public data is read without the token, so that it does not count against the visitor's rate limit.
        self.public = LookupsApi(api.as_public())
