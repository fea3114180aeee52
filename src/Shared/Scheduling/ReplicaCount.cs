using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Shared.Scheduling;

/// <summary>The number of replicas of a replicated service. Read it here: that of an autoscaled service is not in its spec.</summary>
public static class ReplicaCount
{
    public static ulong For(Service service) => service.IsStopped ? 0 : WhenStarted(service);

    /// <summary>The count that the service has unless its stack is stopped.</summary>
    public static ulong WhenStarted(Service service) => service.AutoscaleStatus?.Replicas ?? Stated(service.Spec);

    /// <summary>The count with a new spec. An autoscaled service keeps the one that it has, as far as the new range allows.</summary>
    /// <param name="stored">Null for a new service.</param>
    public static ulong After(Service? stored, ServiceSpec spec) =>
        AutoscaleOptions.Effective(spec)?.Clamp(stored is null ? Stated(spec) : WhenStarted(stored)) ?? Stated(spec);

    private static ulong Stated(ServiceSpec spec) => spec.Mode.Replicated?.Replicas ?? 1;
}
