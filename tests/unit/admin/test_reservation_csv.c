#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "base/strbuf.h"
#include "server/manage/admin/reservations/reservation_csv.h"
#include "support/test.h"

/* Tables of reservations as people save them. */

#define MAC    "02:00:00:00:00:01"
#define HEADER "address,hw-address,hostname,comment\n"
#define PRINTER                                                                         \
    "{\"address\":\"10.0.0.5\",\"comment\":\"floor 2, left\",\"hostname\":\"printer\"," \
    "\"hw-address\":[\"" MAC "\"]}"

/* Returns the notes or the error of the file, and the line and the fields or error of each row. */
static const char *read_with(const char *text, const char *choices, bool wants_notes)
{
    static char all[2048];
    FILE *to = fmemopen(all, sizeof all, "w");
    json_t *notes = json_array();
    struct reservation_csv csv;
    struct reservation_csv_row row;
    json_t *fault = reservation_csv_begin(&csv, bytes_of_text(text), choices, notes);

    all[0] = '\0';
    for (size_t i = 0; wants_notes && i < json_array_size(notes); i++) {
        (void)fprintf(to, "%s\n", json_string_value(json_array_get(notes, i)));
    }
    (void)fputs(fault == nullptr ? "" : json_string_value(fault), to);
    while (fault == nullptr && !wants_notes && reservation_csv_next(&csv, &row)) {
        if (row.fault != nullptr) {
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

static const char *read_all(const char *text, bool wants_notes)
{
    return read_with(text, nullptr, wants_notes);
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
        "ИМЯ;IP-АДРЕС;МАС-адрес;Примечание\nprinter;10.0.0.5;" MAC ";floor 2, left\n",
        "Name;IP-Adresse;MAC-Adresse;Bemerkung\nprinter;10.0.0.5;" MAC ";floor 2, left\n",
        "Nom;Adresse IP;Adresse MAC;Commentaire\nprinter;10.0.0.5;" MAC ";floor 2, left\n",
        "NOMBRE;DIRECCIÓN IP;DIRECCIÓN MAC;NOTAS\nprinter;10.0.0.5;" MAC ";floor 2, left\n",
        "Name;IP;Switch IP;MAC;BSSID;Serial;Notes\nprinter;10.0.0.5;10.0.0.2;" MAC
        ";02:00:00:00:00:09;123456789012;floor 2, left\n",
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

#define MAC2 "02:00:00:00:00:02"
#define HOST "{\"address\":\"10.0.0.5\",\"hostname\":\"pc\",\"hw-address\":[\"" MAC "\"]}"

TEST(the_lists_of_other_servers_and_of_the_dashboard_need_no_question)
{
    static const char *const files[] = {
        "Client IP Address,Name,Lease Expiration,Type,Unique ID,Description\r\n"
        "10.0.0.5,pc,Reservation (active),DHCP,020000000001,\r\n",
        "IPAddress,ScopeId,AddressState,ClientId,HostName,ServerIP,PSComputerName\n"
        "10.0.0.5,10.0.0.0,Active,02-00-00-00-00-01,pc,10.0.0.2,10.0.0.2\n",
        "ip_address,hw_address,hostname,description,option_data\n10.0.0.5," MAC ",pc,,10.0.0.1\n",
        "address,hwaddr,client_id,valid_lifetime,expire,subnet_id,hostname,state\n"
        "10.0.0.5," MAC ",,3600,1700100200,1,pc,0\n",
        "Address,MAC Address,Server,Active Address,Active MAC Address,Host Name\n"
        "10.0.0.5," MAC ",dhcp1,10.0.0.105," MAC ",pc\n",
        "name,address,hw_address,port,addresses6,hostname,leased_address\n" MAC ",10.0.0.5," MAC
        "," MAC2 ",2001:db8::5,pc,10.0.0.105\n",
        "address,hw_address,hostname,relay,vendor_class\n10.0.0.5," MAC ",pc,10.0.0.1,x 1.2.3.4\n",
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(files); i++) {
        const char *read = read_all(files[i], false);

        if (strstr(read, "{\"address\":\"10.0.0.5\",\"hostname\":\"pc\",") != read ||
            strstr(read, MAC) == nullptr) {
            fail_msg("%s: %s", files[i], read);
        }
    }
}

TEST(a_second_mac_address_joins_the_first)
{
    static const struct {
        const char *file, *macs;
    } rows[] = {
        { "ip,MAC 2,MAC 1\n," MAC2 "," MAC,       "[\"" MAC "\",\"" MAC2 "\"]" },
        { "client,MAC 2\n" MAC "," MAC2,          "[\"" MAC "\",\"" MAC2 "\"]" },
        { "mac,MAC 2\n" MAC ",02-00-00-00-00-01", "[\"" MAC "\"]"              },
        { "mac,MAC 2\n" MAC ",none",              "[\"" MAC "\"]"              },
        { "mac,MAC 2\n," MAC,                     "[\"" MAC "\"]"              },
        { "ip,Wi-Fi MAC\n," MAC,                  "[\"" MAC "\"]"              },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(rows); i++) {
        assert_non_null(strstr(read_all(rows[i].file, false), rows[i].macs));
    }
}

/* Returns the question about @file: the choice for each column. */
static const char *question_of(const char *file, const char *choices)
{
    static char text[256];
    struct strbuf out = strbuf_of(text, sizeof text);
    struct reservation_csv csv;

    json_decref(reservation_csv_begin(&csv, bytes_of_text(file), choices, nullptr));

    json_t *question = reservation_csv_question(&csv);
    const json_t *columns = json_object_get(question, "columns");

    for (size_t i = 0; i < json_array_size(columns); i++) {
        strbuf_printf(
            &out, "%s|", json_string_value(json_object_get(json_array_get(columns, i), "choice")));
    }
    json_decref(question);
    return text;
}

TEST(addresses_under_an_unknown_heading_are_a_question_that_one_answer_settles)
{
    static const struct {
        const char *file, *question, *answer;
    } rows[] = {
        { "Name,MAC,LAN\npc," MAC ",10.0.0.5",                  "address:LAN|",                 "address:LAN"                       },
        { "Name,MAC,Switch IP\npc," MAC ",10.0.0.5",            "address:Switch IP|",           "address:switch-ip"                 },
        { "Name,MAC,IP шкафа\npc," MAC ",10.0.0.5",             "address:IP шкафа|",            "address:3"                         },
        { "Name,MAC,iDRAC,eth0\npc," MAC ",10.0.0.9,10.0.0.5",
         "address:iDRAC|address:eth0|",                                                         "address:eth0"                      },
        { "Name,MAC,IP,Fixed IP\npc," MAC ",10.0.0.9,10.0.0.5",
         "address:IP|address:Fixed IP|",                                                        "address:Fixed IP"                  },
        { "Name,MAC,IP,Reserved\npc," MAC ",10.0.0.9,10.0.0.5",
         "address:IP|address:Reserved|",                                                        "address:4"                         },
        { "Name,MAC,IP,Адрес\npc," MAC ",10.0.0.9,10.0.0.5",
         "address:IP|address:Адрес|",                                                           "address:Адрес"                     },
        { "Name,MAC,IP,IP\npc," MAC ",10.0.0.9,10.0.0.5",       "address:3|address:4|",         "address:4"                         },
        { "Name;;MAC\npc;10.0.0.5;" MAC,                        "address:2|",                   "address:2"                         },
        { "Name;2024;MAC\npc;10.0.0.5;" MAC,                    "address:2|",                   "address:2"                         },
        { "Name;a, b;MAC\npc;10.0.0.5;" MAC,                    "address:2|",                   "address:2"                         },
        { "Hostname;Host;MAC\npc;10.0.0.5;" MAC,                "address:Host|",                "address:2"                         },
        { "Name;IP;Gerät\npc;10.0.0.5;" MAC,                    "hw-address:Gerät|",            "hw-address:Gerät"                  },
        { "Name,IP,MAC,NIC\npc,10.0.0.5," MAC2 "," MAC,
         "hw-address:MAC|hw-address:NIC|",                                                      "hw-address:NIC"                    },
        { "Name,Host,IP,MAC\nx,pc,10.0.0.5," MAC,               "hostname:Name|hostname:Host|", "hostname:Host"                     },
        { "Hosts\na;b;c\nfloor 1\n\npc;10.0.0.5;" MAC,
         "hw-address:c|",                                                                       "hw-address:c,address:b,hostname:a" },
        { MAC ",10.0.0.5,10.0.0.1,pc",                          "address:2|address:3|",         "address:2"                         },
        { MAC "\t10.0.0.5\tpc\t12h",                            "hostname:3|hostname:4|",       "hostname:3"                        },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(rows); i++) {
        assert_string_equal(question_of(rows[i].file, nullptr), rows[i].question);
        assert_non_null(strstr(read_all(rows[i].file, false), "could be in column"));
        assert_non_null(strstr(read_with(rows[i].file, rows[i].answer, false), HOST));
    }
}

TEST(one_address_anywhere_in_a_column_is_enough)
{
    assert_string_equal(
        question_of("name,mac,x\n," MAC ",dhcp\n," MAC2 ",10.0.0.500", nullptr), "address:x|");
    assert_string_equal(
        question_of("name,mac,x\n," MAC ",fixed (10.0.0.5)", nullptr), "address:x|");
    assert_string_equal(question_of("name,mac,x\n," MAC ",192168100200", nullptr), "address:x|");
    assert_string_equal(question_of("ip,x\n10.0.0.5,02000000000a", nullptr), "hw-address:x|");
    assert_string_equal(question_of("ip,mac,x\n," MAC ",2001:db8::5", nullptr), "address6:x|");
    assert_string_equal(question_of("mac,notes\n" MAC ",was 10.0.0.5", nullptr), "address:notes|");
    assert_string_equal(question_of("ip,mac,notes\n," MAC ",was 10.0.0.5 ::5", nullptr), "");
    assert_string_equal(
        question_of("name,mac,Gateway,x,y\n," MAC ",10.0.0.1,255.0.0.0,fe80::1", nullptr), "");
}

TEST(a_choice_names_a_key_and_a_column_of_the_file)
{
    static const char file[] = "MAC;LAN;Кто\n" MAC ";10.0.0.5;Big printer\n";
    static const char *const wrong[] = { "address:4", "address:", "address:-1", "address:WAN",
                                         "ip:2",      "x:1",      "2" };

    assert_string_equal(read_with(file, "address:0", false), "{\"hw-address\":[\"" MAC "\"]}");
    assert_string_equal(
        read_with(file, "address:0,hostname:3", false),
        "{\"comment\":\"Big printer\",\"hw-address\":[\"" MAC "\"]}");
    assert_string_equal(
        read_with(file, "address:2", true),
        "column 2, \"LAN\", is read as the address\ncolumn 3, \"Кто\", is ignored\n");
    assert_non_null(strstr(read_with(file, "address:2,hw-address:0", false), "no column has MAC"));
    for (unsigned i = 0; i < ARRAY_LENGTH(wrong); i++) {
        assert_non_null(strstr(read_with(file, wrong[i], false), "expected a key"));
    }
}

TEST(a_list_needs_no_header)
{
    static const char *const files[] = {
        MAC ",10.0.0.5\n" MAC2 ",10.0.0.6,host\n",
        "# hosts, all\n\n10.0.0.5;;" MAC "\n10.0.0.6;host;" MAC2 "\n",
        "Office\n" MAC "\t10.0.0.5\t\n" MAC2 "\t10.0.0.6\thost\n",
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(files); i++) {
        assert_string_equal(
            read_all(files[i], false),
            "{\"address\":\"10.0.0.5\",\"hw-address\":[\"" MAC "\"]}"
            "{\"address\":\"10.0.0.6\",\"hostname\":\"host\",\"hw-address\":[\"" MAC2 "\"]}");
        assert_int_equal(reservation_csv_form_of(bytes_of_text(files[i])), RESERVATION_CSV_PERHAPS);
    }
    assert_string_equal(
        read_all("10.0.0.5,020000000001", true),
        "the file has no header\ncolumn 1 is read as the address\n"
        "column 2 is read as the hw-address\n");
    /* A row with a MAC address is no header, whatever its host is called. */
    assert_non_null(
        strstr(read_all("client,10.0.0.5," MAC "\nname,10.0.0.6," MAC2, false), "client"));
    /* A first row without one is not lost. */
    assert_non_null(strstr(read_all("a,10.0.0.4,\nb,10.0.0.5," MAC, false), "10.0.0.4"));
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
        { "",                                              "no column has MAC addresses"                     },
        { "ip,hostname\n10.0.0.5,a\n",                     "no column has MAC addresses"                     },
        { "ip,mac,IP address\n",
         "the address could be in column 1 (\"ip\") or 3 (\"IP address\")"                                   },
        { "ip,mac,name,host\n",                            "the host name could be in column 3"              },
        { HEADER "\r\n10.0.0.5," MAC ",a,floor 2, left\n", "line 3: the row has 5 cells"                     },
        { HEADER "10.0.0.5," MAC ",a,\"x\n10.0.0.6\n",     "line 2: a cell begins with a quote"              },
        { HEADER ",,,\"a\nb\"\n,,,\"19\" rack\"\n",        "line 4: a cell goes on after its closing"        },
        { "ip,client\n10.0.0.5,01020000000001\n",          "line 2: client: \"01020000000001\" may be any"   },
        { "ip,client\n10.0.0.5,020000000001\n",            "line 2: client: \"020000000001\" may be any"     },
        { "ip,Unique ID\n10.0.0.5,0500000a\n",             "line 2: Unique ID: \"0500000a\" may be any"      },
        { "ip,circuit id\n10.0.0.5,00:04:00:01\n",         "line 2: circuit id: \"00:04:00:01\" "            },
        { "mac,ip\n" MAC ",10.0.0.5 10.0.0.6 ::7\n",       "line 2: ip: expected one IPv4 address"           },
        { "ip;mac\n10.0.0.5;1,12233E+11\n",                "line 2: mac: a spreadsheet has rounded it"       },
        { "ip,mac\n#REF!," MAC "\n",                       "line 2: ip: #REF! is a spreadsheet's error"      },
        { HEADER "10.0.0.5," MAC ",a,#ИМЯ?\n",             "line 2: comment: #ИМЯ? is a spreadsheet's error" },
        { "mac,options\n" MAC ",routers=1\n",              "line 2: options: expected a JSON object"         },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(rows); i++) {
        const char *said = read_all(rows[i].file, false);

        if (strstr(said, rows[i].said) == nullptr) {
            fail_msg("%s: %s", rows[i].file, said);
        }
    }
}
