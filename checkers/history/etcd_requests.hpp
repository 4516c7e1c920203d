// Requests of etcd's robustness tests as operations on single keys, for a user who names a model.
// By default they are read whole (imports/etcd_report.hpp).
//
// A request reads and writes several keys at one instant, and etcd promises that such instants have
// an order. So each key by itself must have one too, and a request becomes an operation for each
// key it touches, all between its call and its return. What cannot be said of single keys is left
// out, which may hide an anomaly and never makes one: conditions of transactions, reads of old
// revisions, which keys a range does not have, leases.
// Source: the model of etcd-io/etcd, tests/robustness/model. Cost: linear.
#pragma once

#include <string>
#include <vector>

#include "checkers/history/value.hpp"

namespace faultrig {

struct EtcdOperation {
  std::string f;  // get, put, delete
  Value key;
  Value input;
  Value output;            // of a get
  bool is_leased = false;  // the key may vanish by itself
};

struct EtcdRequest {
  std::vector<EtcdOperation> operations;
  bool is_answered = false;  // else nobody knows whether it took effect
};

bool is_etcd_request(const Value& input);
EtcdRequest etcd_request_from(const Value& input, const Value& output);

}  // namespace faultrig
