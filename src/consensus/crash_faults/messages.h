// Messages that are the same in all engines that tolerate only crashes: forwarded reads, and the
// answer to a follower that is too far behind.
#pragma once

#include "consensus/seats.h"
#include "consensus/wire.h"

namespace holdfast::consensus {

/// The sender no longer has what the receiver needs.
struct CatchUpNotice {
    Height upto;
    uint64_t round = 0;
};
/// The answer to an order to campaign, from a node that stops or lags. Release 0.3.0 neither sends
/// nor reads it: there the transfer times out.
struct Declined {};
/// One run of a node. A new journal also counts its boots from the start again.
struct BootId {
    uint64_t incarnation = 0;
    uint64_t boot = 0;
    bool operator==(const BootId&) const = default;
};
struct ReadRequest {
    BootId requester;  ///< the run that asks
    uint64_t number = 0;
};
struct ReadReply {
    BootId requester;
    uint64_t number = 0;
    bool granted = false;
    Height height;
};

void fields(auto& codec, Like<CatchUpNotice> auto& it) {
    counters(codec, it.upto);
    codec(it.round);
}
void fields(auto& codec, Like<BootId> auto& it) {
    codec(it.incarnation, it.boot);
}
void fields(auto& codec, Like<ReadRequest> auto& it) {
    codec(it.requester, it.number);
}
void fields(auto& codec, Like<ReadReply> auto& it) {
    codec(it.requester, it.number, it.granted);
    counters(codec, it.height);
}

/// As text, for scripts and logs.
std::string describe(const std::vector<Seat>& seats);
std::string describe_payload(ByteView payload);

}  // namespace holdfast::consensus
