// Shows what happened.

import { h } from "./dom.js";

export const render = () => ({ title: "Activity", content: h("h1", {}, "Activity") });
