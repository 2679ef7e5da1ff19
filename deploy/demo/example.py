"""Example data for ``gongyue up --demo``: an association with a short history and an open task for every role."""

import csv
import io
from collections.abc import Mapping
from typing import Any

from deploy.demo.amendment_steps import AmendmentScenario
from deploy.demo.association import CONDUCT, NO_CONFLICT, Association
from deploy.demo.caller import Caller, path_of
from deploy.demo.case_steps import EnforcementScenario
from deploy.demo.meeting import invite
from deploy.demo.member_list import invented_member_list
from deploy.demo.postal_member import POSTAL_MEMBER, postal_member_list, revoke_demo_account
from deploy.demo.scenario import Demo
from shared.kernel.actor import Role

MEMBERS = 60
MEMBER_A = 0
MEMBER_B = 1
WITH_SYSTEM = 2
"""Positions in the member register of member A, member B and the member that has a webhook endpoint."""

ASSOCIATION = {
    "name_zh": "云川市互联网行业协会",
    "name_en": "Yunchuan Internet Association",
    "office_address": "云川市示例路1号",
    "telephone": "0000-1234567",
}
"""Details of the example association. The city is fictitious."""

OFFICERS = {
    "secretary": "林晓",
    "secretary-2": "赵明远",
    "registrar": "陈静",
    "registrar-2": "周海",
    "ballot_officer": "孙悦",
    "case_officer": "吴建华",
    "case_officer-2": "郑岚",
    "case_officer-3": "韩冰",
    "mediator": "何平",
    "operator": "马骏",
}
"""Fictitious names of the officers in the demo's user switcher, by login hint."""

MEMBER_A_B_NAMES = (
    ("北京成员甲网络科技有限公司", "Member A Network Technology Co., Ltd."),
    ("上海成员乙数据服务有限公司", "Member B Data Services Co., Ltd."),
)
DAYS_BEFORE_THE_CASE = 12
"""Number of days to advance between proposing the amendment and opening the second violation case.

The case takes another 31 days, which leaves the ballot open for three more days. No other deadline comes earlier.
"""

CIRCULAR_TITLE = ("关于开展用户信息保护自查的通知", "Please review how you protect users' data")
CONTACTS = ("赵宁", "孙悦", "周航", "吴倩", "郑凯", "冯雪", "何俊")


def example_members() -> bytes:
    """Return the example's member list as CSV. The first two rows are members A and B of the demo's user switcher."""
    rows = list(csv.reader(io.StringIO(invented_member_list(MEMBERS).decode())))
    for row, names in zip(rows[1:], MEMBER_A_B_NAMES, strict=False):
        row[:2] = names

    rows[0] += ["联系人", "联系电话"]
    for number, row in enumerate(rows[1:], 1):
        row += [CONTACTS[number % len(CONTACTS)], f"010-5550{number:04}"]

    out = io.StringIO()
    csv.writer(out).writerows(rows)
    return out.getvalue().encode()


class _SwitchableUsers(Association):
    """An ``Association`` whose officers and mediators are the accounts offered in the demo's user switcher."""

    def officer(self, number: int = 1) -> Caller:
        return self.as_(_subject(Role.CASE_OFFICER, number), Role.CASE_OFFICER)

    def mediator(self, number: int = 1) -> Caller:
        return self.as_(_subject(Role.MEDIATOR, number), Role.MEDIATOR)


def _subject(role: Role, number: int) -> str:
    return f"dev:{role}" if number == 1 else f"dev:{role}-{number}"


