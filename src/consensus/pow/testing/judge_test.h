// An independent checker of random runs. From the messages that are sent, and the blocks on disks
// and in ledgers, it derives which headers keep the rules, how much work each chain has, and which
// node is on the wrong chain. It has its own arithmetic.
#pragma once

#include <map>
#include <set>

#include "consensus/pow/inspect.h"
#include "consensus/pow/records.h"
#include "consensus/testing/cluster.h"

namespace holdfast::pow {

class Judge {
  public:
    Judge();

    /// A message is being sent: each header in it must be valid, by its own ancestors.
    void on_message(ByteView bytes);
    /// The blocks on the machines' disks, and the chains of their ledgers.
    void look(const std::map<NodeId, consensus::Machine>& machines);
    /// A machine that waits for nothing must be on the chain with the most work among those with
    /// all bodies, except for blocks that are ahead of the clocks.
    void expect_most_work(NodeId id, const consensus::Machine& machine, WallMillis wall_ms);

    [[nodiscard]] const std::vector<std::string>& problems() const { return problems_; }
    [[nodiscard]] size_t headers() const { return headers_.size(); }
    /// How many blocks of `one` the other has not got, counted from their fork.
    static size_t divergence(const consensus::Machine& one, const consensus::Machine& other);

  private:
    struct Known {
        Header header;
        U256 work;
        bool is_bad = false;  ///< its payload says so, or that of an ancestor
    };

    const Known* learn(const Header& header);
    void judge(const Header& header, const Known& parent, const Hash32& hash);
    [[nodiscard]] bool is_later(const Header& header, WallMillis wall_ms) const;
    void problem(std::string what) { problems_.push_back(std::move(what)); }

    Rules rules_;
    std::map<Hash32, Known> headers_;
    std::map<Hash32, Bytes> payloads_;
    /// For each journal that a machine ever had.
    std::map<std::pair<NodeId, uint64_t>, consensus::Token> read_upto_;
    std::map<NodeId, Bytes> stands_on_;
    std::vector<std::string> problems_;
};

}  // namespace holdfast::pow
