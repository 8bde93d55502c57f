#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "server/manage/admin/reservations/reservation_csv.h"
#include "support/test.h"

/* Tables of reservations as people save them. */

#define MAC    "02:00:00:00:00:01"
#define HEADER "address,hw-address,hostname,comment\n"
#define PRINTER                                                                         \
    "{\"address\":\"10.0.0.5\",\"comment\":\"floor 2, left\",\"hostname\":\"printer\"," \
    "\"hw-address\":[\"" MAC "\"]}"

/* Returns the notes or the error of the file, and the line and the fields or error of each row. */
static const char *read_all(const char *text, bool wants_notes)
{
    static char all[2048];
    FILE *to = fmemopen(all, sizeof all, "w");
    json_t *notes = json_array();
    struct reservation_csv csv;
    struct reservation_csv_row row;
    json_t *fault = reservation_csv_begin(&csv, bytes_of_text(text), 0, notes);

    all[0] = '\0';
    for (size_t i = 0; wants_notes && i < json_array_size(notes); i++) {
        (void)fprintf(to, "%s\n", json_string_value(json_array_get(notes, i)));
    }
    (void)fputs(fault == NULL ? "" : json_string_value(fault), to);
    while (fault == NULL && !wants_notes && reservation_csv_next(&csv, &row)) {
        if (row.fault != NULL) {
            (void)fprintf(to, "line %u: %s\n", row.line, json_string_value(row.fault));
        } else {
            json_t *keys = reservation_csv_keys(row.fields);

            (void)json_dumpf(keys, to, JSON_COMPACT | JSON_SORT_KEYS);
            json_decref(keys);
        }
        json_decref(row.fields);
        json_decref(row.fault);
    }
    json_decref(fault);
    json_decref(notes);
    assert_int_equal(fclose(to), 0);
    return all;
}

TEST(a_table_as_people_save_it_is_read_like_a_clean_one)
{
    static const char *const files[] = {
        HEADER "10.0.0.5," MAC ",printer,\"floor 2, left\"\n",
        HEADER "10.0.0.5," MAC ",printer,\"floor 2, left\"",
        "IP Address;MAC Address;Host Name;Description\r\n10.0.0.5;" MAC
        ";printer;floor 2, left\r\n",
        "IP\tMAC\tNAME\tNOTES\r10.0.0.5\t" MAC "\tprinter\tfloor 2, left\r",
        "ip_address | hw_address | host | comment\n10.0.0.5 | " MAC " | printer | floor 2, left\n",
        "sep=;\nOffice, 2nd floor;;;\n;;;\n\nip;mac;name;comment;;\n;;;\n10.0.0.5;" MAC
        ";printer;floor 2, left;;\n\n;;;\n",
        "\"Comment\", \"MAC\", \"Room\", \"Hostname\", \"IP\"\n \"floor 2, left\" , \" " MAC
        "\", \"17\", \"printer\xc2\xa0\", \"10.0.0.5\"\n",
        ",ip,mac,hostname,comment\n,10.0.0.5," MAC ",printer,\"floor 2,\nleft\"\nspare,,,,\n",
        "Name,Hostname,IP,MAC,Comment\nBig printer,printer,10.0.0.5," MAC ",\"floor 2, left\"\n",
        HEADER "# old\n#10.0.0.4," MAC "\n" HEADER "10.0.0.5," MAC ",printer,\"floor 2, left\"\n",
        "address,subnet,mac,hostname,comment\n10.0.0.5,10.0.0.0/24," MAC
        ",printer,\"floor 2, left\"",
        "Name;Fixed IP;MAC;Comment\nprinter;10.0.0.5;" MAC ";floor 2, left\n",
        "Name;Адрес;Маска;Шлюз;MAC-адрес;Notes\nprinter;10.0.0.5;255.0.0.0;10.0.0.1;" MAC
        ";floor 2, left\n",
        "Name;IP-Adresse;Gerät;Notes\nprinter;10.0.0.5;" MAC ";floor 2, left\n",
        "Hostname;Host;MAC;Notes\nprinter;10.0.0.5;" MAC ";floor 2, left\n",
        "Name;;MAC;Notes\nprinter;10.0.0.5;" MAC ";floor 2, left\n",
        "address,network,subnet,mac,hostname,comment\n\"10.0.0.5,,," MAC
        ",printer,\"\"floor 2, left\"\"\"\r\n",
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(files); i++) {
        assert_string_equal(read_all(files[i], false), PRINTER);
    }
}

