#include "actors/support/tls/key_store.hpp"

#include <array>
#include <fstream>
#include <memory>

#include <openssl/err.h>
#include <openssl/pkcs12.h>
#include <openssl/ssl.h>

#include "actors/support/tls/certificates.hpp"

namespace muster::tls {

namespace {

/// The magic number of Java's old JKS format.
constexpr std::array<unsigned char, 4> java_store{0xFE, 0xED, 0xFE, 0xED};

std::array<unsigned char, 4> first_bytes(const std::string& path) {
  std::array<unsigned char, 4> out{};
  std::ifstream(path, std::ios::binary)
      .read(reinterpret_cast<char*>(out.data()), out.size());
  return out;
}

} // namespace

bool is_binary(const std::string& path) {
  const auto first = first_bytes(path);
  // 0x30 starts a DER sequence.
  return first == java_store || first[0] == 0x30;
}

result<void> read_key_store(SSL_CTX* into, const std::string& path,
                            const std::string& password,
                            const pem_names& names) {
  if (first_bytes(path) == java_store)
    return wrong(names.certificate,
                 path
                     + " is a JKS key store, which is not supported; convert "
                       "it with `keytool -importkeystore -deststoretype "
                       "pkcs12`");
  const std::unique_ptr<BIO, freed_by<BIO_free>> in{
      BIO_new_file(path.c_str(), "rb")};
  const std::unique_ptr<PKCS12, freed_by<PKCS12_free>> store{
      in ? d2i_PKCS12_bio(in.get(), nullptr) : nullptr};
  if (!store)
    return wrong(names.certificate, path + " is neither PEM nor PKCS #12");
  if (PKCS12_verify_mac(store.get(), password.c_str(), -1) != 1)
    return wrong(names.certificate, "wrong password for " + path);
  EVP_PKEY* key = nullptr;
  X509* certificate = nullptr;
  STACK_OF(X509)* rest = nullptr;
  const bool parsed =
      PKCS12_parse(store.get(), password.c_str(), &key, &certificate, &rest)
      == 1;
  const std::unique_ptr<EVP_PKEY, freed_by<EVP_PKEY_free>> own_key{key};
  const std::unique_ptr<X509, freed_by<X509_free>> own{certificate};
  const auto free_all = [](STACK_OF(X509) * all) {
    sk_X509_pop_free(all, X509_free);
  };
  const std::unique_ptr<STACK_OF(X509), decltype(free_all)> chain{rest,
                                                                  free_all};
  if (!parsed || !own_key || !own)
    return wrong(names.certificate,
                 path + " has no readable private key and certificate");
  if (SSL_CTX_use_cert_and_key(into, own.get(), own_key.get(), chain.get(), 1)
      != 1)
    return wrong(names.certificate,
                 path + " has a key or certificate that OpenSSL rejects");
  return {};
}

} // namespace muster::tls
