// muster-agent, which `musterctl agent` runs.
#include <algorithm>
#include <iostream>
#include <string>
#include <vector>

#include "tools/agent/application.hpp"
#include "tools/agent/config/agent_config.hpp"

int main(int argc, char** argv) {
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  if (std::ranges::any_of(arguments, [](const std::string& argument) {
        return argument == "-h" || argument == "-help" || argument == "--help";
      })) {
    std::cout << "Run the host agent in place of `consul agent`.\n\n"
                 "Usage: musterctl agent [FLAGS]\n\n"
              << muster::agent::describe_flags();
    return 0;
  }
  return muster::agent::run(arguments);
}
