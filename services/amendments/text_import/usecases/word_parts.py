"""The XML parts of a Word file, and its definitions of styles and lists."""

import posixpath
import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from xml.etree.ElementTree import Element, fromstring
from zipfile import ZipFile

from services.amendments.text_import.domain.word_numbering import Level, NumberedList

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
    found: dict[str, list[str]] = {}
    for one in read_part(archive, index) if index in archive.namelist() else ():
        target = posixpath.normpath(posixpath.join("/", folder, one.get("Target", "")))
        found.setdefault(one.get("Type", "").rpartition("/")[2], []).append(target.lstrip("/"))
    return found


def value_of(parent: Element | None, path: str) -> str | None:
    found = None if parent is None else parent.find(path)
    return None if found is None else found.get("val")


def is_on(switch: Element | None) -> bool:
    return switch is not None and switch.get("val") not in ("0", "false", "off")


class Styles:
    """Looks up the properties that a paragraph or a run has directly, or inherits from its styles."""

    def __init__(self, parts: Sequence[Element]) -> None:
        self.by_id = {one.get("styleId"): one for part in parts for one in part.iter("style")}
        defaults = (
            id
            for id, one in self.by_id.items()
            if one.get("type") == "paragraph" and one.get("default") in ("1", "true", "on")
        )
        self._default = next(defaults, None)

    def _lineage(self, id: str | None) -> Iterator[Element]:
        seen = set[str]()
        while id is not None and id in self.by_id and id not in seen:
            seen.add(id)
            yield self.by_id[id]
            id = value_of(self.by_id[id], "basedOn")

    def _of(self, paragraph: Element) -> Iterator[Element]:
        return self._lineage(value_of(paragraph, "pPr/pStyle") or self._default)

    def is_contents(self, paragraph: Element) -> bool:
        """Check whether a paragraph is an entry of a table of contents, which has a page number or a link."""
        names = (value_of(style, "name") or "" for style in self._of(paragraph))
        has_style = any(re.match(r"(?i)(?:toc|contents|目录) ?\d", name) for name in names)
        links = (one.get("anchor", "") for one in paragraph.iter("hyperlink"))
        last = "".join(one.text or "" for one in paragraph.iter("t")).strip()[-1:]
        is_linked = any(link.startswith("_Toc") for link in links)
        return (has_style and is_linked) or ((has_style or is_linked) and last.isdigit())

    def run_property(self, tag: str, own: Element | None, paragraph: Element) -> Element | None:
        styles = (*self._lineage(value_of(own, "rStyle")), *self._of(paragraph))
        sources = (own, *(style.find("rPr") for style in styles))
        found = (one.find(tag) for one in sources if one is not None)
        return next((one for one in found if one is not None), None)

    def numbering_of(self, paragraph: Element) -> tuple[str | None, int | None, str | None]:
        """Return the paragraph's list, its level if one is given, and the style that gives the list."""
        depth = None
        sources = [paragraph, *self._of(paragraph)]
        for source in sources:
            depth = depth or value_of(source, "pPr/numPr/ilvl")
            if list_id := value_of(source, "pPr/numPr/numId"):
                style = source.get("styleId") or value_of(paragraph, "pPr/pStyle")
                return list_id, None if depth is None else int(depth), style
        return None, None, None


def read_lists(parts: Sequence[Element], styles: Styles) -> dict[str | None, NumberedList]:
    """Return the lists by id. The id 0, which switches numbering off, has no list."""
    definitions = {d.get("abstractNumId"): d for part in parts for d in part.iter("abstractNum")}
    instances = {one.get("numId"): one for part in parts for one in part.iter("num")}
    counters: dict[str | None, dict[int, int]] = {}
    lists: dict[str | None, NumberedList] = {}
    for id, instance in instances.items():
        key = value_of(instance, "abstractNumId")
        if link := value_of(definitions.get(key), "numStyleLink"):
            linked = instances.get(value_of(styles.by_id.get(link), "pPr/numPr/numId"))
            key = value_of(linked, "abstractNumId")
        if key not in definitions or id in (None, "0"):
            continue
        levels = {int(one.get("ilvl", 0)): _level(one) for one in definitions[key].iter("lvl")}
        restarts = {}
        for override in instance.iter("lvlOverride"):
            depth = int(override.get("ilvl", 0))
            own = override.find("lvl")
            if own is not None:
                levels[depth] = _level(own)
            if (start := value_of(override, "startOverride")) and depth in levels:
                restarts[depth] = int(start)
                levels[depth] = replace(levels[depth], start=int(start))
        lists[id] = NumberedList(levels, counters.setdefault(key, {}), restarts)
    return lists


def _level(level: Element) -> Level:
    restart = value_of(level, "lvlRestart")
    return Level(
        format=value_of(level, ".//numFmt") or "decimal",
        pattern=value_of(level, "lvlText") or "",
        start=int(value_of(level, "start") or 0),
        restart_after=None if restart is None else int(restart),
        is_legal=is_on(level.find("isLgl")),
        style=value_of(level, "pStyle") or "",
    )
