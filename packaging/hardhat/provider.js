// @ts-check
// `holdfast dev` as Hardhat sees a network: the same errors and events as from its own.
"use strict";
const { EventEmitter } = require("node:events");
const { Connection } = require("./connection");
const from_hardhat = require("./hardhat");
const { exchange } = require("./rpc");

/** @type {typeof import("hardhat/internal/core/providers/errors")} */
const { ProviderError } = from_hardhat("hardhat/internal/core/providers/errors");
/** @type {typeof import("hardhat/internal/constants")} */
const constants = from_hardhat("hardhat/internal/constants");

/** @type {Record<string, string>} */
const events = {
    hardhat_reset: constants.HARDHAT_NETWORK_RESET_EVENT,
    evm_revert: constants.HARDHAT_NETWORK_REVERT_SNAPSHOT_EVENT,
};

/**
 * The call or transaction behind an error.
 * @type {WeakMap<Error, unknown>}
 */
const failed_calls = new WeakMap();

class Provider extends EventEmitter {
    /** @param {string} url */
    constructor(url) {
        super();
        this.connection = new Connection(url);
    }

    /**
     * @param {import("hardhat/types").RequestArguments} request
     * @returns {Promise<unknown>}
     */
    async request({ method, params = [] }) {
        // Hardhat asks its own network this after each suite.
        if (method === "hardhat_getStackTraceFailuresCount") return 0;
        const { error, result } = await exchange(this.connection, method, params);
        if (error !== undefined) {
            const { code, data, message } = error;
            const thrown = Object.assign(new ProviderError(message, code), { data });
            if (data !== undefined && params instanceof Array) failed_calls.set(thrown, params[0]);
            throw thrown;
        }
        if (method in events) this.emit(events[method]);
        return result;
    }
}

module.exports = { Provider, failed_calls };
