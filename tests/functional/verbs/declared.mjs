// The verbs that need no fixture, or no --reference, each with its reason. A new verb fails
// verbs_covered.test.mjs until it has a fixture or a place here.

/**
 * These only read from nodes. Each has a command line, which verbs.test.mjs runs on two linked
 * ledgers to see that it sends nothing.
 */
export const only_reading = [
    "archive plan",
    "archive status",
    "backup copy --config home/node1/config.toml",
    "balance $dev1",
    "doctor --config home/node1/running.toml --rpc $home",
    "faults",
    "genesis show home/genesis.json --rpc $home",
    "link audit --genesis home=$home_hash --genesis away=$away_hash",
    "link balance $payee",
    "link list --payments",
    "link parts",
    "link show $bundle",
    "member consent consent.json --id 1 --account $dev2",
    "member list",
    "member proposals",
    "parameters show",
    "pass --key dev:1",
    "peers",
    "private list --config home/node1/config.toml",
    "proof account $dev1 --out account.json",
    "proof anchor $away_hash --out anchor.json",
    "proof receipt $transaction --out receipt.json",
    "proof slot $links 0 --out slot.json",
    "proposals list",
    "proposals show $proposal",
    "rights list",
    "rights stamp $dev1 --gas 21000",
    "rules approve --key dev:0",
    "rules show",
    "stake list",
    "stake show $dev1",
    "status",
    "transaction $transaction",
];

/** The other verbs that send no transaction to a ledger that users have. */
export const not_sending = {
    "it prints or checks what is on this machine": [
        "backup check", "backup list", "completion", "config", "console", "genesis hash",
        "key show", "manual", "offline show", "rights alloc", "verify", "verify-proof",
    ],
    "it changes only files": [
        "archive export", "export", "genesis new", "import", "init", "install", "key decrypt",
        "key encrypt", "key new", "offline sign", "private auditor again", "private auditor join",
        "private auditor new", "private erase", "private join", "proposals merge",
        "recover apply", "recover approve", "recover plan", "restore",
    ],
    "it changes the data of a stopped node, and talks only to peers": ["recover"],
    "it changes one node through its operator's listener": ["contract verify", "leader", "mine"],
    "it serves an imported chain, which takes no transactions": ["explore"],
    "it sends only to trial ledgers of its own": ["dev", "drill", "local", "sim", "tour"],
};

/** These send until they are stopped. rough_relayers and the fault matrix kill them. */
export const services = ["link relay", "node"];

/** These have fixtures, so a plain repeat must be safe. */
export const without_reference = {
    "it sends posts or creates a contract, and such a transaction cannot have a name": [
        "private again", "private new", "private on",
    ],
    "its file has the reference": ["offline send"],
};
