using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Runtime.Network;

namespace Orchestrator.Worker.Network.Ports;

/// <summary>
/// Reads the sockets of programs in containers, from a thread that enters each container's network namespace for a moment.
/// </summary>
internal sealed class SandboxSockets : IDisposable
{
    private readonly NamespaceThread thread = new("orch sockets");

    /// <summary>None for a namespace that is gone.</summary>
    internal Task<ImmutableHashSet<ContainerPort>> ListeningPortsAsync(string netnsPath, bool hasOnlyIpv6) =>
        thread.RunAsync(() => Read(netnsPath, diagnostics => Reachable(SocketDiagnostics.ReadListening(diagnostics), hasOnlyIpv6)) ?? []);

    /// <summary>None for a namespace that is gone.</summary>
    /// <param name="hasOnlyIpv6">Null for a container with both families.</param>
    internal Task<ImmutableHashSet<ContainerPort>> LocalOnlyPortsAsync(string netnsPath, bool? hasOnlyIpv6) =>
        thread.RunAsync(() => Read(netnsPath, diagnostics => hasOnlyIpv6 is { } isIpv6
            ? LocalOnly(SocketDiagnostics.ReadListening(diagnostics), isIpv6)
            : LocalOnlyInEither(SocketDiagnostics.ReadListening(diagnostics))) ?? []);

    /// <summary>None for a namespace that is gone.</summary>
    internal Task<ClientActivity> ClientsAsync(string netnsPath) => thread.RunAsync(() => Read<ClientActivity?>(
        netnsPath, diagnostics =>
            Clients(SocketDiagnostics.ReadListening(diagnostics), TcpConnections.Read(diagnostics))) ?? ClientActivity.None);

    /// <summary>
    /// Returns the ports that can be reached from outside the container, which is not through its loopback, and over IPv4 if it has IPv4.
    /// </summary>
    internal static ImmutableHashSet<ContainerPort> Reachable(IEnumerable<BoundSocket> sockets, bool hasOnlyIpv6 = false) =>
        [.. sockets.Where(s => HasFamily(s, hasOnlyIpv6) && !IPAddress.IsLoopback(s.Address))
            .Select(s => new ContainerPort((PortProtocol)s.Protocol, s.Port))];

    /// <summary>Other addresses of the loopback are left out, because the embedded resolver listens on one of them.</summary>
    internal static ImmutableHashSet<ContainerPort> LocalOnly(IEnumerable<BoundSocket> sockets, bool hasOnlyIpv6 = false) =>
        [.. sockets.Where(s => IPAddress.IsLoopback(s.Address)
                ? s.Address.Equals(IPAddress.IPv6Loopback) || s.Address.MapToIPv4().Equals(IPAddress.Loopback)
                : !HasFamily(s, hasOnlyIpv6))
            .Select(s => new ContainerPort((PortProtocol)s.Protocol, s.Port))];

    /// <summary>For a container with both families: the ports that the clients of one of them cannot reach.</summary>
    internal static ImmutableHashSet<ContainerPort> LocalOnlyInEither(IReadOnlyList<BoundSocket> sockets) =>
        LocalOnly(sockets).Except(Reachable(sockets)).Union(Reachable(sockets).Except(Reachable(sockets, hasOnlyIpv6: true)));

    /// <summary>Counts only connections to listening ports: a program's own connections to others may stay open for ever.</summary>
    internal static ClientActivity Clients(IEnumerable<BoundSocket> sockets, IEnumerable<TcpConnection> connections)
    {
        var listened = sockets.Where(s => (PortProtocol)s.Protocol == PortProtocol.Tcp).Select(s => s.Port).ToHashSet();
        var served = connections.Where(c => listened.Contains(c.Port)).ToList();
        return served.Exists(c => c.IsAwaited) ? ClientActivity.Waiting : served.Count > 0 ? ClientActivity.Connected : ClientActivity.None;
    }

    public void Dispose() => thread.Dispose();

    private static bool HasFamily(BoundSocket socket, bool ipv6) =>
        ipv6 ? socket.Address is { AddressFamily: AddressFamily.InterNetworkV6, IsIPv4MappedToIPv6: false } : !socket.IsIpv6Only;

    private static T? Read<T>(string netnsPath, Func<NetlinkSocket, T> read)
    {
        using var home = Namespaces.OpenCurrent();
        if (!TryEnter(netnsPath))
            return default;
        try
        {
            using var diagnostics = NetlinkSocket.Open(NetlinkFamily.SocketDiagnostics);
            return read(diagnostics);
        }
        finally
        {
            Namespaces.EnterNetwork(home);
        }
    }

    /// <summary>False if the namespace is gone. Its file is unmounted before it is deleted, and is no namespace in between.</summary>
    private static bool TryEnter(string netnsPath)
    {
        try
        {
            using var ns = Namespaces.Open(netnsPath);
            Namespaces.EnterNetwork(ns);
            return true;
        }
        catch (LinuxException error) when (error.Errno is Errno.ENOENT or Errno.EINVAL)
        {
            return false;
        }
    }
}
