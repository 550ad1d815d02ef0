// Reads the bank as an auditor without a seat does, from two of its nodes. It changes no run. Rule:
//
//   audited   it follows each change of members, recovery and restart, and proves exactly the posts
//             that the bank has
#pragma once

#include "private/auditor/proven_ledger.h"
#include "sim/combined/site.h"
#include "sim/private/inbox.h"

namespace holdfast::sim {

class AuditorReader {
  public:
    /// Both must outlive it.
    AuditorReader(const LedgerSite& shared, Script& script);
    AuditorReader(const AuditorReader&) = delete;
    AuditorReader& operator=(const AuditorReader&) = delete;

    /// Its records stay.
    void restart();
    void read();
    /// Nothing fails any more. It lets the script wait, while `read` is called.
    void check(const InboxHistory& inbox);

  private:
    Status read_new_posts();

    const LedgerSite& shared_;
    Script& script_;
    std::map<std::string, Bytes> records_;
    std::optional<auditor::ProvenLedger> ledger_;
    Hash32 recovery_;  ///< the newest one
    std::vector<group::Post> posts_;
    uint64_t read_upto_ = 0;
    std::string problem_;
};

}  // namespace holdfast::sim
