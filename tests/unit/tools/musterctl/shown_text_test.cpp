// Texts that users wrote, as musterctl shows them.
#include <doctest/doctest.h>

#include "tools/musterctl/io/shown_text.hpp"

using namespace muster::ctl;

TEST_CASE("musterctl: printed text cannot control the terminal") {
  CHECK(printable("shop") == "shop");
  CHECK(printable("订单 é") == "订单 é");
  CHECK(printable("\x1b[2J\r\n\t") == "\\u001b[2J\\u000d\\u000a\\u0009");
  CHECK(printable(std::string_view("a\0b", 3)) == "a\\u0000b");
  CHECK(printable("\x7f") == "\\u007f");
  CHECK(printable("\302\23331m") == "\\u009b31m");   // CSI in one character
  CHECK(printable("a\342\200\256b") == "a\\u202eb"); // from here to the left
  CHECK(printable("a\377b") == "a\357\277\275b");    // no UTF-8
}

TEST_CASE("musterctl: how wide a text is") {
  CHECK(columns_of("") == 0);
  CHECK(columns_of("shop") == 4);
  CHECK(columns_of("é") == 1);
  CHECK(columns_of("e\314\201") == 1);
  CHECK(columns_of("订单") == 4);
}

TEST_CASE("musterctl: rows as a table") {
  const text_table rows{{"role", "username"},
                        {{"订单", "a"}, {"r\n", "b"}, {"longest", "c d"}}};
  CHECK(as_table(rows)
        == "role     username\n"
           "订单     a\n"
           "r\\u000a  b\n"
           "longest  c d\n");
  CHECK(as_table({{"username"}, {}}) == "username\n");
}

TEST_CASE("musterctl: rows as JSON") {
  const text_table rows{{"role", "username"},
                        {{"a\"b", "\x1b\x7f"}, {"订单", "c"}}};
  CHECK(as_json(rows)
        == "[\n"
           " {\"role\":\"a\\\"b\",\"username\":\"\\u001b\\u007f\"},\n"
           " {\"role\":\"订单\",\"username\":\"c\"}\n"
           "]\n");
  CHECK(as_json({{"username"}, {}}) == "[]\n");
}
