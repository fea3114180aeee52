using System.Collections.Immutable;
using System.Net;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Network;

/// <summary>The settings of one daemon's networks.</summary>
internal sealed record NetworkOptions
{
    /// <summary>Six lower-case hex digits; link and nft table names derive from it, so that several daemons can share a machine.</summary>
    public required string InstanceId
    {
        get;
        init => field = value.Length == 6 && value.All(char.IsAsciiHexDigitLower)
            ? value
            : throw new ArgumentException($"instance id '{value}' is not six lower-case hex digits");
    }

    public required string ExecRoot { get; init; }

    public required string DataRoot { get; init; }

    /// <summary>Receives the faults of the host's networks.</summary>
    public NodeConditions Conditions { get; init; } = new(TimeProvider.System);

    /// <summary>The network namespace to use as the host's; null: the process's own.</summary>
    public string? HostNetnsPath { get; init; }

    /// <summary>The cgroup above those of the instance's processes; null: each gets one at the top, named after the instance.</summary>
    public string? InstanceGroup { get; init; }

    /// <summary>The address of the D-Bus on which firewalld answers; null: the system's.</summary>
    public string? SystemBus { get; init; }

    /// <summary>Creates a network namespace that belongs to the user namespace at the path.</summary>
    public Func<string, SafeFileHandle> MakeOwned { get; init; } = path =>
        throw new NetworkException($"this host cannot create a network for the user namespace {path}");

    /// <summary>The ranges from which networks without a subnet get one; empty: Docker's default ranges.</summary>
    public IReadOnlyList<SubnetRange> Pools { get; init; } = [];

    public RoutingSettings Routing { get; init; } = new();

    /// <summary>The host's address for the ports of services that name none; null: every address.</summary>
    public IPAddress? HostAddress { get; init; }

    /// <summary>The host's plugins, of which some are drivers of networks.</summary>
    public PluginHost Plugins { get; init; } = PluginHost.None;

    /// <summary>Removing everything leaves the records of the networks, so that the next daemon creates them again.</summary>
    public bool KeepsRecords { get; init; }

    /// <summary>The number of sandboxes that are created in advance.</summary>
    public int WarmSandboxes
    {
        get;
        init => field = value >= 0 ? value : throw new ArgumentOutOfRangeException(nameof(value));
    } = 8;

    /// <summary>The addresses that <see cref="SandboxRequest.ClosesMetadata"/> closes.</summary>
    internal ImmutableArray<IPAddress> MetadataAddresses { get; init; } = MetadataServices.Addresses;
}
