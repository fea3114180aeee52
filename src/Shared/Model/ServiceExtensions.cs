using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Shared.Model;

/// <summary>Settings of a service for which the Engine API has no field.</summary>
/// <remarks>
/// Stock clients drop them when they post a spec back. So an update without this object keeps the old settings, and an empty object removes
/// them.
/// </remarks>
public sealed record ServiceExtension
{
    public IReadOnlyList<ServiceDependency> DependsOn { get; init => field = value ?? []; } = [];

    /// <summary>Labels can say the same: read it through <see cref="CanaryOptions.Effective"/>.</summary>
    public CanaryConfig? Canary { get; init; }

    /// <summary>Labels can say the same: read it through <see cref="ScheduleOptions.Effective"/>.</summary>
    public JobSchedule? Schedule { get; init; }

    /// <summary>Labels can say the same: read it through <see cref="AutoscaleOptions.Effective"/>.</summary>
    public AutoscaleConfig? Autoscale { get; init; }

    /// <summary>Each slot keeps its addresses. A label can say the same: read it through <see cref="KeptAddresses"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool StableAddresses { get; init; }

    /// <summary>Labels can say the same: read them through <c>RouteLabels.Effective</c>.</summary>
    public IReadOnlyList<HttpRoute> Routes { get; init => field = value ?? []; } = [];

    /// <summary>The only other services that may connect: see <see cref="AllowedServices"/>. Empty: all on its networks.</summary>
    public IReadOnlyList<string> Allow { get; init => field = value ?? []; } = [];

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public ServicePriority Priority { get; init; }

    /// <summary>The job runs to its end before a deploy changes any other service of the stack.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool RunsBeforeDeploy { get; init; }

    /// <summary>Whether a deploy runs the service again after it has completed. Null: the file does not say, and it does not.</summary>
    public bool? RunsAtEveryDeploy { get; init; }

    /// <summary>A migration fails if one of its tasks runs for longer. Zero: no limit.</summary>
    [JsonAs(typeof(NanosecondsContract)), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public TimeSpan Timeout { get; init; }

    [JsonIgnore]
    public bool IsEmpty => this is
    {
        DependsOn.Count: 0, Canary: null, Schedule: null, Autoscale: null, StableAddresses: false, Routes.Count: 0, RunsBeforeDeploy: false,
        RunsAtEveryDeploy: null, Timeout.Ticks: 0, Allow.Count: 0, Priority: ServicePriority.Normal,
    };
}

/// <summary>A task that finds no room preempts tasks of a lower priority.</summary>
[JsonNames]
public enum ServicePriority
{
    [JsonStringEnumMemberName("low")] Low = -1,
    [JsonStringEnumMemberName("normal")] Normal = 0,
    [JsonStringEnumMemberName("high")] High = 1,
}

/// <summary>The canary of a service's updates: the new version runs in some slots first, and the others wait.</summary>
public sealed record CanaryConfig
{
    /// <summary>The number of slots, or of nodes for a global service.</summary>
    public ulong Replicas { get; init; }

    /// <summary>The time after which the update goes on by itself. Zero: it waits for <c>service promote</c>.</summary>
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan For { get; init; }

    /// <summary>The canary's share of the requests to the service's routes, in percent. Null: every task gets the same share.</summary>
    public int? Weight { get; init; }

    /// <summary>The update fails if a larger share of the canary's requests fails, from 0 to 1. Null: requests are not judged.</summary>
    public double? MaxErrorShare { get; init; }
}

/// <summary>A service that must meet a condition before the tasks of another service start.</summary>
public sealed record ServiceDependency
{
    /// <summary>The other service's name, as the cluster knows it.</summary>
    public string Service { get => field ?? ""; init; } = "";
    public DependencyCondition Condition { get; init; }
    /// <summary>Whether an update of the other service also replaces this one's tasks.</summary>
    public bool Restart { get; init; }
    /// <summary>Whether to start anyway if the other service does not exist or fails.</summary>
    public bool Optional { get; init; }
}

/// <summary>The state that a service's dependency must be in before the service's tasks start.</summary>
[JsonNames]
public enum DependencyCondition
{
    /// <summary>One of its containers has been started.</summary>
    [JsonStringEnumMemberName("service_started")] Started,

    /// <summary>One of its tasks is running. A task with a health check is running once it is healthy.</summary>
    [JsonStringEnumMemberName("service_healthy")] Healthy,

    /// <summary>Every replica has ended successfully.</summary>
    [JsonStringEnumMemberName("service_completed_successfully")] Completed,
}
