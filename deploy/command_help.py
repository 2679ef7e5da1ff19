"""The help of the ``gongyue`` and ``gongyue-server`` commands."""

from typing import Any

from typer.core import TyperGroup, TyperOption


class CommandGroup(TyperGroup):
    """A group whose help, and that of all commands below it, shows no value for a flag.

    Typer would print ``<bool>`` beside each flag, although it refuses ``--flag=true``.
    """

    def parse_args(self, ctx: Any, args: list[str]) -> list[str]:
        _hide_values_of_flags(self, ctx)
        return super().parse_args(ctx, args)


def _hide_values_of_flags(command: Any, ctx: Any) -> None:
    for parameter in command.get_params(ctx):
        if isinstance(parameter, TyperOption) and parameter.is_flag:
            parameter.metavar = ""

    if isinstance(command, TyperGroup):
        for subcommand in command.commands.values():
            _hide_values_of_flags(subcommand, ctx)
