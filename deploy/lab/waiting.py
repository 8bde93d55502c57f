"""Waits for a condition. One that ends in vain logs what it last saw, which pytest shows if the test fails."""
import logging
import os
import sys
import sysconfig
import time
from types import FrameType
from typing import Any, Callable

PATIENCE_S = 20.0  # what takes a moment takes this long at most where everybody has to wait
INTERVAL_S = 0.02
DEPTH_MAX, LINES_MAX, VALUE_MAX = 3, 16, 8000
PYTHONS_OWN = (sysconfig.get_path("stdlib"), "<")

log = logging.getLogger("waiting")
longest_pause_s = 0.0  # above 0, a wait looks less often the longer it lasts, and ends up to a tenth late


def _shown(value: object) -> str:
    text = repr(value)
    return text if len(text) <= VALUE_MAX else f"{text[:VALUE_MAX // 2]} ... {text[-VALUE_MAX // 2:]}"


def _observe(what: Callable[..., Any], seen: list[tuple[str, object]]) -> Any:
    """Calls what(). Adds to @seen the data that it refers to, and the results of the functions that it calls."""
    depth = 0

    def note(frame: FrameType, event: str, result: Any) -> None:
        nonlocal depth
        code = frame.f_code
        is_call = code.co_name == "<lambda>" or not code.co_name.startswith("<")  # and no comprehension
        if event == "call" and is_call:
            depth += 1
        elif event == "return" and is_call:
            if depth == 1:
                seen.extend(item for item in frame.f_locals.items() if isinstance(item[1], (str, int, float, list, set, dict)))
            if depth <= DEPTH_MAX and not code.co_filename.startswith(PYTHONS_OWN) and not code.co_name.startswith("_"):
                if seen and seen[-1][1] is result and isinstance(result, (str, list, dict)):  # it was only passed on
                    seen.pop()
                seen.append((f"{code.co_name}()", result))
            depth -= 1

    before = sys.getprofile()
    sys.setprofile(note)
    try:
        return what()
    finally:
        sys.setprofile(before)


def wait_by(elapsed: Callable[[], float], what: Callable[..., Any], seconds: float, interval: float = INTERVAL_S) -> Any:
    """As wait_for(), by a clock that says how many seconds have passed."""
    while True:
        seen: list[tuple[str, object]] = []
        is_observed = log.isEnabledFor(logging.INFO) and elapsed() >= seconds / 2  # it slows the call down
        value = _observe(what, seen) if is_observed else what()
        if value:
            return value
        passed = elapsed()
        if passed > seconds:
            break
        time.sleep(max(interval, min(passed / 10, longest_pause_s, seconds - passed)))
    caller = sys._getframe(2)
    lines = [f"\n  {name} = {_shown(data)}" for name, data in seen[-LINES_MAX:] or [("result", value)]]
    log.info("%s:%d waited %g s, and last saw:%s",
             os.path.basename(caller.f_code.co_filename), caller.f_lineno, seconds, "".join(lines))
    return None


def wait_for(what: Callable[..., Any], seconds: float = PATIENCE_S, interval: float = INTERVAL_S) -> Any:
    """Calls what() until it is true; returns its value, or None when the time is over."""
    began = time.monotonic()
    return wait_by(lambda: time.monotonic() - began, what, seconds, interval)
