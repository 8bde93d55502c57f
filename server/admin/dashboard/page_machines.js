// Shows all machines.

import { h } from "./dom.js";

export const render = () => ({ title: "Machines", content: h("h1", {}, "Machines") });
export const waitingCount = (status) => status.refused.length;
export const loadSummary = async () => ({ online: null, waiting: [], fresh: null });
export const newToday = (fresh) => [];
