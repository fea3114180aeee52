using System.Collections.Immutable;
using System.Net;
using Orchestrator.Runtime.Network;

namespace Orchestrator.Worker.Network;

/// <summary>
/// All published service ports, names and virtual addresses. The host compares the table with the last one that it applied.
/// </summary>
public sealed record ServiceTable
{
    public required ulong Version { get; init; }

    /// <summary>Ports published in ingress mode.</summary>
    public ImmutableArray<PublishedPort> Ports { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>Service names, <c>tasks.NAME</c>, aliases and task names, in one list.</summary>
    public ImmutableArray<ServiceName> Names { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>Missing in files from before virtual addresses existed.</summary>
    public ImmutableArray<VirtualAddress> VirtualAddresses { get => field.IsDefault ? [] : field; init; } = [];

    /// <param name="address">The address of the ports that name none; null: every address of the host.</param>
    internal ServiceTable WithDefaultAddress(IPAddress? address) =>
        address is null ? this : this with { Ports = [.. Ports.Select(port => port with { HostIp = port.HostIp ?? address })] };
}

/// <summary>A service's port, balanced over its backends; without a backend connections are refused.</summary>
public sealed record PublishedPort
{
    public required string ServiceId { get; init; }

    public required string ServiceName { get; init; }

    public required PortProtocol Protocol { get; init; }

    /// <summary>The host's port.</summary>
    public required int Port { get; init; }

    /// <summary>The service has only internal networks, so the port is closed to other machines.</summary>
    public bool IsInternal { get; init; }

    /// <summary>The only address on which the port is published, if the host has it; null: every address of the host.</summary>
    public IPAddress? HostIp { get; init; }

    /// <summary>The container's port.</summary>
    public required int TargetPort { get; init; }

    public required ImmutableArray<Backend> Backends { get; init; }
}

/// <summary>One task that serves a published port.</summary>
public sealed record Backend(IPAddress Address)
{
    /// <summary>The task's port, if it is a former one; null: <see cref="PublishedPort.TargetPort"/>.</summary>
    public int? TargetPort { get; init; }
}

/// <summary>A service's own address on a network, balanced over its backends; without a backend connections are refused.</summary>
public sealed record VirtualAddress(string NetworkId, IPAddress Address, ImmutableArray<IPAddress> Backends);

/// <summary>A name as containers on one network see it.</summary>
public sealed record ServiceName(string NetworkId, string Name, ImmutableArray<IPAddress> Addresses);

/// <summary>The result of applying a table.</summary>
/// <param name="Version">The version that is in force.</param>
/// <param name="Conflicts">Ports that could not be published, each with the reason.</param>
public sealed record ServiceTableResult(ulong Version, ImmutableArray<PortInUse> Conflicts);

/// <summary>A host port that is taken.</summary>
/// <param name="Reason">For example <c>port 8080/tcp is already in use by nginx (pid 812)</c>.</param>
public sealed record PortInUse(PortProtocol Protocol, IPAddress? HostIp, int Port, string Reason);

/// <summary>The result of a recovery or removal: the objects that it has kept and removed.</summary>
public sealed record CleanUpReport
{
    public ImmutableArray<string> Adopted { get; init; } = [];

    public ImmutableArray<string> Removed { get; init; } = [];

    /// <summary>The objects that could not be taken over or removed, each with the reason.</summary>
    public ImmutableArray<string> Failed { get; init; } = [];
}
