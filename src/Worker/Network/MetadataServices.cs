using System.Collections.Immutable;
using System.Net;

namespace Orchestrator.Worker.Network;

/// <summary>The services from which a cloud's machine gets its settings and credentials.</summary>
internal static class MetadataServices
{
    /// <summary>
    /// That of most clouds; those of Amazon's containers, Scaleway, Alibaba, Azure's agent and Oracle; and over IPv6 those of Amazon,
    /// Google, Scaleway, Oracle and Akamai.
    /// </summary>
    internal static ImmutableArray<IPAddress> Addresses { get; } =
    [
        .. new[]
        {
            "169.254.169.254", "169.254.170.2", "169.254.42.42", "100.100.100.200", "168.63.129.16", "192.0.0.192",
            "fd00:ec2::254", "fd20:ce::254", "fd00:42::42", "fd00:c1::a9fe:a9fe", "fd00:a9fe:a9fe::1",
        }.Select(IPAddress.Parse),
    ];
}
