// Shows a machine.

import { h } from "./dom.js";

export const render = () => ({ title: "Machine", content: h("h1", {}, "Machine") });
