// Shows all networks.

import { h } from "./dom.js";

export const render = () => ({ title: "Networks", content: h("h1", {}, "Networks") });
export const loadCards = async (most) => [];
export const networkCards = (data) => h("div", { class: "cards" });
