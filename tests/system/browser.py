"""A person at a browser: Debian's Chromium, without a window, in the network namespace of a node.

What is clicked and filled in is found by its words, as a person does and as a screen reader tells it.

Nothing is read or done while the page is `aria-busy`, and an action returns when the page shows its result. So a test waits only
for what the page learns by itself.
"""
import base64
import contextlib
import json
import os
import time

from lab import PATIENCE_S, Inside, run, wait_for
from selenium import webdriver
from selenium.common.exceptions import WebDriverException
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.action_chains import ActionChains
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys

PROGRAM = "/usr/lib/chromium/chromium-headless-shell"  # the engine alone, which takes a quarter less CPU
OPTIONS = ("--no-sandbox", "--disable-dev-shm-usage", "--disable-gpu", "--disable-background-networking",
           "--ignore-certificate-errors", "--window-size=1400,900", "--disable-smooth-scrolling",
           "--disable-features=SpareRendererForSitePerProcess")
PICTURES = os.environ.get("LEASEHOLD_PICTURES")  # a folder for pictures of the pages
LATENCY_MS = int(os.environ.get("LEASEHOLD_LATENCY_MS", 0))  # delays each request by a random time up to this
PAGE_PATIENCE_S = 2 * PATIENCE_S  # a page may ask only every ten seconds
LONGEST_PAUSE_S = 0.5  # between two looks at the page; a wait looks less often the longer it lasts
WIDTHS = (360, 800, 1400)
MARKUP = "<img src=x onerror=alert(1)>"

