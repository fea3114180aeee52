using System.Net;

namespace Orchestrator.Linux.Netlink;

/// <summary>An open TCP connection, as a socket or as a conntrack entry.</summary>
/// <param name="Id">The socket's cookie or the entry's id. A later connection with the same addresses has another one.</param>
/// <param name="Source">The socket's own end, or the end that has opened the tracked connection.</param>
/// <param name="Destination">The other end, as the source knows it.</param>
/// <param name="IsConnecting">The source has got no reply to its SYN.</param>
public sealed record TcpFlow(ulong Id, IPEndPoint Source, IPEndPoint Destination, bool IsConnecting)
{
    /// <summary>The destination after NAT.</summary>
    public IPEndPoint ReplySource { get; init; } = Destination;

    /// <summary>The source after NAT.</summary>
    public IPEndPoint ReplyDestination { get; init; } = Source;

    public bool IsTranslated => !ReplySource.Equals(Destination) || !ReplyDestination.Equals(Source);
}
