// Shows the nodes.

import { h } from "./dom.js";

export const render = () => ({ title: "Cluster", content: h("h1", {}, "Cluster") });
