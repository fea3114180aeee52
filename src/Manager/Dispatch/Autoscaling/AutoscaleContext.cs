using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Users.State.Quotas;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Dispatch.Autoscaling;

/// <summary>One autoscaled service in one state at one time, with the samples: the input of its plans.</summary>
internal sealed record AutoscaleContext(ClusterState State, Service Service, AutoscaleConfig Config, LoadTable Loads, DateTimeOffset Now)
{
    internal required SampleTiming Timing { get; init; }

    /// <summary>See <see cref="LoadTable.FindMissingProxy"/>.</summary>
    internal string? MissingProxy { get; init; }

    /// <summary>The time of the last report in this term that had a request for the service.</summary>
    internal DateTimeOffset? LastRequest { get; init; }

    /// <summary>The tasks that services may still ask for, by the cluster's limit.</summary>
    internal long FreeTasks { get; init; } = long.MaxValue;

    /// <summary>Null if no quota limits the service.</summary>
    internal ReplicaHeadroom? Quota { get; init; }

    internal ulong Replicas => ReplicaCount.For(Service);

    internal ServiceTasks Index => State.Tasks.IndexFor(Service.Id);

    internal TimeSpan Cooldown => Config.Cooldown ?? AutoscaleConfig.DefaultCooldown;

    /// <summary>A dependent service that has a task or is about to get a task; null if no dependent is active.</summary>
    internal Service? ActiveDependent => State.ServiceIndex.DependentsOf(Service.Spec.Name).FirstOrDefault(other =>
        other.AutoscaleStatus is { Replicas: > 0 } || State.Tasks.IndexFor(other.Id).Counts is { Live: > 0 } or { Running: > 0 });

    /// <summary>The reason why requests may go uncounted; null if all are counted.</summary>
    internal string? UncountedRequests => State.RouteIndex.Forwards(Service.Id) ? MissingProxy : MissingRoute;

    /// <summary>The reason if the count depends on requests, and no route can bring any; else null.</summary>
    internal string? MissingRoute => State.RouteIndex.Forwards(Service.Id) || Config is { StartsWithoutRequests: true, Requests: null }
        ? null
        : "no route leads to the service";
}

/// <summary>The delays of samples, which grow with the cluster.</summary>
/// <param name="Lag">After this time a change of the load is fully in the leader's samples.</param>
/// <param name="MaxAge">A report counts for this long.</param>
internal readonly record struct SampleTiming(TimeSpan Lag, TimeSpan MaxAge);
