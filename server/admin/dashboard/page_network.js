// Shows a network.

import { h } from "./dom.js";

export const render = () => ({ title: "Network", content: h("h1", {}, "Network") });
