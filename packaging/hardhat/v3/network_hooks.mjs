// Gives each connection of Hardhat 3 a `holdfast dev` of its own. Hardhat still creates its own
// simulated network for the connection, but no request reaches that one.
// @ts-check
import { Network } from "./network.mjs";

/** @typedef {import("hardhat/types/network").NetworkConnection<string>} Connection */

/** @type {WeakMap<Connection, Promise<Network>>} */
const networks = new WeakMap();

/**
 * Tests seldom close their connections, and can open thousands.
 * @type {FinalizationRegistry<Promise<Network>>}
 */
const forgotten = new FinalizationRegistry(stop);

/** @param {Promise<Network> | undefined} starting */
async function stop(starting) {
    // A failed start was reported to the caller, and left no process.
    await (await starting?.catch(() => undefined))?.stop();
}

/**
 * Undefined for the connections that the plugin leaves to Hardhat.
 * @param {import("hardhat/types/hooks").HookContext} context
 * @param {Connection} connection
 */
function network_of(context, connection) {
    const { chainType, networkConfig: config, networkName: name } = connection;
    const is_chosen = name === "holdfast" || context.userConfig.holdfast?.networks?.includes(name);
    if (!is_chosen || config.type !== "edr-simulated") return undefined;
    let network = networks.get(connection);
    if (network === undefined) {
        network = Network.start(context, name, config, chainType);
        networks.set(connection, network);
        forgotten.register(connection, network);
    }
    return network;
}

/** @returns {Promise<Partial<import("hardhat/types/hooks").NetworkHooks>>} */
export default async () => ({
    async newConnection(context, next) {
        const connection = await next(context);
        await network_of(context, connection);
        return connection;
    },

    // Another plugin can send a request before `newConnection` has got the connection.
    async onRequest(context, connection, request, next) {
        const network = await network_of(context, connection);
        return network?.respond(request) ?? next(context, connection, request);
    },

    async closeConnection(context, connection, next) {
        await next(context, connection);
        await stop(networks.get(connection));
    },
});
