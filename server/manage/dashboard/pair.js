// The setting `pair-serves-alone`, as the set-up and the cluster's page offer it.

export const PAIR_KEY = "pair-serves-alone";
export const PAIR_PRICE = "In return, you must wipe a node that you have replaced, "
  + "and never start one from an old disk image.";
export const PAIR_PROMISE = "Either server then serves without the other for as long as it takes, "
  + `also after a power cut. ${PAIR_PRICE}`;

/** @param {string} settings which may have errors */
export const hasPairKey = (settings) => /^pair-serves-alone: *(yes|true)\b/m.test(settings);
