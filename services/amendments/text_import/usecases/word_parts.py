"""The XML parts of a Word file, and its definitions of styles and lists."""

import posixpath
import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from xml.etree.ElementTree import Element, fromstring
from zipfile import ZipFile

from services.amendments.text_import.domain.word_numbering import NumberedList, NumberingLevel

MAX_PART_BYTES = 40 * 1024 * 1024


def read_part(archive: ZipFile, name: str) -> Element:
    """Parse a part and remove its namespaces, which differ between Word's strict and transitional formats."""
    if archive.getinfo(name).file_size > MAX_PART_BYTES:
        raise MemoryError

    root = fromstring(archive.read(name))  # noqa: S314 - runs in a subprocess with limits
    for element in root.iter():
        element.tag = element.tag.rpartition("}")[2]
        element.attrib = {key.rpartition("}")[2]: value for key, value in element.items()}
    return root


def related_parts(archive: ZipFile, name: str) -> dict[str, list[str]]:
    """Return the names of the parts that the part ``name`` refers to, by their kind. The package's name is empty."""
    folder, file = posixpath.split(name)
    index = posixpath.join(folder, "_rels", f"{file}.rels")
    if index not in archive.namelist():
        return {}

    names_by_kind: dict[str, list[str]] = {}
    for relationship in read_part(archive, index):
        target = posixpath.normpath(posixpath.join("/", folder, relationship.get("Target", "")))
        kind = relationship.get("Type", "").rpartition("/")[2]
        names_by_kind.setdefault(kind, []).append(target.lstrip("/"))
    return names_by_kind


def value_of(parent: Element | None, path: str) -> str | None:
    element = None if parent is None else parent.find(path)
    return None if element is None else element.get("val")


def is_on(switch: Element | None) -> bool:
    return switch is not None and switch.get("val") not in ("0", "false", "off")


class Styles:
    """Looks up the properties that a paragraph or a run has directly, or inherits from its styles."""

    def __init__(self, parts: Sequence[Element]) -> None:
        self.by_id = {style.get("styleId"): style for part in parts for style in part.iter("style")}
        defaults = (
            style_id
            for style_id, style in self.by_id.items()
            if style.get("type") == "paragraph" and style.get("default") in ("1", "true", "on")
        )
        self._default = next(defaults, None)

    def _lineage(self, style_id: str | None) -> Iterator[Element]:
        """Yield a style, and then the styles that it is based on."""
        seen = set[str]()
        while style_id is not None and style_id in self.by_id and style_id not in seen:
            seen.add(style_id)
            yield self.by_id[style_id]
            style_id = value_of(self.by_id[style_id], "basedOn")

    def _styles_of(self, paragraph: Element) -> Iterator[Element]:
        return self._lineage(value_of(paragraph, "pPr/pStyle") or self._default)

    def is_contents(self, paragraph: Element) -> bool:
        """Check whether a paragraph is an entry of a table of contents, which has a page number or a link."""
        names = (value_of(style, "name") or "" for style in self._styles_of(paragraph))
        has_style = any(re.match(r"(?i)(?:toc|contents|目录) ?\d", name) for name in names)
        links = (link.get("anchor", "") for link in paragraph.iter("hyperlink"))
        last_character = "".join(element.text or "" for element in paragraph.iter("t")).strip()[-1:]
        is_linked = any(link.startswith("_Toc") for link in links)
        return (has_style and is_linked) or ((has_style or is_linked) and last_character.isdigit())

    def run_property(
        self, tag: str, direct_format: Element | None, paragraph: Element
    ) -> Element | None:
        """Return the property ``tag`` of a run: from its direct format, or else its style or the paragraph's style."""
        styles = (*self._lineage(value_of(direct_format, "rStyle")), *self._styles_of(paragraph))
        sources = (direct_format, *(style.find("rPr") for style in styles))
        candidates = (source.find(tag) for source in sources if source is not None)
        return next((element for element in candidates if element is not None), None)

    def numbering_of(self, paragraph: Element) -> tuple[str | None, int | None, str | None]:
        """Return the paragraph's list, its level if one is given, and the style that gives the list."""
        depth = None
        sources = [paragraph, *self._styles_of(paragraph)]
        for source in sources:
            depth = depth or value_of(source, "pPr/numPr/ilvl")
            if list_id := value_of(source, "pPr/numPr/numId"):
                style = source.get("styleId") or value_of(paragraph, "pPr/pStyle")
                return list_id, None if depth is None else int(depth), style
        return None, None, None


def read_lists(parts: Sequence[Element], styles: Styles) -> dict[str | None, NumberedList]:
    """Return the lists by id. The id 0, which switches numbering off, has no list.

    A list (``num``) takes its levels from a definition (``abstractNum``), and can override them. A definition can refer
    to another one through a style.
    """
    definitions = {
        definition.get("abstractNumId"): definition
        for part in parts
        for definition in part.iter("abstractNum")
    }
    instances = {instance.get("numId"): instance for part in parts for instance in part.iter("num")}

    counters: dict[str | None, dict[int, int]] = {}
    lists: dict[str | None, NumberedList] = {}
    for list_id, instance in instances.items():
        definition_id = value_of(instance, "abstractNumId")
        if linked_style := value_of(definitions.get(definition_id), "numStyleLink"):
            linked = instances.get(value_of(styles.by_id.get(linked_style), "pPr/numPr/numId"))
            definition_id = value_of(linked, "abstractNumId")
        if definition_id not in definitions or list_id in (None, "0"):
            continue

        levels = {
            int(level.get("ilvl", 0)): _read_level(level)
            for level in definitions[definition_id].iter("lvl")
        }
        restarts = {}
        for override in instance.iter("lvlOverride"):
            depth = int(override.get("ilvl", 0))
            override_level = override.find("lvl")
            if override_level is not None:
                levels[depth] = _read_level(override_level)
            if (start := value_of(override, "startOverride")) and depth in levels:
                restarts[depth] = int(start)
                levels[depth] = replace(levels[depth], start=int(start))

        lists[list_id] = NumberedList(levels, counters.setdefault(definition_id, {}), restarts)
    return lists


def _read_level(level: Element) -> NumberingLevel:
    restart = value_of(level, "lvlRestart")
    return NumberingLevel(
        format=value_of(level, ".//numFmt") or "decimal",
        pattern=value_of(level, "lvlText") or "",
        start=int(value_of(level, "start") or 0),
        restart_after=None if restart is None else int(restart),
        is_legal=is_on(level.find("isLgl")),
        style=value_of(level, "pStyle") or "",
    )
