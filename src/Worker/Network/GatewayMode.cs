namespace Orchestrator.Worker.Network;

/// <summary>The way in which other machines reach a local network in one family. The modes are Docker's. The numbers are stored.</summary>
public enum GatewayMode
{
    /// <summary>Only through published ports of the host. Outgoing packets are masqueraded.</summary>
    Nat = 0,

    /// <summary>At the containers' own addresses, on published ports only. No address is rewritten.</summary>
    Routed = 1,

    /// <summary>As <see cref="Nat"/>, and on every port of the containers' own addresses.</summary>
    NatUnprotected = 2,

    /// <summary>For an internal network: the bridge has no address, so the containers cannot reach their host either.</summary>
    Isolated,
}
