using System.Globalization;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Manager.WhatIf;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>Reads a scenario from the parameters <c>lose</c>, <c>drain</c> and <c>scale</c>, each of which may be repeated.</summary>
internal static class WhatIfQuery
{
    internal static WhatIfScenario Parse(ApiRequest request, ClusterState state, DateTimeOffset now)
    {
        var problems = new LookupProblems();
        var (lost, drained) = (Nodes("lose"), Nodes("drain"));
        var scaled = new List<(ServiceId Service, ulong Replicas)>();
        var visible = ClusterAccess.Restrict(state, request);
        foreach (var text in request.Queries("scale"))
        {
            if (text.Split('=') is not [{ Length: > 0 } name, var number]
                || !ulong.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var replicas))
                problems.Add("scale", $"expected SERVICE=REPLICAS with a whole number, not '{text}'");
            else if (problems.Find("scale", () => ClusterLookup.Service(visible, name)) is not { } service)
                continue;
            else if (scaled.Exists(other => other.Service == service.Id))
                problems.Add("scale", $"service {service.Spec.Name} is named twice");
            else if (CheckScale(state, service, replicas, now) is { } problem)
                problems.Add("scale", $"service {service.Spec.Name} cannot be scaled to {replicas}: {problem}");
            else
                scaled.Add((service.Id, replicas));
        }

        problems.ThrowIfAny();
        return lost.Count + drained.Count + scaled.Count > 0
            ? new() { Lost = lost, Drained = drained, Scaled = scaled }
            : throw new ApiException(400, "expected one of the parameters lose, drain and scale");

        List<NodeId> Nodes(string parameter) =>
        [
            .. request.Queries(parameter).Select(name => problems.Find(parameter, () => ClusterLookup.Node(state, name))).OfType<Node>()
                .Select(node => node.Id).Distinct(),
        ];
    }

    /// <summary>The reason why the cluster would refuse the scaling itself.</summary>
    private static string? CheckScale(ClusterState state, Service service, ulong replicas, DateTimeOffset now)
    {
        if (service.Spec.Mode.IsGlobal || service.Spec.Mode.IsJob)
            return "it is not a replicated service";
        var command = WhatIfScenario.Scale(service, replicas, now);
        return (Preflight.Check(state, command) ?? CommandApplier.DryRun(state, command).Outcome.Refusal)?.Message;
    }
}
