#include "actors/core/model/apollo/names.hpp"

#include <algorithm>

namespace muster::model::apollo {

namespace {

std::string shifted(std::string_view text, char from, char to) {
  std::string out(text);
  for (auto& c : out)
    if (c >= from && c <= from + ('z' - 'a'))
      c = static_cast<char>(c - from + to);
  return out;
}

} // namespace

std::string lower(std::string_view text) {
  return shifted(text, 'A', 'a');
}

std::string upper(std::string_view text) {
  return shifted(text, 'a', 'A');
}

bool is_name(std::string_view text) noexcept {
  constexpr std::size_t bytes_max = 128;
  return !text.empty() && text.size() <= bytes_max && text.front() != '.'
         && std::ranges::all_of(text, [](char c) {
              return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z')
                     || (c >= 'A' && c <= 'Z') || c == '-' || c == '_'
                     || c == '.';
            });
}

std::string_view format_of(std::string_view name) {
  const auto dot = name.rfind('.');
  if (dot != std::string_view::npos) {
    const auto suffix = lower(name.substr(dot + 1));
    for (const std::string_view format : {"xml", "json", "yml", "yaml", "txt"})
      if (suffix == format)
        return format;
  }
  return "properties";
}

std::string env_named(std::string_view text) {
  const auto first = std::min(text.find_first_not_of(' '), text.size());
  auto name = upper(text.substr(first, text.find_last_not_of(' ') + 1 - first));
  if (name == "PROD")
    return "PRO";
  if (name == "FWS")
    return "FAT";
  return name;
}

ap::Place place_of(std::string_view env, std::string_view app,
                   std::string_view cluster, std::string_view name) {
  ap::Place out;
  out.set_env(std::string(env));
  out.set_app(std::string(app));
  out.set_cluster(std::string(cluster));
  out.set_name(std::string(name));
  return out;
}

std::string in_words(const ap::Place& place) {
  return "appId:" + place.app() + " clusterName:" + place.cluster()
         + " namespaceName:" + place.name();
}

} // namespace muster::model::apollo
