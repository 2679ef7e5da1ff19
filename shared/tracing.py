"""OpenTelemetry tracing. Spans contain route names and event types, but never ids or other values."""

from collections.abc import Mapping
from typing import Any, Final

from opentelemetry.context import Context
from opentelemetry.trace import Span, SpanKind, StatusCode, Tracer
from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator

HEADER: Final = "traceparent"
ERROR_TYPE: Final = "error.type"
"""The attribute that marks a span as failed. It holds the error's class, because a message can quote case data."""

_PROPAGATOR: Final = TraceContextTextMapPropagator()
_tracers: dict[str, Tracer] = {}


def export_traces(service: str, url: str) -> Any:
    """Start exporting this process's spans to ``url`` (OTLP over HTTP).

    Return the tracer provider, whose ``shutdown`` method flushes the remaining spans.
    """
    from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
    from opentelemetry.sdk.resources import Resource
    from opentelemetry.sdk.trace import TracerProvider
    from opentelemetry.sdk.trace.export import BatchSpanProcessor

    provider = TracerProvider(resource=Resource({"service.name": f"gongyue-{service}"}))
    provider.add_span_processor(BatchSpanProcessor(OTLPSpanExporter(endpoint=url)))
    _tracers["gongyue"] = provider.get_tracer("gongyue")
    return provider


def start_span(parent: str | None, *, is_request: bool) -> tuple[Span | None, str | None]:
    """Start a span and return it with the ``traceparent`` value to propagate downstream.

    If tracing is disabled, return ``(None, parent)``. A span that is never ended is not exported.
    """
    if not _tracers:
        return None, parent

    parent_context = _PROPAGATOR.extract({HEADER: parent}, Context()) if parent else Context()
    kind = SpanKind.SERVER if is_request else SpanKind.CONSUMER
    # `end_span` gives the span its name.
    span = _tracers["gongyue"].start_span("", parent_context, kind)

    span_context = span.get_span_context()
    return (
        span,
        f"00-{span_context.trace_id:032x}-{span_context.span_id:016x}-{span_context.trace_flags:02x}",
    )


def end_span(span: Span | None, name: str, attributes: Mapping[str, str | int]) -> None:
    """Set the span's name and attributes, and end it. Do nothing if ``span`` is None."""
    if span is not None:
        span.update_name(name)
        span.set_attributes(attributes)
        if ERROR_TYPE in attributes:
            span.set_status(StatusCode.ERROR)
        span.end()
