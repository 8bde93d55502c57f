#ifndef CONFIG_YAML_FAULT_H
#define CONFIG_YAML_FAULT_H

#include "server/config/yaml_text.h"

/*
 * Yaml fault - says what to do about a file that libyaml could not read
 *
 * libyaml gives no place for an octet that is not UTF-8, and its sentences speak of tokens. People
 * save in other encodings, indent with tabs, and paste no-break spaces from web pages.
 */

/* What to say of a file with the key "Dhcp4", which may be good YAML, too. */
extern const char yaml_fault_kea[];

/* What to do about "[fd00::1]:6767" without quotes. */
extern const char yaml_fault_brackets[];

/* Adds the error of @parser, which reads a string. Returns YAML_TEXT_INVALID or ERR_NOMEM. */
int yaml_fault_add(const yaml_parser_t *parser, struct config_problems *problems);

#endif
