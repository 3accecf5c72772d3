// Asio's TLS code, in an object of its own so that only its users need OpenSSL.
#include <boost/asio/ssl/impl/src.hpp>
