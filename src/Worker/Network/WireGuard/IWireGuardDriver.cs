using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.WireGuard;

/// <summary>An implementation of WireGuard. Only the network thread uses it. Its failures are <see cref="IOException"/>s.</summary>
internal interface IWireGuardDriver
{
    /// <summary>See <see cref="Shared.Model.NodeWireGuard.Implementation"/>.</summary>
    string Name { get; }

    /// <summary>Creates a link that is down and has no key. Returns false if the host lacks this implementation.</summary>
    bool TryCreate(string link);

    WireGuardDevice Read(string link);

    void Change(string link, WireGuardChange change);

    /// <summary>Removes the link and what belongs to it, as far as these exist.</summary>
    void Remove(string link);
}
