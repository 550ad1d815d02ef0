// Moves the attachments of reports between the participants of a recovery, one part at a time.
#pragma once

#include <map>
#include <set>

#include "env/clock.h"
#include "env/transport.h"
#include "node/recover/report.h"

namespace holdfast::node {

class Attachments {
  public:
    Attachments(env::Transport& transport, const env::Clock& clock)
        : transport_(transport), clock_(clock) {}

    /// Makes these bytes available to this node and to its peers.
    AttachmentName add(Bytes content);
    /// The content, or null until it has arrived from `owner`. Call it again to continue after a
    /// lost message.
    Buffer fetch(NodeId owner, const AttachmentName& name);
    /// Frees the memory of all others.
    void keep_only(const std::set<AttachmentName>& names);

    void on_request(NodeId from, const AttachmentRequest& request);
    void on_part(NodeId from, const AttachmentPart& part);

  private:
    struct Transfer {
        uint64_t size_bytes = 0;
        Bytes received;
        Instant request_again_at;
    };
    void request(NodeId owner, const Hash32& hash, Transfer& transfer);

    env::Transport& transport_;
    const env::Clock& clock_;
    std::map<Hash32, Buffer> complete_;
    /// Each owner has its own, so that a dishonest one cannot spoil another's.
    std::map<std::pair<NodeId, Hash32>, Transfer> transfers_;
};

}  // namespace holdfast::node
