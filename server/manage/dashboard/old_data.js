// The owner's word to one of a pair that has started alone, and suspects its data of being old.

import { ask } from "./ask.js";
import { h } from "./dom.js";
import { nodeName, nodeTitle } from "./nodes.js";
import { state } from "./state.js";
import { propose } from "./tell.js";

const hasOldData = () => Boolean(state.status.outage?.old_data);

/**
 * Returns whether a job would build on data that may be old, and so has no button.
 * @param {{name: string}} job
 */
export const isBarred = ({ name }) => hasOldData()
  && ["off", "for-now", "recover", "rejoin", "replace", "remove"].includes(name);

/**
 * A job of jobs.js.
 * @type {import("./jobs.js").Job}
 */
export const serveAnyway = {
  label: () => "Serve anyway",
  isOffered: hasOldData,
  start() {
    const { node, outage } = state.status;
    propose({
      title: `Let ${nodeName(node)} serve from this data?`,
      says: [
        outage.old_data === "copy"
          ? "That is safe if you have only moved its files, and no node has served clients since."
          : "That is safe if the other cluster serves none of these networks.",
        h("p", {}, h("b", {}, "Otherwise two clients may get the same address.")),
      ],
      verb: "Serve anyway",
      isGrave: true,
      async act() {
        await ask("/v1/serve-anyway", { method: "POST" });
        return { told: `${nodeTitle(node)} now serves alone.` };
      },
    });
  },
};
