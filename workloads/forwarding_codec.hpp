// A codec that forwards every call to another one. Decorators derive from it.
#pragma once

#include <memory>
#include <utility>

#include "harness/client.hpp"

namespace faultrig {

class ForwardingCodec : public ClientCodec {
 public:
  explicit ForwardingCodec(std::unique_ptr<ClientCodec> inner) : inner_(std::move(inner)) {}

  Value request(const Invocation& invocation) const override { return inner_->request(invocation); }
  Completion reply(const Invocation& invocation, const Value& body) const override {
    return inner_->reply(invocation, body);
  }
  bool is_idempotent(const Invocation& invocation) const override {
    return inner_->is_idempotent(invocation);
  }

 private:
  std::unique_ptr<ClientCodec> inner_;
};

}  // namespace faultrig
