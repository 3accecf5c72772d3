// Asio's non-template code, compiled once instead of in every unit that uses
// it.
#include <boost/asio/impl/src.hpp>
