"""Checks a page with axe-core, which Debian lacks. npm fetches the version that axe/package-lock.json pins."""
import functools
import pathlib
import tempfile

from npm import npm_install

RUN = """
document.getAnimations().forEach((animation) => animation.finish());
return axe.run().then(({ violations }) => violations.flatMap((v) => v.nodes.map((n) => `${v.id}: ${n.html.slice(0, 160)}`)));
"""


@functools.cache
def fetch_axe():
    """Returns its script. The first call must come before a browser enters a namespace."""
    with tempfile.TemporaryDirectory() as folder:
        npm_install("axe", folder)
        return pathlib.Path(folder, "node_modules/axe-core/axe.min.js").read_text()


def violations(browser):
    """Lists what axe-core finds on a telephone in the dark, and on a wide screen in the light."""
    if not browser.driver.execute_script("return 'axe' in window"):
        browser.driver.execute_script(fetch_axe())
    found = []
    with browser.standing_still():  # axe-core passes over elements that are replaced while it runs
        for width, scheme in (360, "dark"), (1400, "light"):
            browser.resize(width)
            browser.in_mode(scheme)
            found += browser.value_of(lambda: browser.driver.execute_script(RUN))
    return found
