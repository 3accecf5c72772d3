// Prints the settings of acme/shop/prod/shop.json whenever they change, until
// standard input ends.
//
//   SNAPSHOT_KEY=32-BYTES shop ENDPOINT...
#include <cstdlib>
#include <iostream>
#include <limits>

#include <muster/client.hpp>

int main(int argc, char** argv) try {
  muster::sdk::options options;
  options.endpoints.assign(argv + 1, argv + argc);
  options.tenant = "acme";
  options.app = "shop";
  options.env = "prod";
  options.names = {"shop.json"};
  options.labels = {{"region", "eu"}};
  options.on_problem = [](const std::string& text) {
    std::cerr << text << '\n';
  };
  if (const char* key = secure_getenv("SNAPSHOT_KEY")) {
    options.snapshot_path = "shop.snapshot";
    options.snapshot_key = key;
  }

  muster::sdk::client configs(options);
  configs.on_change("shop.json", [&configs](const auto& /*config*/) {
    std::cout << configs.get_string("shop.json#/title", "Shop")
              << " pool=" << configs.get_int("shop.json#/db/pool", 4)
              << " tax=" << configs.get_double("shop.json#/tax", 0)
              << " open=" << configs.get_bool("shop.json#/open", true) << '\n'
              << std::flush;
  });
  std::cin.ignore(std::numeric_limits<std::streamsize>::max());
} catch (const std::exception& problem) {
  std::cerr << problem.what() << '\n';
  return 1;
}
