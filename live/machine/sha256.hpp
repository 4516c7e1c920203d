// SHA-256 digests, as `sha256sum` prints them. Images, kernels and results are named by them.
//
// OpenSSL computes it. Cost: one to three milliseconds a megabyte.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

struct evp_md_ctx_st;

namespace faultrig::live {

class Sha256 {
 public:
  Sha256();
  void add(std::string_view bytes);
  // Returns the digest as 64 hexadecimal digits. The object must not be used afterwards.
  std::string digest();

 private:
  std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> context_;
};

std::string sha256(std::string_view bytes);
// Throws EnvironmentError when the file cannot be read.
std::string sha256_of_file(const std::filesystem::path& file);

}  // namespace faultrig::live
