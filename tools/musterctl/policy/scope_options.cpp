#include "tools/musterctl/policy/scope_options.hpp"

#include <CLI/CLI.hpp>

#include "actors/core/base/split.hpp"
#include "actors/core/base/utf8.hpp"

namespace muster::ctl {

std::string check_text(const std::string& text) {
  if (text.empty())
    return "must not be empty";
  return is_utf8(text) ? "" : "must be UTF-8";
}

void add_scope_options(CLI::App& command, scope_options& wanted) {
  const auto scope = [&](const char* flag, const char* api, const char* value,
                         const char* text) {
    return command.add_option(flag, wanted.scope, text)
        ->option_text(value)
        ->check(check_text)
        ->each([&wanted, flag, api](const std::string&) {
          wanted.scope_flag = split(flag, ',').back();
          wanted.api = api;
        });
  };
  auto* of_nacos = scope("-n,--namespace", "nacos", "ID", "A Nacos namespace");
  auto* of_apollo = scope("--apollo", "apollo", "ENV/APP",
                          "An Apollo application in one environment")
                        ->excludes(of_nacos);
  scope("--tenant", "conflux", "NAME", "A Conflux tenant")
      ->excludes(of_nacos, of_apollo);
}

parameters scope_query(const scope_options& wanted) {
  if (wanted.api.empty())
    return {};
  return {{"api", wanted.api}, {"scope", wanted.scope}};
}

} // namespace muster::ctl
