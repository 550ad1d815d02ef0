// `holdfast transfer --value` to another ledger, and what it shares with `--token` and `link home`.
#pragma once

#include "app/links/link_arguments.h"
#include "app/links/link_transfer.h"

namespace holdfast::app {

struct TransferRoute {
    std::string here;                  ///< the address of a node of the sender's ledger
    std::vector<std::string> ledgers;  ///< NAME=HOST:PORT
    std::string to;                    ///< ACCOUNT, or LEDGER:ACCOUNT
    LinkSigner signer;
    LinkSendOptions how;
    bool is_json = false;
};
/// The sender's ledger, and then the receiver's if the route names one.
Result<LinkedNodes> connect_route(const TransferRoute& route);

/// Says that this run has sent nothing, if that is so.
void note_earlier_run(const TransferProgress& progress);
/// The end of a command whose transfer has met this error. It keeps its name. With --reference,
/// the exit code says whether the answer is "failed" or "unknown".
Result<ExitCode> end_of_transfer(const Error& error, const Action& action);

struct MoneyArguments {
    U256 value;
    std::string money_of;       ///< name of the ledger whose money it is; empty: the payer's own
    bool is_unchecked = false;  ///< begins it without asking whether it can arrive
};
/// The route names a ledger.
Result<ExitCode> run_money_transfer(const MoneyArguments& options, const TransferRoute& route,
                                    Action& action);

}  // namespace holdfast::app