# Lists the texts that differ too little from what lies behind them (WCAG 2: 4.5 to 1). A canvas mixes the colours,
# in whatever notation the browser has them.
FAINT = """
const paint = new OffscreenCanvas(1, 1).getContext("2d", { willReadFrequently: true }), known = new Map();
function light(layers) {
  const key = layers.join();
  if (!known.has(key)) {
    for (const [colour, opacity] of [["white", 1], ...layers]) {
      Object.assign(paint, { fillStyle: colour, globalAlpha: opacity }).fillRect(0, 0, 1, 1);
    }
    const [r, g, b] = [...paint.getImageData(0, 0, 1, 1).data].map((v) => v / 255)
      .map((v) => (v <= 0.04045 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4));
    known.set(key, 0.2126 * r + 0.7152 * g + 0.0722 * b + 0.05);
  }
  return known.get(key);
}
document.getAnimations().forEach((animation) => animation.finish());
return [...document.querySelectorAll("body *")].flatMap((e) => {
  const text = e.value || e.placeholder || [...e.childNodes].filter((n) => n.nodeType === 3).map((n) => n.data).join("");
  if (!String(text).trim() || !e.checkVisibility({ visibilityProperty: true })) return [];
  if (e.closest(":disabled, [inert], .unseen")) return [];
  const above = [], layers = [];
  for (let a = e; a; a = a.parentElement) above.unshift(getComputedStyle(a));
  let opacity = 1;
  for (const style of above) layers.push([style.backgroundColor, opacity *= style.opacity]);
  const { color } = getComputedStyle(e, e.placeholder && !e.value ? "::placeholder" : null);
  const back = light(layers), front = light([...layers, [color, opacity]]), ratio = Math.max(back / front, front / back);
  return ratio < 4.5 ? [`${ratio.toFixed(2)} ${e.localName}.${e.getAttribute("class")}: ${text}`] : [];
});
"""
TOO_WIDE = """
return [document.documentElement, ...document.querySelectorAll("dialog[open]")].filter((e) => e.scrollWidth > e.clientWidth)
  .map((e) => `${e.localName} is ${e.scrollWidth} px wide in ${e.clientWidth}`);
"""
# The text that a person can see or scroll to in the element of a selector: a line for each block, and a blank after each cell.
# The driver's own takes several times as long, and innerText has what is transparent or cut off.
TEXT = """
const lines = [""], root = document.querySelector(arguments[0]);
const page = { left: -scrollX, top: -scrollY, right: Infinity, bottom: Infinity };
const endLine = () => lines.at(-1).trim() && lines.push("");
function append(text, { whiteSpace, textTransform }) {
  if (/^pre(-wrap)?$/.test(whiteSpace)) text = text.replace(/[ \\t]/g, "\\xa0");
  else text = text.replace(whiteSpace === "pre-line" ? /[ \\t]+/g : /[ \\t\\n]+/g, " ");
  if (textTransform === "uppercase") text = text.toUpperCase();
  lines[lines.length - 1] += lines.at(-1).endsWith(" ") ? text.replace(/^ /, "") : text;
}
function read(e, frames) {
  const style = getComputedStyle(e), box = (e.closest("select") ?? e).getBoundingClientRect();
  if (style.display === "none" || style.opacity === "0" || e.localName === "noscript") return;
  if (e.localName === "br") return void lines.push("");
  if (style.position === "fixed") frames = [page];
  const isCut = frames.some((f) => box.left >= f.right || box.top >= f.bottom || box.right < f.left || box.bottom < f.top);
  const isCell = e.localName === "td" || style.display === "table-cell";
  const isBlock = !isCell && !/^inline(-block|-table)?$/.test(style.display);
  const inner = style.overflow === "hidden" ? [...frames, box] : /auto|scroll/.test(style.overflow) ? [] : frames;
  if (isBlock) endLine();
  for (const child of e.matches("details:not([open])") ? e.querySelectorAll(":scope > summary") : e.childNodes) {
    if (child instanceof Element) read(child, inner);
    else if (child instanceof Text && style.visibility === "visible" && !isCut) append(child.data, style);
  }
  if (isCell && lines.at(-1)) append(" ", {});
  if (isBlock) endLine();
}
if (root.checkVisibility({ opacityProperty: true })) read(root, [page]);
const trim = (text) => text.replace(/^[ \\n]+|[ \\n]+$/g, "");
return trim(lines.map(trim).join("\\n")).replaceAll("\\xa0", " ");
"""
NAMES = """
const tidy = (text) => (text ?? "").replace(/\\s+/g, " ").trim();
const namesOf = (e) => e.tabIndex < 0 ? []
  : [e.getAttribute("aria-label"), e.labels?.[0]?.textContent, e.innerText, e.innerText.split("\\n")[0]]
    .map(tidy).filter(Boolean);
"""
FOCUS = NAMES + "return namesOf(document.activeElement)[0] ?? '';"
# Returns the element with the focus if it has the words. Else the next Tabs move the focus only until it is on such an element.
SEEK = NAMES + """
const [words, beside] = arguments;
const isSought = (e) => namesOf(e).includes(words) && tidy(e.closest("li, tr, section, dialog")?.innerText).includes(beside);
window.seek?.abort();
if (isSought(document.activeElement)) return document.activeElement;
window.seek = new AbortController();
addEventListener("keydown", (event) => {
  if (!isSought(document.activeElement)) return;
  event.preventDefault();
  event.stopImmediatePropagation();
}, { capture: true, signal: seek.signal });
return null;
"""
# The page hears of a new fragment a moment after the browser has it.
IS_BUSY = """
if (window.isMoving === undefined) {
  window.isMoving = false;
  navigation.addEventListener("navigate", (event) => { isMoving ||= event.hashChange; });
  addEventListener("hashchange", () => { isMoving = false; });
}
return isMoving || document.querySelector("#content[aria-busy=true]") !== null;
"""
# Lets the next event of a type through only if it reaches the element. `aim` stays set until it has.
AIM = """
const [element, type] = arguments;
window.aim?.abort();
window.aim = new AbortController();
addEventListener(type, (event) => {
  if (element.contains(event.target)) return void delete window.aim;
  event.preventDefault();
  event.stopImmediatePropagation();
}, { capture: true, once: true, signal: aim.signal });
"""
DELAY = """{
const real = fetch, pause = () => new Promise((over) => setTimeout(over, Math.random() * %d / 2));
window.fetch = (...what) => pause().then(() => real(...what)).finally(pause);
}"""
# The node gets the next change, but the page does not get its response.
LOSE_RESPONSE = """
const real = fetch;
window.fetch = async (path, how) => {
  const answer = await real(path, how);
  if (how.method === "GET") return answer;
  window.fetch = real;
  throw new TypeError("Failed to fetch");
};
"""


