#ifndef CONFIG_YAML_OUT_H
#define CONFIG_YAML_OUT_H

/*
 * Writes a YAML document into memory, with libyaml's emitter.
 *
 * All scalars are passed as text, and are quoted if a reader of YAML 1.1, such as PyYAML, would
 * change them. An allocation failure is remembered, and reported by yaml_out_end().
 */
struct yaml_out;

enum yaml_out_style {
    YAML_OUT_BLOCK, /* an element on each line */
    YAML_OUT_FLOW,  /* {a: 1, b: 2} on one line */
};

struct yaml_out *yaml_out_new(void); /* nullptr when out of memory */

/* Like yaml_out_new(), for a document that is not broken into lines of limited length. */
struct yaml_out *yaml_out_new_unwrapped(void);
struct yaml_out *yaml_out_free(struct yaml_out *y);

void yaml_out_map(struct yaml_out *y, enum yaml_out_style style);
void yaml_out_map_end(struct yaml_out *y);
void yaml_out_list(struct yaml_out *y, enum yaml_out_style style);
void yaml_out_list_end(struct yaml_out *y);

/* Writes a scalar, which must be valid UTF-8. nullptr counts as an allocation failure. */
void yaml_out_text(struct yaml_out *y, const char *text);

/* Writes `null`, which is no text. */
void yaml_out_null(struct yaml_out *y);

/* Writes a key and its text; nothing if @text is nullptr. */
void yaml_out_pair(struct yaml_out *y, const char *key, const char *text);

/* Like these two, for a value that means yes or no, or is another keyword of its key. The readers
 * take `true` and `false` for those too, so they need no quotes. */
void yaml_out_choice(struct yaml_out *y, const char *word);
void yaml_out_switch(struct yaml_out *y, const char *key, const char *word);

/* Ends the document. Returns a malloc()ed text, or nullptr when anything failed. */
char *yaml_out_end(struct yaml_out *y);

#endif