TEST(a_name_that_is_no_host_name_goes_into_the_comment)
{
    assert_string_equal(
        read_all("name,mac\nBig printer," MAC, false),
        "{\"comment\":\"Big printer\",\"hw-address\":[\"" MAC "\"]}");
    assert_string_equal(
        read_all("name,mac,notes\nBig printer," MAC ",left", false),
        "{\"comment\":\"Big printer: left\",\"hw-address\":[\"" MAC "\"]}");
    assert_string_equal(
        read_all("hostname,mac\nBig printer," MAC, false),
        "{\"hostname\":\"Big printer\",\"hw-address\":[\"" MAC "\"]}");
}

TEST(the_tables_of_other_commands_and_of_windows_are_read)
{
    assert_string_equal(
        read_all(
            "ADDRESS,CLIENT,ORIGIN,ID\n10.0.0.5 2001:db8::5 2001:db8:1::/56," MAC ",command,1f\n",
            false),
        "{\"address\":\"10.0.0.5\",\"address6\":[\"2001:db8::5\"],\"hw-address\":\"" MAC
        "\",\"prefixes\":[\"2001:db8:1::/56\"]}");
    assert_string_equal(
        read_all(
            "#TYPE Microsoft.Management.Infrastructure.CimInstance\n"
            "\"IPAddress\",\"ScopeId\",\"ClientId\"\n\"10.0.0.5\",\"10.0.0.0\",\"02-00-00-00-00-"
            "01\"\n",
            false),
        "{\"address\":\"10.0.0.5\",\"hw-address\":\"" MAC "\"}");
}

TEST(no_address_is_lost_under_an_unknown_heading)
{
    assert_string_equal(
        read_all("Имя;Адрес;MAC\nx;;" MAC "\ny;192168100200;\n", false),
        "{\"hw-address\":[\"" MAC "\"]}{\"address\":\"192.168.100.200\"}");
    assert_string_equal(
        read_all("name;v4;v6;mac\n;10.0.0.500;2001:db8::5;" MAC, false),
        "{\"address\":\"10.0.0.500\",\"address6\":[\"2001:db8::5\"],\"hw-address\":[\"" MAC "\"]}");
    assert_string_equal(
        read_all("name,mac,Gateway,Room\n," MAC ",10.0.0.1,1.2\n", false),
        "{\"hw-address\":[\"" MAC "\"]}");
}

#define MAC2 "02:00:00:00:00:02"
#define PC   "{\"hostname\":\"pc\",\"hw-address\":[\"" MAC "\"]}"

TEST(a_column_that_a_table_can_do_without_does_not_spoil_it)
{
    static const struct {
        const char *file, *read;
    } rows[] = {
        { "name,mac,LAN MAC,MAC 1\npc," MAC "," MAC2 ",x\n",          PC                                            },
        { "name,mac,MAC 2\npc," MAC ",#N/A\n,," MAC2 "\n",            PC                                            },
        { "name,mac,MAC 2\npc," MAC "," MAC "\n",                     PC                                            },
        { "name,mac,MAC 2\npc,," MAC "\n",                            PC                                            },
        { "name,mac,Last IP\npc," MAC ",10.0.0.5\n",                  PC                                            },
        { "name,mac,Fixed IP\npc," MAC ",none\n,,10.0.0.5\n",         PC                                            },
        { "name,mac,via\npc," MAC ",10.0.0.1\npc," MAC ",10.0.0.1\n", PC PC                                         },
        { "name,mac,info\npc," MAC ",10.0.0.1\npc," MAC ",a\n,,b\n",  PC PC                                         },
        { "subnet,name,mac,seen\neverywhere,pc," MAC ",10.0.0.5\n",   PC                                            },
        { "name,duid,MAC 1,MAC 2\npc,0001," MAC "," MAC2,
         "{\"duid\":\"0001\",\"hostname\":\"pc\"}"                                                                  },
        { "name,duid,mac,MAC 2\npc,0001,," MAC2,                      "{\"duid\":\"0001\",\"hostname\":\"pc\"}"     },
        { "ip,MAC 2,MAC 1\n," MAC2 "," MAC,                           "{\"hw-address\":[\"" MAC "\",\"" MAC2 "\"]}" },
        { "name,mac,seen,Fixed IP\n," MAC ",10.0.0.5,10.0.0.6\n",
         "{\"address\":\"10.0.0.6\",\"hw-address\":[\"" MAC "\"]}"                                                  },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(rows); i++) {
        assert_string_equal(read_all(rows[i].file, false), rows[i].read);
    }
}