class Browser:
    def __init__(self, namespace, folder):
        # Chromium drops its requests when an interface gets an address, also the one that IPv6 gives it after a second.
        wait_for(lambda: not run("ip", "-n", namespace, "-6", "address", "show", "tentative").strip())
        self.inside, self.folder = Inside(namespace), folder
        self.inside.__enter__()  # also for what the driver is asked later
        options = webdriver.ChromeOptions()
        options.binary_location = PROGRAM
        for option in OPTIONS:
            options.add_argument(option)
        options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
        options.add_experimental_option("prefs", {"download.default_directory": folder})  # applied when the tab changes
        noon = {**os.environ, "TZ": f"Etc/GMT{time.gmtime().tm_hour - 12:+}"}  # so "Today" does not end during a test
        try:
            self.driver = webdriver.Chrome(service=Service("/usr/bin/chromedriver", env=noon), options=options)
            self.driver.execute_cdp_cmd("Browser.setDownloadBehavior", {"behavior": "allow", "downloadPath": folder})
            if LATENCY_MS:
                self.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": DELAY % LATENCY_MS})
        except BaseException:  # who stays inside ends with the lab, and says nothing
            self.inside.__exit__()
            raise

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        self.driver.quit()
        self.inside.__exit__()

    def open(self, node, page=""):
        """A page of its dashboard."""
        self.driver.get("about:blank")  # else a new fragment alone is no new page
        self.driver.get(f"{node.url}#{page}")
        self.settle()

    def go(self, page):
        """Another page of the dashboard that is open, when it is drawn with the node's present status."""
        self.settle()
        self.driver.execute_script("return import('/dashboard/state.js').then(({ frame }) => frame.refresh())")
        self.settle()
        self.driver.execute_script("if (location.hash === arguments[0]) dispatchEvent(new Event('hashchange'));"
                                   "else location.hash = arguments[0]", f"#{page}")
        self.settle()

    @contextlib.contextmanager
    def standing_still(self):
        """For checks that take long: the dashboard asks once more, and then no more, as in a tab that is hidden."""
        self.settle()
        self.driver.execute_script("Object.defineProperty(document, 'hidden', { value: true, configurable: true });"
                                   "return import('/dashboard/state.js').then(({ changed }) => changed())")
        yield
        self.driver.execute_script("delete document.hidden; document.dispatchEvent(new Event('visibilitychange'))")

    def forget_session(self):
        """Leaves the page first. It would poll without its cookie, perhaps through a fetch() that a test has replaced."""
        self.driver.get("about:blank")
        self.driver.execute_cdp_cmd("Network.clearBrowserCookies", {})

    def forget_drafts(self):
        """Empties the browser's storage, except for the key of the session."""
        self.driver.execute_script("Object.keys(localStorage).filter((name) => name !== 'leasehold-key')"
                                   ".forEach((name) => localStorage.removeItem(name))")

    def key_header(self):
        """What the page sends beside its cookie."""
        return {"Leasehold-Key": self.driver.execute_script("return localStorage.getItem('leasehold-key')")}

    def status_of_put(self, path):
        return self.driver.execute_script(
            "return fetch(arguments[0], {method: 'PUT', headers: arguments[1]}).then((a) => a.status)",
            path, {"Content-Type": "application/json", **self.key_header()})

    def enter(self, node, role, page="home"):
        """Shows the token of a role, as a person does."""
        self.forget_session()
        self.open(node, page)
        self.on("#password", lambda field: field.send_keys(node.tokens[role], Keys.ENTER))
        self.sees("Seen by")

    def sign_in(self, name, password):
        """Fills in the form that is shown."""
        self.type("Name", name)
        self.type("Password", password + Keys.ENTER)

    def resize(self, width, height=800):
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride",
                                    {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False})

    def in_mode(self, scheme):
        self.driver.execute_cdp_cmd("Emulation.setEmulatedMedia",
                                    {"features": [{"name": "prefers-color-scheme", "value": scheme}]})

    def picture(self, name):
        """Saves what the window shows, if somebody wants to look at it."""
        if PICTURES:
            os.makedirs(PICTURES, exist_ok=True)
            with open(os.path.join(PICTURES, f"{name}.png"), "wb") as f:
                f.write(base64.b64decode(self.driver.execute_cdp_cmd("Page.captureScreenshot", {})["data"]))

    def photograph(self, name):
        """Saves the whole page as a picture, light and dark, if somebody wants to look at them."""
        for scheme in ("dark", "light") if PICTURES else ():
            self.driver.execute_cdp_cmd("Emulation.setScrollbarsHidden", {"hidden": True})  # a picture has none
            self.in_mode(scheme)
            width, height = self.driver.execute_script("return [innerWidth, document.documentElement.scrollHeight]")
            self.resize(width, height)  # what is fixed to the foot of the window stands at that of the page
            self.picture(f"{name}-{scheme}")
            self.resize(width)

    def looks_right(self, name):
        """What is shown fits every screen, can be read in both modes, and has no element that a name has made."""
        for width in WIDTHS:
            self.resize(width)
            self.photograph(f"{name}-{width}")
            assert not self.driver.execute_script(TOO_WIDE), (name, width, self.driver.execute_script(TOO_WIDE))
        for scheme in ("dark", "light"):
            self.in_mode(scheme)
            faint = self.driver.execute_script(FAINT)
            assert not faint, (name, scheme, faint[:10])
        assert not self.driver.find_elements(By.CSS_SELECTOR, "body :is(img, script, iframe)"), name

    def keys(self, *keys):
        """Types where the focus is."""
        ActionChains(self.driver).send_keys(*keys).perform()
        self.settle()

    def control(self, key):
        ActionChains(self.driver).key_down(Keys.CONTROL).send_keys(key).key_up(Keys.CONTROL).perform()
        self.settle()

    def focus(self):
        """The words of what has the focus."""
        return self.driver.execute_script(FOCUS)

    def tab_to(self, words, beside=""):
        """Presses Tab until the focus is on these words, in a row or part of the page that says `beside`; returns the element."""
        def walk():
            for n_tabs in (1, 3, 6, 10, 10):
                if element := self.driver.execute_script(SEEK, words, beside):
                    return element
                ActionChains(self.driver).send_keys(Keys.TAB * n_tabs).perform()
            return None
        return self.until(walk)

    def hits(self, element, event, action):
        """Whether the event of action() has reached the element. If the page has just replaced or moved it, nothing happens."""
        self.driver.execute_script(AIM, element, event)
        action()
        return self.value_of(lambda: self.driver.execute_script("return !window.aim"))

    def press(self, words, beside=""):
        """A button or link, by the keyboard alone."""
        self.until(lambda: self.hits(self.tab_to(words, beside), "keydown", lambda: self.keys(Keys.ENTER)))

    def type(self, label, value):
        """Fills in a field by the keyboard alone."""
        self.until(lambda: self.hits(self.tab_to(label), "keydown", lambda: self.control("a")))
        self.keys(Keys.DELETE, value)

    def choose(self, label, words):
        """The option that begins with these words, by the arrow keys: a list forgets typed letters when it is drawn anew."""
        def is_chosen():
            steps = self.driver.execute_script(
                "const [list, words] = arguments;"
                "return [...list].find((o) => o.text.startsWith(words)).index - list.selectedIndex", self.tab_to(label), words)
            return steps == 0 or self.keys(Keys.DOWN if steps > 0 else Keys.UP)
        self.until(is_chosen)

    def text(self):
        return self.text_of("body")

    def text_of(self, selector):
        return self.value_of(lambda: self.driver.execute_script(TEXT, selector))

    def on(self, selector, action):
        """The value of action(element), once there is such an element."""
        return self.value_of(lambda: action(self.driver.find_element(By.CSS_SELECTOR, selector)))

    def until(self, what):
        """The value of what(), when the page is not busy and it is something; elements may be drawn anew meanwhile."""
        began = time.monotonic()
        while True:
            try:
                is_busy = self.driver.execute_script(IS_BUSY)
                if not is_busy and (value := what()):
                    return value
                why = "the page is busy" if is_busy else "it has not happened"
            except WebDriverException as error:
                why = error.msg
            passed = time.monotonic() - began
            assert passed < PAGE_PATIENCE_S, f"{why}:\n{self.driver.execute_script('return document.body.innerText')}"
            time.sleep(min(0.05 + passed / 4, LONGEST_PAUSE_S))

    def value_of(self, what):
        """Like until(), but any value will do."""
        return self.until(lambda: [what()])[0]

    def settle(self):
        self.until(lambda: True)

    def shows(self, texts):
        shown = self.driver.execute_script(TEXT, "body")
        return [text in shown for text in texts]

    def click_in_vain(self, words):
        """The node does the job, but its response is lost."""
        self.driver.execute_script(LOSE_RESPONSE)
        self.click(words)
        self.sees("This node does not answer.")

    def sees(self, *texts):
        self.until(lambda: all(self.shows(texts)))

    def misses(self, *texts):
        self.until(lambda: not any(self.shows(texts)))

    def named(self, words, kinds="button a summary"):
        """The visible elements with exactly these words; those of a dialog alone while it is open."""
        within = "//dialog[@open]" if self.driver.find_elements(By.CSS_SELECTOR, "dialog[open]") else ""
        words = json.dumps(words, ensure_ascii=False)
        path = " | ".join(f"{within}//{kind}[normalize-space()={words}]" for kind in kinds.split())
        return self.value_of(
            lambda: [e for e in self.driver.find_elements(By.XPATH, path) if e.is_displayed() and e.is_enabled()])

    def click(self, words):
        self.until(lambda: (found := self.named(words)) and self.hits(found[0], "click", found[0].click))

    def unfold(self, *texts):
        """Opens the details of every alert, also of those that come meanwhile, until the page has these texts."""
        def has_all():
            self.driver.execute_script(
                "document.querySelectorAll('.problems details:not([open]) > summary').forEach((s) => s.click())")
            return all(self.shows(texts))
        self.until(has_all)

    def field(self, label):
        def of_label():
            found = self.named(label, "label")  # none before its dialog is open
            return found and self.driver.find_element(By.ID, found[0].get_attribute("for"))
        return self.until(of_label)

    def write(self, text):
        """The whole text of the page's editor, as if it was pasted."""
        if self.named("Edit as text"):
            self.click("Edit as text")
        self.on("textarea", lambda area: self.driver.execute_script(
            "arguments[0].value = arguments[1]; arguments[0].dispatchEvent(new Event('input', {bubbles: true}))", area, text))
        self.settle()

    def complaints(self):
        """What the browser has refused to run or to load, and errors of scripts."""
        return [entry["message"] for entry in self.driver.get_log("browser")
                if entry["level"] == "SEVERE" and "status of 4" not in entry["message"]
                and "net::ERR" not in entry["message"]]

    def saved(self, name):
        """The text of a file that was saved."""
        path = os.path.join(self.folder, name)
        self.until(lambda: os.path.exists(path) and os.path.getsize(path))
        with open(path, newline="") as f:
            text = f.read()
        os.remove(path)
        return text


def visit(browser, url):
    browser.driver.get("about:blank")
    browser.driver.get(url)
