"""The state that every app of the API has, including those that belong to no service, such as the gateway's hub."""

from dataclasses import dataclass

from starlette.applications import Starlette


@dataclass(kw_only=True, eq=False)
class AppState:
    """The state that any app of the API needs, if only to link an error to its documentation."""

    public_url: str


def attach_state(app: Starlette, state: AppState) -> None:
    app.state.gongyue = state


def app_state(app: Starlette) -> AppState:
    state: AppState = app.state.gongyue
    return state
