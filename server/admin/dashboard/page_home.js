// Shows what needs a person.

import { h } from "./dom.js";

export const render = () => ({ title: "Home", content: h("h1", {}, "Home") });
export const problems = (status) => status.alerts;
