using System.Net.Sockets;
using Orchestrator.Linux;

namespace Orchestrator.Shim.Dns;

/// <summary>Creates sockets in containers' network namespaces. A socket stays in the namespace of the thread that created it.</summary>
internal sealed class ContainerSockets : IDisposable
{
    private readonly NamespaceThread thread = new("orch names");

    /// <exception cref="LinuxException">The namespace is gone.</exception>
    internal Task<Socket> CreateAsync(string netnsPath, AddressFamily family, SocketType type) =>
        RunAsync(netnsPath, () => new Socket(family, type, type == SocketType.Stream ? ProtocolType.Tcp : ProtocolType.Udp));

    /// <exception cref="LinuxException">The namespace is gone.</exception>
    internal Task<T> RunAsync<T>(string netnsPath, Func<T> create) => thread.RunAsync(() =>
    {
        // The thread returns afterwards, because it would otherwise keep the last container's namespace and links alive.
        using var home = Namespaces.OpenCurrent();
        using var ns = Namespaces.Open(netnsPath);
        Namespaces.EnterNetwork(ns);
        try
        {
            return create();
        }
        finally
        {
            Namespaces.EnterNetwork(home);
        }
    });

    public void Dispose() => thread.Dispose();
}
