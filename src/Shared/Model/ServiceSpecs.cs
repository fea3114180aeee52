using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>The service that a user wants; the body of <c>POST /services/create</c>.</summary>
public sealed record ServiceSpec
{
    /// <summary>That of a label in DNS.</summary>
    internal const int MaxNameLength = 63;

    public string Name { get => field ?? ""; init; } = "";
    public IReadOnlyDictionary<string, string> Labels { get; init => field = value ?? Empty.Map; } = Empty.Map;
    public TaskSpec TaskTemplate { get => field ?? new(); init; } = new();
    public ServiceMode Mode { get => field ?? new(); init; } = new();
    public UpdateConfig? UpdateConfig { get; init; }
    public UpdateConfig? RollbackConfig { get; init; }
    /// <summary>Deprecated in the API in favour of the task template's; still read.</summary>
    public IReadOnlyList<NetworkAttachmentConfig> Networks { get; init => field = value ?? []; } = [];
    public EndpointSpec? EndpointSpec { get; init; }
    /// <summary>Settings that the Engine API does not have. Null in an update: unchanged.</summary>
    public ServiceExtension? Orch { get; init; }
}

/// <summary>Exactly one of the members is set; none means one replica.</summary>
public sealed record ServiceMode
{
    public ReplicatedMode? Replicated { get; init; }
    public GlobalMode? Global { get; init; }
    public ReplicatedJobMode? ReplicatedJob { get; init; }
    public GlobalMode? GlobalJob { get; init; }

    /// <summary>Whether there is one task, or one completion, on every node that may run it.</summary>
    [JsonIgnore] public bool IsGlobal => Global is not null || GlobalJob is not null;

    /// <summary>Whether tasks run until they complete, and are not restarted then.</summary>
    [JsonIgnore] public bool IsJob => ReplicatedJob is not null || GlobalJob is not null;
}

/// <summary>The service mode that keeps a given number of tasks running.</summary>
public sealed record ReplicatedMode
{
    /// <summary>The number of tasks; absent means 1.</summary>
    public ulong? Replicas { get; init; }
}

/// <summary>The service mode with one task on each eligible node, for a global service or a global job.</summary>
public sealed record GlobalMode;

/// <summary>The service mode that runs tasks until a given number of them have completed.</summary>
public sealed record ReplicatedJobMode
{
    /// <summary>The number of tasks that run at once; absent means 1.</summary>
    public ulong? MaxConcurrent { get; init; }
    /// <summary>The number of tasks that have to complete; absent means as many as run at once.</summary>
    public ulong? TotalCompletions { get; init; }
}

/// <summary>The pace, order and failure handling of a service's rolling update or rollback.</summary>
public sealed record UpdateConfig
{
    /// <summary>The value of <see cref="Monitor"/> if it is zero.</summary>
    public static readonly TimeSpan DefaultMonitor = TimeSpan.FromSeconds(5);

    public ulong Parallelism { get; init; }
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan Delay { get; init; }
    public string? FailureAction { get; init; }
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan Monitor { get; init; }
    public double MaxFailureRatio { get; init; }
    public string? Order { get; init; }
}

/// <summary>The part of a service's spec that chooses its load-balancing mode and published ports.</summary>
public sealed record EndpointSpec
{
    /// <summary><c>vip</c> or <c>dnsrr</c>.</summary>
    public string? Mode { get; init; }
    public IReadOnlyList<PortConfig> Ports { get; init => field = value ?? []; } = [];
}

/// <summary>One published port.</summary>
public sealed record PortConfig
{
    public string? Name { get; init; }
    /// <summary><c>tcp</c>, <c>udp</c> or <c>sctp</c>.</summary>
    public string Protocol { get => field is null or "" ? "tcp" : field; init; } = "tcp";
    public int TargetPort { get; init; }
    /// <summary>0 until the allocator has chosen one.</summary>
    public int PublishedPort { get; init; }
    /// <summary><c>ingress</c> (every node answers) or <c>host</c> (only the task's own node).</summary>
    public string PublishMode { get => field is null or "" ? "ingress" : field; init; } = "ingress";
    /// <summary>
    /// The only IPv4 address on which hosts publish the port. Empty: all of their addresses. Absent in an update: unchanged. Not in the
    /// Engine API.
    /// </summary>
    public string? HostIp { get; init; }
    /// <summary>
    /// The only clients that may connect: see <see cref="Shared.Networking.AllowedClients"/>. Empty: all. It is kept in an update that leaves
    /// out both this and <see cref="HostIp"/>. Not in the Engine API.
    /// </summary>
    public IReadOnlyList<string> Allow { get; init => field = value ?? []; } = [];

    /// <summary>The port is in host mode and has no number, so each task's node chooses a free one.</summary>
    [JsonIgnore] public bool IsChosenByNode => PublishedPort == 0 && PublishMode == "host";

    /// <summary>Whether the two ports conflict on one host.</summary>
    public bool ConflictsWith(PortConfig other) =>
        !IsChosenByNode && PublishedPort == other.PublishedPort && Protocol == other.Protocol
        && (string.IsNullOrEmpty(HostIp) || string.IsNullOrEmpty(other.HostIp) || HostIp == other.HostIp);

    public bool Equals(PortConfig? other) => other is not null && Numbers == other.Numbers
        && (Name, HostIp) == (other.Name, other.HostIp) && Allow.SequenceEqual(other.Allow, StringComparer.Ordinal);

    public override int GetHashCode() => Numbers.GetHashCode();

    private (string, int, int, string) Numbers => (Protocol, TargetPort, PublishedPort, PublishMode);
}

/// <summary>A network that a service's tasks join, with the service's aliases on it.</summary>
public sealed record NetworkAttachmentConfig
{
    /// <summary>A network's name or id; the manager stores the id.</summary>
    public string Target { get => field ?? ""; init; } = "";
    public IReadOnlyList<string> Aliases { get; init => field = value ?? []; } = [];
    public IReadOnlyDictionary<string, string> DriverOpts { get; init => field = value ?? Empty.Map; } = Empty.Map;
}
