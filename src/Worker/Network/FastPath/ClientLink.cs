using System.Collections.Immutable;
using System.Net;

namespace Orchestrator.Worker.Network.FastPath;

/// <summary>A link by which clients reach published ports, with the host's IPv4 addresses on it.</summary>
internal sealed record ClientLink(FastLink Link, ImmutableArray<IPAddress> Addresses)
{
    public bool Equals(ClientLink? other) => other is not null && Link == other.Link && Addresses.SequenceEqual(other.Addresses);

    public override int GetHashCode() => Link.GetHashCode();
}
