using System.Net;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Daemon.Identity;

/// <summary>
/// Finds the host's own address for its tunnels when it advertises one that a router translates. An address that the host once had is
/// never taken for such a one: it may be that of a VPN, whose link comes up after the daemon.
/// </summary>
internal static class BoundAddressPlan
{
    /// <param name="isLocal">Whether an interface of this host has the address.</param>
    /// <param name="sourceFor">The address that this host uses to reach another one; null: there is no route.</param>
    internal static NodeIdentity Follow(NodeIdentity own, Func<IPAddress, bool> isLocal, Func<IPAddress, IPAddress?> sourceFor)
    {
        if (Translated(own) is not { } advertised)
            return own.BoundAddr is null ? own : own with { BoundAddr = null };
        if (isLocal(advertised))
            return own with { LocalAddress = own.Address, BoundAddr = null };
        // The router forwards to the address on which the cluster port listens, or else to the one by which the host reaches the others.
        var routed = own.Managers.Select(manager => AddressText.HostOf(manager.Address)).Append(own.Address).Select(Read)
            .OfType<IPAddress>().Select(sourceFor);
        var bound = routed.Prepend(Read(AddressText.HostOf(own.ListenAddr))).FirstOrDefault(address =>
            address?.AddressFamily == advertised.AddressFamily && !IPAddress.IsLoopback(address) && !InetAddress.From(address).IsAny);
        return bound is null ? own : own with { BoundAddr = bound.ToString() };
    }

    /// <summary>The problem and its remedy; null if the host has an address for its tunnels.</summary>
    internal static string? Problem(NodeIdentity own) => own.BoundAddr is null && Translated(own) is { } address
        ? $"the advertised address {address} is not an address of this host, and the host has no route from another address of that "
            + "family, so overlay networks and published ports do not work between this node and others. Add the route and restart the "
            + "daemon, or leave the swarm and run init or join again with another --advertise-addr"
        : null;

    /// <summary>The advertised address, if the tunnels end there and the host has never had it.</summary>
    private static IPAddress? Translated(NodeIdentity own) =>
        own is { DataPathAddr: "", AddressLink: "" } && own.Address != own.LocalAddress && Read(own.Address) is { } address
        && !IPAddress.IsLoopback(address)
            ? address
            : null;

    private static IPAddress? Read(string text) => AddressText.TryRead(text, out var address) ? address : null;
}
