// The checkers of sessions and of certificates accept a history that follows their rule, and report
// one that breaks it.
#include "ledger/history/certificates.h"
#include "ledger/state/store_layout.h"
#include "sim/check/testing/checkers_test.h"

namespace holdfast::sim {
namespace {

using testing::one;
using testing::three;
using testing::two;

class CertificateChecker : public testing::CheckerTest {
  protected:
    CertificateChecker() {
        const ledger::LedgerView reader(h.stores[one]->snapshot());
        attested_ = reader.block_hash(Height(1)).value();
        epoch_ = h.genesis().members.epoch;
    }
    /// As node `signer` would sign it.
    std::pair<NodeId, crypto::NodeSignature> signed_by(NodeId signer) const {
        const crypto::NodeKey key(voting_seed(signer));
        return {signer, chain::attest(key, signer, chain::genesis_hash(h.genesis()), epoch_,
                                      Height(1), attested_)
                            .signature};
    }
    [[nodiscard]] chain::Certificate by(const std::vector<NodeId>& signers) const {
        chain::Certificate made{.height = Height(1), .block_hash = attested_};
        for (const NodeId signer : signers) made.signatures.push_back(signed_by(signer));
        return made;
    }
    void keeps(NodeId node, const chain::Certificate& certificate) {
        ledger::put_certificate(*h.stores[node], certificate);
        h.notify([&](Checker& it) { it.on_end(node, CrashCause::killed); });
    }
    void sends(const node::Message& message) {
        const Buffer bytes = node::encode_message(message);
        h.notify([&](Checker& it) { it.on_send(one, two, *bytes); });
    }
    Hash32 attested_;
    uint64_t epoch_ = 0;
};

TEST_F(CertificateChecker, IsSilentAboutAQuorum) {
    keeps(one, by({one, two}));
    keeps(two, by({one, two, three}));
    sends(by({two, three}));
    holds();
}

TEST_F(CertificateChecker, SeesTooFew) {
    keeps(one, by({two}));
    flags("certificate");
}

TEST_F(CertificateChecker, SeesOneVoteTwice) {
    keeps(one, by({one, one}));
    flags("certificate");
}

TEST_F(CertificateChecker, SeesAStranger) {
    sends(by({one, two, NodeId(4)}));
    flags("certificate");
}

TEST_F(CertificateChecker, SeesTheWrongSet) {
    epoch_ += 1;
    keeps(one, by({one, two}));
    flags("certificate");
}

TEST_F(CertificateChecker, SeesAForgedVote) {
    chain::Certificate forged = by({one, two});
    forged.signatures[1].second = forged.signatures[0].second;
    sends(node::Certificates{{forged}});
    flags("certificate");
}

TEST_F(CertificateChecker, SeesAnotherBlock) {
    attested_.bytes[0] ^= 1;
    keeps(one, by({one, two}));
    flags("certificate");
}

TEST_F(CertificateChecker, SeesWhatIsNoCertificate) {
    h.stores[one]->write(
        {{env::Column::certificates, ledger::keys::of_height(Height(1)), Bytes{1, 2, 3}}});
    h.notify([](Checker& it) { it.at_end(); });
    flags("certificate");
}

TEST_F(CertificateChecker, WaitsForWordOfTheBlock) {
    chain::Certificate early = by({one});
    early.height = Height(2);
    sends(early);
    holds();
    h.block(three, h.execute(three, {transfer(0, 0, 0)}));
    h.findings();
    h.block(three, h.execute(three, {}));
    flags("certificate");
}

class SessionChecker : public testing::CheckerTest {
  protected:
    SessionChecker() {
        begins(one, two);
        begins(two, one);
        connect(1);
    }
    void begins(NodeId node, NodeId peer) {
        h.notify([&](Checker& it) { it.on_session(node, peer); });
    }
    void connect(uint64_t connection) {
        connection_ = connection;
        h.notify([&](Checker& it) {
            it.on_connected(one, two, connection);
            it.on_connected(two, one, connection);
        });
    }
    /// Node 2 restarts.
    void reborn() {
        h.notify([](Checker& it) { it.on_end(two, CrashCause::killed); });
        begins(two, one);
    }
    /// From node 1 to node 2. Kinds differ by their first byte, as messages do.
    void send_message(const std::string& what, env::Priority priority = env::Priority::consensus) {
        const Bytes message = to_bytes("k" + what);
        h.notify([&](Checker& it) { it.on_queued(one, two, priority, message); });
    }
    void receive(const std::string& what) {
        const Bytes message = to_bytes("k" + what);
        h.notify([&](Checker& it) { it.on_handed(two, one, connection_, message); });
    }
    uint64_t connection_ = 0;
};

TEST_F(SessionChecker, IsSilentAboutResumption) {
    for (const char* what : {"a", "b", "b", "c"}) send_message(what);
    receive("a");
    receive("b");
    connect(2);
    receive("b");
    receive("c");
    holds();
}

TEST_F(SessionChecker, SeesARepetition) {
    send_message("a");
    send_message("b");
    receive("a");
    connect(2);
    receive("a");
    flags("session");
}

TEST_F(SessionChecker, SeesAGap) {
    for (const char* what : {"a", "b", "c"}) send_message(what);
    receive("a");
    connect(2);
    receive("c");
    flags("session");
}

TEST_F(SessionChecker, SeesAnotherOrder) {
    send_message("a");
    send_message("b");
    receive("b");
    receive("a");
    flags("session");
}

TEST_F(SessionChecker, SeesWhatNoNodeSent) {
    send_message("a");
    receive("b");
    flags("session");
}

TEST_F(SessionChecker, LetsANewProcessMissWhatItsForerunnerWasSent) {
    for (const char* what : {"a", "b", "c", "d"}) send_message(what);
    receive("a");
    reborn();
    connect(2);
    receive("c");
    receive("d");
    holds();
}

TEST_F(SessionChecker, SeesANewProcessReceiveWhatItsForerunnerReceived) {
    send_message("a");
    send_message("b");
    receive("a");
    receive("b");
    reborn();
    connect(2);
    receive("b");
    flags("session");
}

TEST_F(SessionChecker, LetsWhatWasUnacknowledgedComeAgainToAPeerThatRestarted) {
    send_message("a");
    receive("a");
    begins(two, one);
    connect(2);
    receive("a");
    holds();
}

TEST_F(SessionChecker, DistinguishesALateConnectionFromTheNextSession) {
    send_message("a");
    send_message("b");
    receive("a");
    // Node 1 restarts while its message is still in flight.
    h.notify([](Checker& it) { it.on_end(one, CrashCause::power_lost); });
    begins(one, two);
    send_message("c");
    receive("b");
    connect(2);
    receive("c");
    holds();
    receive("b");
    flags("session");
}

TEST_F(SessionChecker, ForgivesAGapOfAFullQueue) {
    send_message("a");
    for (int i = 0; i < 40; ++i) send_message(std::to_string(i) + std::string(1 << 19, 'x'));
    send_message("b");
    receive("a");
    receive("b");
    holds();
    receive("a");
    flags("session");
}

}  // namespace
}  // namespace holdfast::sim
