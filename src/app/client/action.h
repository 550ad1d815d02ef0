// The one way in which commands send transactions. An action is what one command line asks for. It
// has a reference, and each of its steps has a name that follows from the reference. So the ledger
// executes each step once, however often the command runs. [docs/reference/actions.md]
#pragma once

#include <set>

#include "app/client/contract_client.h"
#include "app/client/exit_code.h"

namespace holdfast::app {

namespace errc {
/// The reference was used with other arguments.
inline constexpr Errc action_conflict{"action.conflict"};
/// A node could not be asked, or a step is pending.
inline constexpr Errc action_unknown{"action.unknown"};
/// A reference was given, but this ledger or this node has no names.
inline constexpr Errc action_unprotected{"action.unprotected"};
/// No failure: the steps are in the file of --out, so the command has nothing more to do.
inline constexpr Errc action_written{"action.written"};
}  // namespace errc

inline constexpr size_t reference_bytes_max = 4'096;

struct ActionOptions {
    std::string reference;    ///< empty: a random one is drawn
    std::string signer, out;  ///< for a key that stays offline: its account, and the file
    bool is_json = false;
};

/// The account that sends. It has no key if it signs offline.
struct Signer {
    Signer(const crypto::AccountKey& own);  // NOLINT(google-explicit-constructor)
    explicit Signer(const Address& offline) : account(offline) {}

    Address account;
    std::optional<crypto::AccountKey> key;
};

/// One transaction of an action.
struct Step {
    /// Empty for the first step of each ledger. A label never changes, or a newer program would
    /// repeat the step.
    std::string label;
    /// Null creates a contract. A creation has no name, and neither has data that is not an ABI
    /// call: the command must itself make sure that a repeat of such a step does no harm.
    std::optional<Address> to;
    U256 value;
    Bytes data;
    uint64_t wait_ms = 30'000;
    /// The command's own refusals and warnings. It runs once, and only if the step is not done. It
    /// may complete the step, for example with data that has a counter or the time.
    std::function<Status(Step&)> before = {};
    /// Whether an earlier call of `to` meant the same. Only for a step that `before` completes.
    std::function<bool(const U256& value, ByteView call)> is_same = {};
    /// Null: the node estimates it. The gas for the name is added.
    std::optional<uint64_t> gas = {};
    /// Runs before each signature, and may change gas, fees and access list.
    std::function<Status(chain::Transaction&)> adjust = {};
    /// A repeat does not print "already done", because this step alone does not show that.
    bool is_quiet = false;
};

/// Keccak-256 of the reference; with a label, of the reference, a zero byte and the label.
Hash32 name_of_step(std::string_view reference, std::string_view label);
/// For Step::is_same: whether both call the same function with the same first argument.
bool has_same_start(ByteView call, ByteView other);
/// The argument at this position, from 0 on, as a number. Zero if the call has none there.
U256 argument_of(ByteView call, size_t position);
/// By the rules that this node has reached.
Result<bool> has_names(RpcClient& client);

class Action {
  public:
    explicit Action(ActionOptions options = {});

    /// The reference was given, so an earlier run may have done some steps.
    [[nodiscard]] bool may_be_repeat() const { return !options_.reference.empty(); }
    /// Empty without --reference. It prints nothing.
    [[nodiscard]] const std::string& given_reference() const { return options_.reference; }
    /// The given one, or a random one. The first call prints it on standard error.
    const std::string& reference();
    /// For a result in JSON: adds `reference`, if it was printed.
    void add_reference(boost::json::object& result) const;
    /// With --signer, nothing is sent.
    [[nodiscard]] bool is_offline() const { return !options_.signer.empty(); }
    /// The account of --signer, otherwise that of the key. Errors: those of the key.
    [[nodiscard]] Result<Signer> signer(const std::string& key_source) const;

    /// Sends the step and waits for its receipt, unless it is done. Errors: errc::action_*, those
    /// of `before`, and those of `execute`.
    Result<Executed> send(RpcClient& client, const Signer& signer, Step step);
    /// The same for several steps, in their order. Returns the result of the last one. Only this
    /// puts several steps into the file of --out.
    Result<Executed> send(RpcClient& client, const Signer& signer, std::vector<Step> steps);
    /// Sends nothing. Null: the step is not done yet. Errors: errc::action_*.
    Result<std::optional<Executed>> find(RpcClient& client, const Address& sender,
                                         const Step& step);
    /// For a step that has met `refusal`. An earlier attempt may be its cause, so this waits for
    /// the sender's pending transactions, and looks again. `send` does so itself.
    Result<Executed> settle(RpcClient& client, const Address& sender, const Step& step,
                            Error refusal);
    /// `find`, then `attempt`, and `settle` after its error. For a command that sends the step in
    /// its own way.
    Result<Executed> once(RpcClient& client, const Address& sender, const Step& step,
                          const std::function<Result<Executed>()>& attempt);
    /// For a refusal outside of `send`, of a step that is known to be neither done nor pending.
    std::unexpected<Error> refuse(Error refusal);

    /// Turns the result of the whole command into one of the four answers.
    Result<ExitCode> conclude(Result<ExitCode> result);

  private:
    Result<bool> can_name(RpcClient& client, const Step& step);
    Result<chain::Transaction> transaction_of(RpcClient& client, const Address& sender,
                                              const Step& step, bool is_named);
    Result<Executed> sign_and_send(RpcClient& client, const Signer& signer, Step& step);
    Result<Executed> write_unsigned(RpcClient& client, const Address& sender,
                                    std::vector<Step> steps);

    ActionOptions options_;
    std::string reference_;           ///< empty until it is printed
    std::set<std::string> reported_;  ///< the steps of earlier runs that were printed
    bool is_refused_ = false;         ///< the last step is known to be neither done nor pending
    bool is_named_ = false;           ///< the last step was signed with a name
};

}  // namespace holdfast::app
