#include "actors/core/model/apollo/names.hpp"

#include "actors/core/base/ascii.hpp"

namespace muster::model::apollo {

bool is_name(std::string_view text) noexcept {
  constexpr std::size_t bytes_max = 128;
  return !text.empty() && text.size() <= bytes_max && text.front() != '.'
         && ascii::is_made_of(text, "-_.");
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
