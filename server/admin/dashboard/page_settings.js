// Shows the settings.

import { h } from "./dom.js";

export const render = () => ({ title: "Settings", content: h("h1", {}, "Settings") });