/* Returns a table of two hosts with @headings. In the second column, the first host has what is
 * meant; in the third, it has something else of the same kind. */
static const char *table_of(const char *headings, bool of_macs)
{
    static char text[256];

    (void)snprintf(
        text,
        sizeof text,
        of_macs ? "IP;%s\n10.0.0.5;" MAC ";02:00:00:00:01:01\n;" MAC2 ";02:00:00:00:01:02\n"
                : "MAC;%s\n" MAC ";10.0.0.5;10.0.1.5\n" MAC2 ";10.0.0.6;10.0.1.6\n",
        headings);
    return text;
}

TEST(of_two_columns_one_is_taken_only_for_a_reason)
{
    static const struct {
        const char *headings;
        bool of_macs, is_refused;
    } rows[] = {
        { "Адрес;Старый IP",          false, false },
        { "Адрес;СТАРЫЙ IP",          false, false },
        { "LAN;IP коммутатора",       false, false },
        { "IP-адрес;iDRAC",           false, false },
        { "Статический IP;iDRAC",     false, false },
        { "Server IP;Old IP",         false, false },
        { "Golden IP;Gateway",        false, false },
        { "LAN;Last IP",              false, false },
        { "IP;New IP",                false, false },
        { "Host IP;iDRAC",            false, false },
        { "Device IP;iDRAC",          false, false },
        { "IP устройства;Uplink",     false, false },
        { "Адрес;LAN",                false, false },
        { "HostIPv4;Last IP",         false, false },
        { "Fixed IP;Server IP",       false, false },
        { "eth0;BMC IP",              false, true  },
        { "LAN;IPMI address",         false, true  },
        { "Laserjet;Server IP",       false, true  },
        { "Server IP;BMC IP",         false, true  },
        { "LAN;BMC IP",               false, true  },
        { "LAN;iDRAC",                false, true  },
        { "Last IP;AP IP",            false, true  },
        { "Адрес;Текущий IP",         false, true  },
        { "Device;Старый MAC",        true,  false },
        { "Физический адрес;BSSID",   true,  false },
        { "MAC-адрес;BSSID",          true,  false },
        { "Device MAC address;BSSID", true,  false },
        { "Host MAC address;AP MAC",  true,  false },
        { "Server MAC;BMC MAC",       true,  true  },
        { "eth0;BMC MAC address",     true,  true  },
        { "Device;MAC точки доступа", true,  true  },
    };

    static const char first[] = "{\"address\":\"10.0.0.5\",\"hw-address\":[\"" MAC "\"]}";

    for (unsigned i = 0; i < ARRAY_LENGTH(rows); i++) {
        const char *text = table_of(rows[i].headings, rows[i].of_macs);
        const char *expected = rows[i].is_refused ? "could both be" : first;

        if (strstr(read_all(text, false), expected) == NULL) {
            fail_msg("%s: %s", rows[i].headings, read_all(text, false));
        }
        assert_non_null(strstr(read_all(text, true), strchr(rows[i].headings, ';') + 1));
    }
    assert_string_equal(
        read_all(table_of("IP;New IP", false), true),
        "column 3, \"New IP\", is ignored, although it could be the address\n");
    assert_string_equal(
        read_all("MAC-адрес;Бывший IP\n", true),
        "column 2, \"Бывший IP\", is read as the address\n");
}

