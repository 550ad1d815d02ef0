// What the contracts of examples/ that keep records and payments refuse; whoever calls again while
// he is paid; and that no payment is lost or made twice, whatever buyers and sellers do.
// @run none
// @engines bft
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { encodeAbiParameters, encodeFunctionData, keccak256, toHex } from "viem";
import { generatePrivateKey, privateKeyToAccount, sign } from "viem/accounts";
import { address, ExampleContracts } from "./lib/example_contracts.mjs";
import { Random } from "./lib/random.mjs";
import { compile } from "./lib/solidity.mjs";

const hash = (text) => keccak256(toHex(text));

describe("contracts of the examples that keep records and payments", () => {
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

    describe("HealthRecords", () => {
        let records, patient, doctor, other, stranger;
        const key = (text) => hash(`key of ${text}`);
        const audience = async (of) => {
            const list = [{ type: "address[]" }, { type: "bytes32[]" }];
            const readers = await call(records, "readersOf", address(of));
            return keccak256(encodeAbiParameters(list, readers));
        };

        before(async () => {
            [patient, doctor, other, stranger] = people;
            records = await deploy("health/HealthRecords");
        });

        it("are granted to whoever can open them, once", async () => {
            const grant = (who) => [records, "grant", address(who)];
            await refused("NoSealingKey", patient, ...grant(doctor));
            await refused(
                "NoSealingKey",
                patient,
                records,
                "changeSealingKey",
                toHex(0, { size: 32 }),
            );
            await send(patient, records, "changeSealingKey", key("patient"));
            await refused("NoSealingKey", patient, ...grant(doctor));
            for (const one of [doctor, other])
                await send(one, records, "changeSealingKey", key("a"));
            await send(patient, ...grant(doctor));
            await refused("AlreadyGranted", patient, ...grant(doctor));
            await refused("AlreadyGranted", patient, ...grant(patient));
            await refused("NotGranted", patient, records, "revoke", address(other));
            await refused("NotGranted", doctor, records, "revoke", address(doctor));
        });

        it("are written once, by readers, and for all who may read now", async () => {
            const before_change = await audience(patient);
            const text = toHex("sealed");
            const write = (audience_hash, what = text) => [
                ...[records, "record", address(patient), audience_hash, what],
            ];
            await refused("NotGranted", stranger, ...write(before_change));
            await send(doctor, records, "changeSealingKey", key("doctor, after a theft"));
            await refused("ReadersChanged", doctor, ...write(before_change));
            // Somebody copies what he sees on its way, to keep it out.
            await send(other, records, "record", address(other), await audience(other), text);
            await send(doctor, ...write(await audience(patient)));
            await refused("AlreadyRecorded", doctor, ...write(await audience(patient)));
            await send(patient, records, "revoke", address(doctor));
            await refused("NotGranted", doctor, ...write(await audience(patient), "0x01"));
            const [entry, ...more] = await call(records, "entriesOf", address(patient));
            assert.deepEqual([entry.hash, entry.author], [keccak256(text), address(doctor)]);
            assert.equal(more.length, 0);
        });

        it("open for their readers alone, and about their patient alone", async () => {
            const { new_reading_key, open, seal } = await contracts.module("health/sealing.mjs");
            const [one, two, three] = Array.from({ length: 3 }, new_reading_key);
            const sealed = seal("Grüße", [one.publicBytes, two.publicBytes], "Ann");
            assert.equal(open(sealed, one, "Ann"), "Grüße");
            assert.equal(open(sealed, two, "Ann"), "Grüße");
            assert.equal(open(sealed, three, "Ann"), null);
            assert.equal(open(sealed, one, "Bob"), null);
            assert.equal(open(toHex("not sealed at all"), one, "Ann"), null);
            const { text, ...rest } = JSON.parse(sealed);
            const other_letter = text.at(-5) === "A" ? "B" : "A";
            const damaged = `${text.slice(0, -5)}${other_letter}${text.slice(-4)}`;
            assert.equal(open(JSON.stringify({ text: damaged, ...rest }), one, "Ann"), null);
        });
    });

    describe("DeviceLog", () => {
        let log, gateway, merkle, customer;
        const device_key = generatePrivateKey();
        const device = privateKeyToAccount(device_key).address;
        const measured = (number) => ({ device, number: BigInt(number), time: 1n, value: -5n });
        const signed = async (reading, of = log) => {
            const signing = { hash: await call(of, "hashOf", reading), privateKey: device_key };
            return sign({ ...signing, to: "hex" });
        };
        const prove_refused = async (error, ...args) =>
            assert.equal(await contracts.ledger.refusal(call(log, "prove", ...args)), error);
        const batch = async (size) => {
            const readings = Array.from({ length: size }, (_, at) => measured(at + 1));
            const hashes = await Promise.all(readings.map((one) => call(log, "hashOf", one)));
            return { readings, levels: merkle.tree(hashes.map((one) => keccak256(one))) };
        };

        before(async () => {
            [gateway, customer] = people;
            log = await deploy("devices/DeviceLog");
            merkle = await contracts.module("devices/merkle.mjs");
        });

        it("proves each reading of batches of any size", async () => {
            for (const size of [1, 2, 3, 5, 8]) {
                const { readings, levels } = await batch(size);
                const root = merkle.root_of(levels);
                await refused("NotTheGateway", customer, log, "log", root, BigInt(size));
                await send(gateway, log, "log", root, BigInt(size));
                await refused("AlreadyLogged", gateway, log, "log", root, BigInt(size));
                for (const [at, reading] of readings.entries()) {
                    const proof = merkle.proof_of(levels, at);
                    const logged = await call(
                        log,
                        "prove",
                        reading,
                        await signed(reading),
                        root,
                        proof,
                    );
                    assert.ok(logged > 0n);
                }
            }
        });

        it("proves nothing else", async () => {
            const { readings, levels } = await batch(6);
            const [root, proof] = [merkle.root_of(levels), merkle.proof_of(levels, 0)];
            const [first, second] = readings;
            const signature = await signed(first);
            await prove_refused("NotLogged", first, signature, root, proof);
            await send(gateway, log, "log", root, 6n);
            await prove_refused("NotInBatch", second, await signed(second), root, proof);
            await prove_refused("NotInBatch", first, signature, root, proof.slice(1));
            await prove_refused("WrongDevice", { ...first, value: 5n }, signature, root, proof);
            await prove_refused(
                "WrongDevice",
                { ...first, device: log.address },
                signature,
                root,
                proof,
            );
            const elsewhere = await deploy("devices/DeviceLog");
            const of_other = await signed(first, elsewhere);
            await prove_refused("WrongDevice", first, of_other, root, proof);
        });
    });

    it("Notices come from the office, and never come back", async () => {
        const [office, citizen] = people;
        const notices = await deploy("notices/Notices");
        const [text, of_text] = ["Mill Lane is closed.", hash("Mill Lane is closed.")];
        await refused("NotTheOffice", citizen, notices, "publish", text);
        await refused("NotInForce", office, notices, "withdraw", of_text);
        await send(office, notices, "publish", text);
        await refused("AlreadyPublished", office, notices, "publish", text);
        await refused("NotTheOffice", citizen, notices, "withdraw", of_text);
        await send(office, notices, "withdraw", of_text);
        await refused("NotInForce", office, notices, "withdraw", of_text);
        await refused("AlreadyPublished", office, notices, "publish", text);
    });

    describe("Orders", () => {
        let shop, seller, buyer, stranger;
        const pay = (client, value, to = seller) =>
            client.writeContractSync({
                ...{ ...shop, functionName: "place", args: [address(to)], value },
                throwOnReceiptRevert: true,
            });
        const balance = (of) => people[0].getBalance({ address: of });

        before(async () => {
            [seller, buyer, stranger] = people;
            shop = await deploy("orders/Orders");
        });

        it("go their way, each step by whose turn it is", async () => {
            assert.equal(await contracts.ledger.refusal(pay(buyer, 0n)), "NothingPaid");
            await pay(buyer, 7n);
            await refused("NotYourOrder", stranger, shop, "cancel", 1n);
            await refused("NotYourOrder", buyer, shop, "ship", 1n);
            await refused("WrongState", buyer, shop, "finish", 1n);
            await refused("WrongState", seller, shop, "finish", 1n);
            await refused("NotYourOrder", seller, shop, "ship", 2n);
            await send(seller, shop, "ship", 1n);
            await refused("WrongState", buyer, shop, "cancel", 1n);
            await refused("NotYourOrder", stranger, shop, "finish", 1n);
            await refused("TooEarly", seller, shop, "finish", 1n);
            const patience = Number(await call(shop, "PATIENCE"));
            await seller.request({ method: "evm_increaseTime", params: [patience] });
            await seller.request({ method: "evm_mine" });
            await send(seller, shop, "finish", 1n);
            await refused("WrongState", buyer, shop, "finish", 1n);
            await refused("NothingToWithdraw", buyer, shop, "withdraw");
            await send(seller, shop, "withdraw");
            await refused("NothingToWithdraw", seller, shop, "withdraw");
            assert.equal(await balance(shop.address), 0n);
        });

        it("pay once whoever calls again while he is paid", async () => {
            const greedy = await contracts.ledger.deploy(buyer, compile("Reenterer"));
            const act = (functionName, args = [], value = 0n) =>
                buyer.writeContractSync({
                    ...{ ...greedy, functionName: "act", value, throwOnReceiptRevert: true },
                    args: [shop.address, encodeFunctionData({ ...shop, functionName, args })],
                });
            await pay(stranger, 100n);
            await act("place", [address(seller)], 30n);
            await act("cancel", [await call(shop, "count")]);
            await send(buyer, greedy, "close", true);
            await assert.rejects(act("withdraw"), /refused/);
            await send(buyer, greedy, "close", false);
            await act("withdraw");
            assert.deepEqual(
                [await call(greedy, "tries"), await call(greedy, "successes")],
                [1n, 0n],
            );
            assert.equal(await balance(greedy.address), 30n);
            assert.equal(await balance(shop.address), 100n);
        });

        it("have all money accounted for, whatever people do", async () => {
            const random = new Random(26);
            shop = await deploy("orders/Orders");
            const parties = [];
            let done = 0;
            for (let step = 0; step < 80; step++) {
                const change = random.pick(["place", "ship", "cancel", "finish", "withdraw"]);
                let attempt;
                if (change === "place" || parties.length === 0) {
                    parties.push([random.pick(people), random.pick(people)]);
                    const [from, to] = parties.at(-1);
                    attempt = pay(from, BigInt(1 + random.below(9)), to);
                } else {
                    const number = Math.max(0, parties.length - 1 - random.below(4));
                    const who = parties[number][change === "ship" || change === "withdraw" ? 1 : 0];
                    const args = change === "withdraw" ? [] : [BigInt(number + 1)];
                    attempt = send(who, shop, change, ...args);
                }
                done += await attempt.then(
                    () => 1,
                    (error) => contracts.ledger.refusal(Promise.reject(error)).then(() => 0),
                );
                const users = await Promise.all(
                    people.map((one) => call(shop, "users", address(one))),
                );
                const owed = users.reduce((sum, [held, credit]) => sum + held + credit, 0n);
                assert.equal(await balance(shop.address), owed, `step ${step}: ${change}`);
            }
            assert.ok(done > 30, `only ${done} changes`);
        });
    });
});
