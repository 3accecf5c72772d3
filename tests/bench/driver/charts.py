"""Draws line charts with logarithmic axes as SVG files."""

import math
from collections.abc import Iterator
from dataclasses import dataclass
from html import escape
from pathlib import Path

WIDTH, HEIGHT = 720, 360
LEFT, RIGHT, TOP, BOTTOM = 70, 570, 20, 305
COLORS = ("#0b6bcb", "#c2410c", "#15803d")
Points = list[tuple[float, float]]


@dataclass
class Axis:
    ticks: list[float]
    start: int
    end: int

    def position(self, value: float) -> float:
        share = math.log(value / self.ticks[0]) / math.log(self.ticks[-1] / self.ticks[0])
        return round(self.start + share * (self.end - self.start), 1)


def ticks_around(values: list[float]) -> list[float]:
    """At least two round numbers that enclose the values."""
    steps = [digit * 10.0 ** power for power in range(-3, 8) for digit in (1, 2, 5)]
    first = max(index for index, step in enumerate(steps) if step <= min(values))
    last = min(index for index, step in enumerate(steps) if step >= max(values))
    return steps[first:max(last, first + 1) + 1]


def text(x: float, y: float, content: str, anchor: str = "middle", extra: str = "") -> str:
    return f'<text x="{x}" y="{y}" text-anchor="{anchor}" {extra}>{escape(content)}</text>'


def frame(across: Axis, upward: Axis, titles: tuple[str, str]) -> Iterator[str]:
    for tick in across.ticks:
        x = across.position(tick)
        yield f'<path d="M{x} {TOP}V{BOTTOM}" stroke="#ddd"/>'
        yield text(x, BOTTOM + 18, f"{tick:,g}")
    for tick in upward.ticks:
        y = upward.position(tick)
        yield f'<path d="M{LEFT} {y}H{RIGHT}" stroke="#ddd"/>'
        yield text(LEFT - 8, y + 4, f"{tick:,g}", "end")
    yield text((LEFT + RIGHT) / 2, HEIGHT - 12, titles[0])
    yield text(-(TOP + BOTTOM) / 2, 20, titles[1], extra='transform="rotate(-90)"')


def draw_lines(path: Path, curves: dict[str, Points], titles: tuple[str, str]) -> None:
    """The curves come in pairs, which share a color. The second of each is dashed."""
    points = [point for curve in curves.values() for point in curve]
    across = Axis(ticks_around([x for x, _ in points]), LEFT, RIGHT)
    upward = Axis(ticks_around([y for _, y in points]), BOTTOM, TOP)
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {HEIGHT}" '
             'font-family="sans-serif" font-size="13">',
             f'<rect width="{WIDTH}" height="{HEIGHT}" fill="white"/>',
             *frame(across, upward, titles)]
    for number, (name, curve) in enumerate(curves.items()):
        style = (f'fill="none" stroke="{COLORS[number // 2]}" stroke-width="2" '
                 f'stroke-dasharray="{"5 4" if number % 2 else "none"}"')
        corners = " ".join(f"{across.position(x)},{upward.position(y)}" for x, y in curve)
        legend_y = TOP + 10 + 22 * number
        parts += [f'<polyline points="{corners}" {style}/>',
                  f'<path d="M{RIGHT + 12} {legend_y}h24" {style}/>',
                  text(RIGHT + 42, legend_y + 4, name, "start")]
    path.write_text("\n".join([*parts, "</svg>\n"]))
