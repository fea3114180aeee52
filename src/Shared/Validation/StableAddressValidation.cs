using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks a service's stable addresses, in its own setting and in its label.</summary>
internal static class StableAddressValidation
{
    internal static void Check(ProblemCollector found, ServiceSpec spec)
    {
        var (label, isOwn) = (spec.Labels.GetValueOrDefault(KeptAddresses.Label), spec.Orch?.StableAddresses == true);
        found.When(
            label is not (null or KeptAddresses.Stable or KeptAddresses.Dynamic), "Labels",
            $"label '{KeptAddresses.Label}' must be {KeptAddresses.Stable} or {KeptAddresses.Dynamic}, not '{label}'");
        found.When(
            isOwn && label == KeptAddresses.Dynamic, "Labels",
            $"label '{KeptAddresses.Label}' differs from the service's own setting: use only one of the two");
        if (!KeptAddresses.AreStable(spec))
            return;
        var where = isOwn ? "Orch.StableAddresses" : "Labels";
        found.When(spec.Mode.IsJob, where, "a job has no stable addresses: its slots end with each run");
        found.When(
            spec.TaskTemplate.Networks.Concat(spec.Networks).All(n => PredefinedNetworks.Find(n.Target) is not null), where,
            "stable addresses need a network of the cluster, and the service is on none");
        found.When(
            spec.Mode.Replicated?.Replicas > KeptAddresses.MaxReplicas, where,
            $"a service with stable addresses can have {KeptAddresses.MaxReplicas} replicas at most");
        if (KeptAddresses.FindStartFirst(spec) is { } member)
            found.Add(member + ".Order", "the order 'start-first' would run two tasks with one stable address: use stop-first");
    }
}