TEST(a_person_chooses_among_rivals)
{
    static const char *const wrong[] = {
        "address:4", "address:", "address:2x", "ip:2", "x:1", "2"
    };
    const struct bytes text = bytes_of_text(table_of("LAN;BMC IP", false));
    struct reservation_csv csv;
    struct reservation_csv_row row;

    json_decref(reservation_csv_begin_with(&csv, text, ~0u, "ask", NULL));

    json_t *rivals = reservation_csv_rivals(&csv);
    char *shown = json_dumps(rivals, JSON_COMPACT);

    assert_string_equal(
        shown,
        "{\"key\":\"address\",\"columns\":[{\"number\":2,\"heading\":\"LAN\",\"example\":\"10.0.0."
        "5\"},"
        "{\"number\":3,\"heading\":\"BMC IP\",\"example\":\"10.0.1.5\"}]}");
    free(shown);
    json_decref(rivals);
    assert_null(reservation_csv_begin_with(&csv, text, ~0u, "ask,address:2", NULL));
    assert_null(reservation_csv_doubt(&csv, "address"));
    assert_true(reservation_csv_next(&csv, &row));
    assert_string_equal(json_string_value(json_object_get(row.fields, "address")), "10.0.0.5");
    json_decref(row.fields);
    assert_null(reservation_csv_begin_with(&csv, text, 0, "address:0", NULL));
    assert_false(reservation_csv_has_column(&csv, "address"));
    json_decref(reservation_csv_begin_with(
        &csv, bytes_of_text(table_of("Prod;BMC IP", false)), 0, "ask", NULL));
    assert_string_equal(csv.contested, "address");
    assert_false(reservation_csv_take_likeliest(&csv, NULL));
    for (unsigned i = 0; i < ARRAY_LENGTH(wrong); i++) {
        json_t *fault = reservation_csv_begin_with(&csv, text, 0, wrong[i], NULL);

        assert_non_null(strstr(json_string_value(fault), "columns: expected"));
        json_decref(fault);
    }
}

TEST(a_list_needs_no_header)
{
    static const char *const files[] = {
        MAC ",10.0.0.5\n" MAC2 ",10.0.0.6,host\n",
        "# hosts\n\n10.0.0.5;;" MAC "\n10.0.0.6;host;" MAC2 "\n",
        MAC "\t10.0.0.5\t10.0.0.1\t\t12h\n" MAC2 "\t10.0.0.6\t10.0.0.1\thost\t12h\n",
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(files); i++) {
        assert_string_equal(
            read_all(files[i], false),
            "{\"address\":\"10.0.0.5\",\"hw-address\":[\"" MAC "\"]}"
            "{\"address\":\"10.0.0.6\",\"hostname\":\"host\",\"hw-address\":[\"" MAC2 "\"]}");
        assert_false(reservation_csv_has_header(bytes_of_text(files[i])));
    }
    assert_string_equal(
        read_all("10.0.0.5," MAC, true),
        "the file has no header\ncolumn 1 is read as the address\n"
        "column 2 is read as the hw-address\n");
    assert_non_null(
        strstr(read_all(MAC ",10.0.0.5,10.0.0.6", false), "the columns 2 and 3 could both be"));
    assert_non_null(strstr(read_all(MAC ",10.0.0.5\n" MAC2 ",10.0.0.5", false), "no header is"));
}

TEST(a_row_of_any_length_takes_little_memory)
{
    static char file[100000] = "mac,tags\n" MAC ",";

    memset(strchr(file, '\0'), 'a', sizeof file / 2);
    assert_string_equal(read_all(file, false), "line 2: tags: it is too long for a reservation\n");
}