class Example(Demo):
    """Loads the example association into an installation that has no members.

    ``member_list`` must be ``example_members()``.
    """

    imports_extras = True

    async def create_history(self) -> None:
        """Create the example's history: members, a webhook endpoint, an amendment, a dispute and a case."""
        with self._progress:
            await self._secretary.put("/v1/association", ASSOCIATION)
            for hint, name in OFFICERS.items():  # rejected if e-mail sign-in is enabled
                officer = {"name": name, "account": f"dev:{hint}"}
                await self._secretary.request("POST", "/v1/officers", officer)

            await self.import_members()
            self._units = list(self._representatives)
            self._people = _SwitchableUsers(self._http, self._issuer, self._units, self._advance)
            await self._connect_a_system()

            amending = AmendmentScenario(
                secretary=self._secretary,
                other_secretary=self._as("dev:secretary-2", Role.SECRETARY),
                representatives=self._representatives,
                advance=self._advance,
                for_each=self._for_each,
                console=self._console,
                text=self._convention,
            )
            await amending.import_the_convention()
            await amending.adopt_another_majority()

            last_four_members = _SwitchableUsers(
                self._http, self._issuer, self._units[-4:], self._advance
            )
            enforcing = EnforcementScenario(
                people=last_four_members,
                public=self._public,
                until=self._until,
                console=self._console,
                authority_key=self._authority_key,
            )
            await enforcing.settle_a_dispute()
            await enforcing.publish_an_internal_circular()
            await enforcing.complain_about_the_organ()

    async def create_open_tasks(self) -> dict[str, str]:
        """Create an open task for every role, and return the ids that the example's pages need, by name.

        Stop the members' webhook receivers first: the failing endpoint is the operator's task.
        """
        with self._progress:
            (past_proposal,) = (await self._public.get("/v1/proposals"))["items"]
            proposal = await self._propose()
            await self._advance(DAYS_BEFORE_THE_CASE)
            await self._decide_a_case()
            await self._vote_until_one_is_missing(proposal)
            await self._mediate_up_to_an_offer()
            await self._report_and_petition()
            application = await self._apply_and_correct()
            await invite(
                self._secretary, [self._representatives[unit] for unit in self._units[-6:]]
            )
            await self._send_a_circular()
            await self._serve_by_post()
            await self._read_the_notices()

        return {
            "vote": proposal["id"],
            "application": application["id"],
            "recount": past_proposal["id"],
            "member-a": self._units[MEMBER_A],
            "member-b": self._units[MEMBER_B],
        }

    async def _connect_a_system(self) -> None:
        """Register a webhook endpoint for one member, and wait until it is verified."""
        await self._until(self._all_have_an_inbox, "a member has no inbox")
        unit = self._units[WITH_SYSTEM]
        endpoint = await self._representatives[unit].post(
            "/v1/webhook-endpoints", {"target_url": self._systems.url(unit)}, expect=201
        )
        self._systems.set_secret(unit, endpoint["secret"])
        self._endpoints[unit] = f"/v1/webhook-endpoints/{endpoint['id']}"
        await self._until(self._all_are_active, "an endpoint was not verified")

    async def _propose(self) -> Any:
        """Propose an amendment of Art. 8 as the secretary, and return the proposal."""
        article = (await self._public.get("/v1/convention/articles/8"))["provisions"][0]["texts"]
        texts = {
            "zh": article["zh"] + "用户信息泄露的，应在七十二小时内告知用户。",
            "en": article["en"] + " Tell users within 72 hours if their data have leaked.",
        }
        draft = {
            "base_version": 2,
            "changes": [{"kind": "replace", "id": "art_8", "texts": texts}],
            "title": {
                "zh": "信息泄露须在72小时内告知用户",
                "en": "Tell users of a data leak within 72 hours",
            },
            "reasons": {
                "zh": "用户及时得知，才能更换密码、防范诈骗。",
                "en": "Users who know in time can change their passwords and beware of fraud.",
            },
        }
        return await self._secretary.post("/v1/proposals", draft, expect=201)

    async def _decide_a_case(self) -> None:
        case = await self._people.case(-5)
        await self._people.decide(case, "circular")
        self._print_step("A second case was decided; its result is still to be published")

    async def _serve_by_post(self) -> None:
        """Add a member without e-mail or an account, and issue a notice of investigation that must be posted."""
        await self._import(postal_member_list(), "Importing a member without e-mail", dry_run=False)
        (member,) = (await self._public.get(f"/v1/members?q={POSTAL_MEMBER}"))["items"]
        people = _SwitchableUsers(self._http, self._issuer, [member["id"]], self._advance)

        async def has_access() -> bool:
            return (await people.unit(0).request("GET", "/v1/violation-cases")).is_success

        async def has_no_access() -> bool:
            return not await has_access()

        # The import gives each member a demo account. Wait until the cases service knows it, and then revoke it.
        await self._until(has_access, "an imported member did not reach the cases service")
        colleague = self._as("dev:registrar-2", Role.REGISTRAR)
        await revoke_demo_account(member["id"], self._registrar, colleague)
        await self._until(has_no_access, "a revoked account can still open cases")

        facts = "在广告中贬低同行。Its advertising disparages competitors."
        case = await people.case(0, allegations=[CONDUCT | {"provision": "art_7", "facts": facts}])
        await people.assign(1, case, "investigator")
        await people.officer().act(
            case, "service", {"text": "请书面说明情况。Please explain in writing."}
        )
        self._print_step("A letter to a member without e-mail waits to be posted")

    async def _vote_until_one_is_missing(self, proposal: Mapping[str, Any]) -> None:
        """Cast votes until the proposal is one vote short of adoption.

        Member A and three others do not vote, and member B votes against.
        """
        path = path_of(proposal)
        needed = (await self._secretary.get(path))["needed"]["needed"]
        voters = self._units[MEMBER_B + 1 : -3]
        choices = dict.fromkeys([self._units[MEMBER_B], *voters], "against")
        choices |= dict.fromkeys(voters[: needed - 1], "for")
        choices |= dict.fromkeys(voters[-2:], "abstain")

        async def vote(unit: str) -> None:
            if unit in choices:
                await self._representatives[unit].put(f"{path}/vote", {"choice": choices[unit]})

        await self._for_each("Members vote", vote)
        self._print_step(f"A ballot is open, and lacks one of the {needed} votes that it needs")

    async def _read_the_notices(self) -> None:
        """Mark all notices as read, because they would hide the tasks on the home page."""
        people = self._people
        officers = (self._secretary, self._registrar, people.officer(), people.mediator())
        for reader in (people.unit(MEMBER_A), people.unit(MEMBER_B), *officers):
            await reader.post("/v1/inbox/read")

    async def _mediate_up_to_an_offer(self) -> None:
        text = (
            "成员乙未经许可抓取我方商品数据。Member B copies our product data without permission."
        )
        body = {"parties": [self._units[MEMBER_B]], "text": text}
        dispute = await self._people.unit(MEMBER_A).post("/v1/disputes", body, expect=201)
        for party in (MEMBER_A, MEMBER_B):
            await self._people.unit(party).act(dispute, "mediation-consent")

        await self._people.mediator().act(dispute, "assignment", NO_CONFLICT)
        offer = "成员乙在30日内删除数据，成员甲不再索赔。Member B deletes the data within 30 days, and member A claims no damages."
        await self._people.mediator().act(dispute, "offer", {"text": offer})
        self._print_step("A mediator has made an offer in a dispute between members A and B")

    async def _report_and_petition(self) -> None:
        today = (await self._public.get("/v1/register"))["as_of"]
        facts = "其安装程序暗中捆绑其他软件。Their installer secretly adds other software."
        await self._people.report(
            reporter=3,
            respondent=4,
            text=facts,
            citation="第八条 Art. 8",
            from_on=today,
            to_on=today,
        )

        petition = {
            "title": "请统一备案接口 One interface for filings",
            "text": "各省接口不一，重复开发。Each province has its own, so we build it many times.",
        }
        await self._people.unit(5).post("/v1/petitions", petition, expect=201)

    async def _apply_and_correct(self) -> Any:
        """Submit two membership applications and a register correction. Return the application that awaits a decision.

        The other application is approved and awaits the applicant's signature.
        """
        application = self._application("signing", 1)
        application["legal_representative_subject"] = {"sub": "dev:applicant"}
        approved = await self._as("dev:applicant").post("/v1/applications", application, expect=201)
        await self._registrar.act(approved, "approval")

        unit = await self._public.get(f"/v1/members/{self._units[6]}")
        correction = {"member_since": "2002-03-26", "evidence": "入会登记表 Admission form 2002/31"}
        await self._registrar.act(unit, "correction", correction)

        self._print_step(
            "An application, a report, a petition and a correction wait for the officers"
        )
        return await self._apply("waiting", 2)

    async def _send_a_circular(self) -> None:
        """Send a circular and have half of the members acknowledge it. Members A and B do not."""
        circular = await self._issue_circular(*CIRCULAR_TITLE, {"kind": "all"})
        notices = await self._secretary.get(f"/v1/notices?about_id={circular['id']}")
        path = f"/v1/inbox/{notices['items'][0]['id']}/acknowledgement"
        half = set(self._units[-MEMBERS // 2 :])

        async def acknowledge(unit: str) -> None:
            if unit in half:
                await self._representatives[unit].post(path)

        async def has_failed() -> bool:
            return bool((await self._secretary.get("/v1/receivers?failing=true"))["items"])

        await self._for_each("Members acknowledge a circular", acknowledge)
        await self._until(has_failed, "a stopped webhook receiver was not reported as failing")
        self._print_step("Half of the members have acknowledged a circular")
