#include <doctest/doctest.h>

#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/json_scanner.hpp"
#include "actors/core/model/catalog/document_fields.hpp"

using namespace muster;

namespace {

using word_list = std::vector<std::string>;

/// Invalid tokens are marked with a leading `!`.
word_list tokens_of(std::string_view json) {
  word_list out;
  json_scanner in(json);
  for (auto token = in.next(); token != json_token::end; token = in.next())
    out.push_back(
        std::string(token == json_token::invalid ? "!" : "").append(in.raw()));
  return out;
}

word_list parts_of(std::string_view json) {
  const auto parts = model::catalog::json_parts(json);
  return {parts.begin(), parts.end()};
}

} // namespace

TEST_CASE("the JSON scanner splits a text into tokens") {
  CHECK(tokens_of(" \r\n\t").empty());
  CHECK(tokens_of(R"( {"a\"":[-0.5e+3, true,false,null]} )")
        == word_list{"{", R"("a\"")", ":", "[", "-0.5e+3", ",", "true", ",",
                     "false", ",", "null", "]", "}"});
  json_scanner in(R"("\u00e9\ud83d\ude00\n\/" :)");
  CHECK(in.next() == json_token::string);
  CHECK(in.next() == json_token::colon);
  CHECK(in.text() == "\xC3\xA9\xF0\x9F\x98\x80\n/");
}

TEST_CASE("the JSON scanner continues after an invalid token") {
  CHECK(tokens_of("x1.,-") == word_list{"!x", "!1.", ",", "!-"});
  CHECK(tokens_of("\"a\nb\"1") == word_list{"!\"a\nb\"", "1"});
  CHECK(tokens_of(R"("\ud83d{","\q")")
        == word_list{R"(!"\ud83d{")", ",", R"(!"\q")"});
  CHECK(tokens_of(R"("a\)") == word_list{R"(!"a\)"});
}

TEST_CASE("fields of a catalog document are found by path") {
  namespace catalog = model::catalog;
  constexpr std::string_view json =
      R"({"A":{"Name":"inner"},"N":Infinity,"S":[{"Name":"x"},{"Name":"y"}],)"
      R"("Name" : "\u00e9,\"}","L":true})";
  CHECK(catalog::json_string_at(json, "Name") == "\xC3\xA9,\"}");
  CHECK(catalog::json_string_at(json, "A.Name") == "inner");
  CHECK(catalog::json_string_at(json, "S.Name") == "y");
  CHECK(catalog::json_string_at(json, "L").empty());
  CHECK(catalog::json_member(json, "L") == "true");
  CHECK(catalog::json_member(json, "Name") == R"("\u00e9,\"}")");
  CHECK(parts_of(catalog::json_member(json, "S"))
        == word_list{R"({"Name":"x"})", R"({"Name":"y"})"});
  CHECK(parts_of("[ ]").empty());
  CHECK(parts_of("null").empty());
}
