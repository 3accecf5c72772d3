#pragma once

#include <fstream>
#include <string>
#include <string_view>
#include <vector>

#include <doctest/doctest.h>

#include "actors/core/base/join.hpp"
#include "tests/harness/support/temporary_directory.hpp"
#include "tools/agent/config/agent_config.hpp"

namespace muster::test {

using words = std::vector<std::string>;

/// A `-config-dir`. The texts that it returns name files without the directory.
class config_dir {
public:
  config_dir() = default;
  config_dir(const std::string& name, std::string_view content) {
    write(name, content);
  }

  std::filesystem::path path() const { return directory_.path(); }
  void write(const std::string& name, std::string_view content) const {
    std::ofstream(path() / name, std::ios::binary) << content;
  }

  /// Passes the required flags before the given ones.
  result<agent::agent_config> try_load(const words& flags = {}) const {
    words arguments{"-config-dir", path(), "-data-dir=/nonexistent/data",
                    "-retry-join=127.0.0.1"};
    arguments.insert(arguments.end(), flags.begin(), flags.end());
    return agent::load_config(arguments);
  }

  agent::agent_config load(const words& flags = {}) const {
    auto config = try_load(flags);
    REQUIRE_MESSAGE(config, (config ? "" : config.error().message));
    return *config;
  }

  std::string refusal(const words& flags = {}) const {
    const auto config = try_load(flags);
    return config ? "accepted" : shortened(config.error().message);
  }

  std::string unsupported(const words& flags = {}) const {
    return shortened(join(load(flags).unsupported, "\n"));
  }

  std::string shortened(std::string text) const {
    const auto prefix = path().string() + '/';
    for (auto found = text.find(prefix); found != text.npos;
         found = text.find(prefix))
      text.erase(found, prefix.size());
    return text;
  }

private:
  temporary_directory directory_;
};

struct refusal_case {
  std::string_view content;
  std::string_view message_start;
};

inline void check_refusals(const std::string& file_name,
                           std::initializer_list<refusal_case> cases) {
  for (const auto& [content, start] : cases) {
    const auto message = config_dir(file_name, content).refusal();
    CHECK_MESSAGE(message.starts_with(start), content, " gave ", message);
  }
}

} // namespace muster::test
