// What the contracts of examples/ refuse: wrong people, replays, and amounts that are not there.
// Those that keep records and payments are in dev_examples_records.test.mjs.
// @engines none
// @long
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { keccak256, stringToHex, toHex, zeroAddress } from "viem";
import { address, ExampleContracts } from "./lib/example_contracts.mjs";

const hash = (text) => keccak256(toHex(text));
const label = (text) => stringToHex(text, { size: 32 });

describe("contracts of the examples", () => {
    let contracts, people;
    const deploy = (...args) => contracts.deploy(...args);
    const send = (...args) => contracts.ledger.send(...args);
    const call = (...args) => contracts.call(...args);
    const refused = (...args) => contracts.refused(...args);

    before(async () => {
        contracts = await ExampleContracts.start();
        people = contracts.people;
    });
    after(() => contracts?.stop());

    describe("Currency", () => {
        let currency, treasury, court, bank, ann, bob;
        const [first, second] = [hash("first order"), hash("second order")];
        const unauthorized = "AccessControlUnauthorizedAccount";
        const frozen = "AccountFrozen";

        before(async () => {
            [treasury, court, bank, ann, bob] = people;
            currency = await deploy("currency/Currency", 1_000n, address(court));
        });

        it("is issued by those who may, up to both limits", async () => {
            await refused(unauthorized, bank, currency, "limitIssuer", address(bank), 1n);
            await refused("IssuerLimitExceeded", treasury, currency, "issue", address(ann), 1n);
            await send(treasury, currency, "limitIssuer", address(bank), 1_200n);
            await refused("CapExceeded", bank, currency, "issue", address(ann), 1_001n);
            await send(bank, currency, "issue", address(ann), 1_000n);
            await refused("CapExceeded", bank, currency, "issue", address(ann), 1n);
            await send(ann, currency, "redeem", 500n);
            await refused("IssuerLimitExceeded", bank, currency, "issue", address(ann), 201n);
            await send(bank, currency, "issue", address(ann), 200n);
            assert.equal(await call(currency, "totalSupply"), 700n);
            await send(treasury, currency, "limitIssuer", address(bank), 1_000n);
            await refused("IssuerLimitExceeded", bank, currency, "issue", address(ann), 1n);
        });

        it("stays where an account is frozen, until each order is lifted", async () => {
            const of_ann = (order) => [currency, "freeze", address(ann), order];
            await send(ann, currency, "approve", address(bob), 100n);
            await refused(unauthorized, treasury, ...of_ann(first));
            await send(court, ...of_ann(first));
            await send(court, ...of_ann(second));
            await refused("WrongOrder", court, ...of_ann(first));
            await refused(frozen, ann, currency, "transfer", address(bob), 1n);
            await refused(frozen, ann, currency, "redeem", 1n);
            await refused(frozen, bob, currency, "transferFrom", address(ann), address(bob), 1n);
            await send(court, currency, "unfreeze", address(ann), first);
            await refused(frozen, ann, currency, "transfer", address(bob), 1n);
            await refused("WrongOrder", court, currency, "unfreeze", address(ann), first);
            await refused("WrongOrder", court, ...of_ann(first));
            await refused(unauthorized, ann, currency, "unfreeze", address(ann), second);
            await send(court, currency, "unfreeze", address(ann), second);
            await send(bob, currency, "transferFrom", address(ann), address(bob), 1n);
        });

        it("is issued whatever the court freezes", async () => {
            await refused("ERC20InvalidSender", court, currency, "freeze", zeroAddress, second);
        });
    });

    describe("Credentials", () => {
        let registry, issuer, holder, thief, later;
        const degree = hash("a degree");
        const signed = async (client, of = registry, what = degree) =>
            client.signTypedData({
                domain: {
                    ...{ name: "Credentials", version: "1", chainId: client.chain.id },
                    verifyingContract: of.address,
                },
                types: {
                    Credential: [
                        { name: "issuer", type: "address" },
                        { name: "hash", type: "bytes32" },
                    ],
                },
                ...{ primaryType: "Credential", message: { issuer: address(issuer), hash: what } },
            });
        const register = (signature, what = degree) => [
            ...[holder, registry, "register", address(issuer), what, signature],
        ];

        before(async () => {
            [issuer, holder, thief, later] = people;
            registry = await deploy("identity/Credentials");
        });

        it("are what the issuer signed, for this ledger and contract, once", async () => {
            const other = await deploy("identity/Credentials");
            await refused("WrongKey", ...register(await signed(thief)));
            await refused("WrongKey", ...register(await signed(issuer, other)));
            await refused("WrongKey", ...register(await signed(issuer), hash("two degrees")));
            await refused("ECDSAInvalidSignatureLength", ...register("0x1234"));
            await send(...register(await signed(issuer)));
            await refused("AlreadyKnown", ...register(await signed(issuer)));
        });

        it("stay revoked, registered or not", async () => {
            await refused("WrongKey", thief, registry, "revoke", address(issuer), degree);
            const [revoked, never] = [2, hash("signed by mistake")];
            for (const one of [degree, never]) {
                await send(issuer, registry, "revoke", address(issuer), one);
                await refused(
                    "AlreadyKnown",
                    ...register(await signed(issuer, registry, one), one),
                );
                assert.equal(await call(registry, "stateOf", address(issuer), one), revoked);
            }
        });

        it("obey the newest key of an identity alone", async () => {
            const change = [registry, "changeKey", address(issuer)];
            await refused("WrongKey", thief, ...change, address(thief));
            await refused("WrongKey", issuer, ...change, zeroAddress);
            await send(issuer, ...change, address(later));
            const next = hash("another degree");
            await refused("WrongKey", ...register(await signed(issuer, registry, next), next));
            await refused("WrongKey", issuer, ...change, address(issuer));
            await send(...register(await signed(later, registry, next), next));
            await send(later, registry, "revoke", address(issuer), next);
        });
    });

    describe("SupplyChain", () => {
        let chain, association, farm, shop, thief;
        const [crate, bag] = [label("CRATE"), label("BAG")];

        before(async () => {
            [association, farm, shop, thief] = people;
            chain = await deploy("supply/SupplyChain");
            await refused("NotAdmitted", thief, chain, "admit", address(thief), "Thief & Sons");
            for (const company of [farm, shop])
                await send(association, chain, "admit", address(company), "A company");
        });

        it("has each lot begin once, with something in it", async () => {
            await refused("NotAdmitted", thief, chain, "harvest", crate, 9n, "Garage");
            await refused("WrongAmount", farm, chain, "harvest", crate, 0n, "Field");
            await send(farm, chain, "harvest", crate, 9n, "Field");
            await refused("LotExists", shop, chain, "harvest", crate, 9n, "Garage");
        });

        it("gives a lot to whom it was offered", async () => {
            const take = [chain, "take", crate, "Shop"];
            await refused("NotYours", thief, chain, "offer", crate, address(thief));
            await refused("NotYours", shop, ...take);
            await send(farm, chain, "offer", crate, address(shop));
            await send(farm, chain, "offer", crate, zeroAddress);
            await refused("NotYours", shop, ...take);
            await send(farm, chain, "offer", crate, address(thief));
            await refused("NotAdmitted", thief, ...take);
            await send(farm, chain, "offer", crate, address(shop));
            await send(shop, ...take);
            await refused("NotYours", shop, ...take);
            await refused("NotYours", farm, chain, "offer", crate, address(farm));
        });

        it("packs no more than there is", async () => {
            const pack = (amount, lot = bag) => [chain, "pack", crate, lot, amount, "Counter"];
            await refused("NotYours", farm, ...pack(1n));
            await refused("WrongAmount", shop, ...pack(10n));
            await refused("LotExists", shop, ...pack(1n, crate));
            await send(shop, ...pack(4n));
            await refused("LotExists", shop, ...pack(1n));
            await refused("WrongAmount", shop, ...pack(6n, label("BAG 2")));
            await send(association, chain, "admit", address(shop), "");
            await refused("NotAdmitted", shop, ...pack(5n, label("BAG 2")));
        });
    });
});
