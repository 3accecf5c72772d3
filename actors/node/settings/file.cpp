#include "actors/node/settings/source.hpp"
#include "actors/node/settings/text_file.hpp"

namespace muster::source {

result<entries> read_file(const std::string& path) {
  const auto text = read_text(path);
  if (!text)
    return std::unexpected(text.error());
  if (has_extension(path, ".properties"))
    return parse_properties(*text, path);
  auto parsed = parse_yaml(*text, path);
  if (!parsed && has_extension(path, ".toml"))
    return fail(errc::invalid_argument,
                path + ": TOML is not supported; write the same keys as YAML");
  return parsed;
}

} // namespace muster::source
