// A long network line between two ports of this machine. The delay makes a node trail the others;
// no test depends on its length.
import { once } from "node:events";
import net from "node:net";

export class DelayLine {
    sockets = new Set();
    /** Bytes are delivered only after this promise is fulfilled. */
    gate = Promise.resolve();

    /** The new line listens at its `port`, and delays each direction by `delay_ms`. */
    static async to(port, delay_ms) {
        const line = new DelayLine();
        line.server = net.createServer((caller) => {
            const callee = net.connect(port, "127.0.0.1");
            line.pass(caller, callee, delay_ms);
            line.pass(callee, caller, delay_ms);
        });
        await once(line.server.listen(0, "127.0.0.1"), "listening");
        line.port = line.server.address().port;
        return line;
    }
    pass(from, to, delay_ms) {
        const later = (action) => setTimeout(() => this.gate.then(action), delay_ms);
        this.sockets.add(from);
        from.setNoDelay().on("data", (data) => later(() => to.write(data)));
        from.on("error", () => {}).on("close", () => {
            this.sockets.delete(from);
            later(() => to.destroySoon());
        });
    }
    close() {
        this.server.close();
        for (const socket of this.sockets) socket.destroy();
    }
}