TEST(what_is_ignored_is_told)
{
    assert_string_equal(
        read_all("mac,Адрес\n,10.0.0.5", true), "column 2, \"Адрес\", is read as the address\n");
    assert_string_equal(
        read_all("Office\nip,mac,Hostnmae\n", true),
        "the header is in line 2; what is above is ignored\ncolumn 3, \"Hostnmae\", is ignored\n");
    assert_string_equal(read_all("\n\n" HEADER, true), "");
}

TEST(a_text_that_begins_like_a_remark_is_a_row)
{
    assert_string_equal(
        read_all("comment,mac\n#3 desk," MAC "\n", false),
        "{\"comment\":\"#3 desk\",\"hw-address\":[\"" MAC "\"]}");
}

TEST(what_is_wrong_or_ambiguous_is_named)
{
    static const struct {
        const char *file, *said;
    } rows[] = {
        { "",                                              "no header is found"                                       },
        { "printer," MAC "\n",                             "no header is found"                                       },
        { "ip,hostname\n10.0.0.5,a\n",                     "no header is found"                                       },
        { "ip,mac,IP address\n",                           "line 1: the columns \"ip\" and \"IP address\" could both" },
        { "mac,a,b\n,10.0.0.1,10.0.0.2\n",                 "line 1: the columns \"a\" and \"b\" could both"           },
        { "name,mac,fixed,static\n,,10.0.0.1,10.0.0.2\n",  "the columns \"fixed\" and \"static\""                     },
        { "ip,mac,name,host\n",                            "line 1: the columns \"name\" and \"host\" could both"     },
        { HEADER "\r\n10.0.0.5," MAC ",a,floor 2, left\n", "line 3: the row has 5 cells"                              },
        { HEADER "10.0.0.5," MAC ",a,\"x\n10.0.0.6\n",     "line 2: a cell begins with a quote"                       },
        { HEADER ",,,\"a\nb\"\n,,,\"19\" rack\"\n",        "line 4: a cell goes on after its closing"                 },
        { "ip,client\n10.0.0.5,01020000000001\n",          "line 2: client: \"01020000000001\" may be any"            },
        { "ip,client\n10.0.0.5,020000000001\n",            "line 2: client: \"020000000001\" may be any"              },
        { "ip,circuit id\n10.0.0.5,00:04:00:01\n",         "line 2: circuit id: \"00:04:00:01\" "                     },
        { "mac,ip\n" MAC ",10.0.0.5 10.0.0.6 ::7\n",       "line 2: ip: expected one IPv4 address"                    },
        { "ip;mac\n10.0.0.5;1,12233E+11\n",                "line 2: mac: a spreadsheet has rounded it"                },
        { "ip,mac\n#REF!," MAC "\n",                       "line 2: ip: #REF! is a spreadsheet's error"               },
        { HEADER "10.0.0.5," MAC ",a,#ИМЯ?\n",             "line 2: comment: #ИМЯ? is a spreadsheet's error"          },
        { "mac,options\n" MAC ",routers=1\n",              "line 2: options: expected a JSON object"                  },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(rows); i++) {
        const char *said = read_all(rows[i].file, false);

        if (strstr(said, rows[i].said) == NULL) {
            fail_msg("%s: %s", rows[i].file, said);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_table_as_people_save_it_is_read_like_a_clean_one),
        cmocka_unit_test(a_name_that_is_no_host_name_goes_into_the_comment),
        cmocka_unit_test(the_tables_of_other_commands_and_of_windows_are_read),
        cmocka_unit_test(no_address_is_lost_under_an_unknown_heading),
        cmocka_unit_test(a_column_that_a_table_can_do_without_does_not_spoil_it),
        cmocka_unit_test(of_two_columns_one_is_taken_only_for_a_reason),
        cmocka_unit_test(a_person_chooses_among_rivals),
        cmocka_unit_test(a_list_needs_no_header),
        cmocka_unit_test(a_row_of_any_length_takes_little_memory),
        cmocka_unit_test(what_is_ignored_is_told),
        cmocka_unit_test(a_text_that_begins_like_a_remark_is_a_row),
        cmocka_unit_test(what_is_wrong_or_ambiguous_is_named),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
